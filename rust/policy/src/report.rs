//! The report of the decisions, in upstream's order of events (docs/reference/abi.md, "The report").

use crate::api::FailurePolicy;

/// Stands for a missing index in the report.
const NONE: u32 = u32::MAX;

/// What a failed or false expression does to the request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Action {
    Admit = 0,
    Deny = 1,
}

impl Action {
    /// What an error does under a failurePolicy.
    pub(crate) fn of_errors(failure_policy: FailurePolicy) -> Action {
        match failure_policy {
            FailurePolicy::Fail => Action::Deny,
            FailurePolicy::Ignore => Action::Admit,
        }
    }
}

/// The result of an expression that is not true.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Evaluation {
    Error = 1,
    Deny = 2,
}

/// The outcome of match conditions that do not all hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Conditions {
    /// One was false.
    Excluded = 0,
    /// None was false, but some failed under failurePolicy Fail.
    Failed = 1,
    /// None was false, but some failed under failurePolicy Ignore.
    Ignored = 2,
}

/// What a mutation has evaluated to. `T` is a text.
#[derive(Debug, Clone)]
pub(crate) enum Patch<T> {
    Json(T),
    /// An apply configuration with placeholders for Go values that upstream rejects.
    Invalid(T),
    /// The error of the expression.
    Failed(T),
    /// Upstream's evaluator must make the change, or the error.
    Fallback(Fallback),
}

/// Why a mutation falls back to upstream's evaluator.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Fallback {
    Compilation,
    Struct,
    Value,
}

impl<T> Patch<T> {
    pub(crate) fn map<'p, U>(&'p self, convert: impl FnOnce(&'p T) -> U) -> Patch<U> {
        match self {
            Patch::Fallback(reason) => Patch::Fallback(*reason),
            Patch::Invalid(text) => Patch::Invalid(convert(text)),
            Patch::Json(text) => Patch::Json(convert(text)),
            Patch::Failed(text) => Patch::Failed(convert(text)),
        }
    }
}

/// Something that an operator must hear of.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Incident {
    /// A bug in this library.
    Panic = 0,
    /// A limit that upstream does not have has ended a part of an evaluation (docs/reference/limits.md).
    Limit = 1,
    /// An evaluation has taken at least [`Incident::COSTLY`]. A sample of requests would miss it if it is rare.
    Costly = 2,
}

impl Incident {
    /// Cost and steps, or iterations of the prefilter, that are far above those of an ordinary policy.
    pub(crate) const COSTLY: u64 = 50_000;
}

/// What an evaluation has used of each cost limit.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Costs {
    /// The most expensive expression or variable.
    pub(crate) expression: u32,
    /// All match conditions.
    pub(crate) conditions: u32,
    /// All other expressions.
    pub(crate) others: u32,
}

/// The object that an entry of the report is about: indices of the engine.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Subject {
    pub(crate) hook: u32,
    pub(crate) binding: Option<u32>,
}

impl Subject {
    pub(crate) fn binding(self) -> u32 {
        self.binding.unwrap_or(NONE)
    }
}

/// Appends entries to a buffer.
pub(crate) struct Report<'r>(pub(crate) &'r mut Vec<u8>);

/// Bytes of text after which later texts are cut. Otherwise errors that quote a whole object could fill the memory,
/// once for each binding.
const MAX_UNCUT: usize = 64 << 20;

/// Bytes that are left of a text that is cut.
const CUT_TO: usize = 1 << 10;

/// The text, or its beginning if `before` bytes of other texts leave no room for it.
pub(crate) fn cut(text: &str, before: usize) -> &str {
    match before.saturating_add(text.len()) {
        all if all <= MAX_UNCUT => text,
        _ => (0..=CUT_TO).rev().find_map(|end| text.get(..end)).unwrap_or_default(),
    }
}

impl Report<'_> {
    /// A denial, or an error that failurePolicy Ignore admits.
    pub(crate) fn decision(
        &mut self,
        subject: Subject,
        expression: u32,
        action: Action,
        evaluation: Evaluation,
        reason: &str,
        message: &str,
    ) {
        self.begin(1, subject);
        self.number(expression);
        self.number(action as u32);
        self.number(evaluation as u32);
        self.text(reason);
        self.text(message);
    }

    /// An audit annotation to publish. The key does not have the policy's name.
    pub(crate) fn annotation(&mut self, subject: Subject, key: &str, value: &str) {
        self.begin(2, subject);
        self.text(key);
        self.text(value);
    }

    /// An audit annotation that failed under failurePolicy Fail, or whose value has a wrong type.
    pub(crate) fn failed_annotation(&mut self, subject: Subject, key: &str, message: &str) {
        self.begin(3, subject);
        self.text(key);
        self.text(message);
    }

    /// A configuration error, under failurePolicy Fail.
    pub(crate) fn configuration(&mut self, subject: Subject, prefix: &str, message: &str) {
        self.begin(4, subject);
        let message = cut(message, self.0.len());
        self.number((prefix.len() + message.len()) as u32);
        self.0.extend_from_slice(prefix.as_bytes());
        self.0.extend_from_slice(message.as_bytes());
    }

    /// Match conditions that excluded the policy or webhook, or failed. Upstream observes their evaluation time only in
    /// these cases; the last number says that it does.
    pub(crate) fn conditions(&mut self, subject: Subject, outcome: Conditions, errors: u32) {
        self.numbers([5, subject.hook, subject.binding(), outcome as u32, errors, 1]);
    }

    /// The look-up of the request's namespace failed.
    pub(crate) fn namespace_failed(&mut self, subject: Subject) {
        self.begin(6, subject);
    }

    /// The webhook must be called, for the match with this index.
    pub(crate) fn call(&mut self, subject: Subject, matched: u32) {
        self.numbers([7, subject.hook, subject.binding(), matched]);
    }

    /// The objects could not be converted for a webhook's match conditions, for the match with this index.
    pub(crate) fn not_converted(&mut self, subject: Subject, matched: u32) {
        self.numbers([8, subject.hook, subject.binding(), matched]);
    }

    /// The patch of a mutation, for the match with this index and the param of this namespace and name.
    pub(crate) fn mutation(
        &mut self,
        subject: Subject,
        matched: u32,
        mutation: u32,
        reads_plain: bool,
        param: (&str, &str),
        patch: &Patch<&str>,
    ) {
        let (result, text) = match *patch {
            Patch::Fallback(Fallback::Compilation) => (0, "compilation"),
            Patch::Fallback(Fallback::Struct) => (0, "struct"),
            Patch::Fallback(Fallback::Value) => (0, "value"),
            Patch::Invalid(json) => (0, json),
            Patch::Json(json) => (1, json),
            Patch::Failed(error) => (2, error),
        };
        self.numbers([9, subject.hook, subject.binding(), matched, mutation, result, reads_plain.into()]);
        self.text(param.0);
        self.text(param.1);
        self.text(text);
    }

    /// In a trace, begins the entries of an evaluation with the param of this namespace and name.
    pub(crate) fn evaluation(
        &mut self,
        subject: Subject,
        matched: u32,
        false_condition: Option<u32>,
        param: (&str, &str),
    ) {
        self.numbers([10, subject.hook, subject.binding(), matched, false_condition.unwrap_or(NONE)]);
        self.text(param.0);
        self.text(param.1);
    }

    /// In a trace, the costs of the evaluation that has just begun.
    pub(crate) fn costs(&mut self, subject: Subject, Costs { expression, conditions, others }: Costs) {
        self.numbers([12, subject.hook, subject.binding(), expression, conditions, others]);
    }

    /// In a trace, a policy or binding that matches but is not evaluated. The error is a configuration error under
    /// failurePolicy Ignore, and empty for a binding that selects no params.
    pub(crate) fn skipped(&mut self, subject: Subject, error: &str) {
        self.begin(11, subject);
        self.text(error);
    }

    /// An incident in the evaluation of a policy or webhook, or without one in the prefilter.
    pub(crate) fn incident(&mut self, hook: Option<u32>, incident: Incident) {
        self.numbers([14, hook.unwrap_or(NONE), NONE, incident as u32]);
    }

    /// In a lazy plan, evaluations stop before this policy and binding.
    pub(crate) fn stopped(&mut self, subject: Subject) {
        self.begin(13, subject);
    }

    fn begin(&mut self, kind: u32, subject: Subject) {
        self.numbers([kind, subject.hook, subject.binding()]);
    }

    fn number(&mut self, number: u32) {
        self.numbers([number]);
    }

    #[inline]
    fn numbers<const N: usize>(&mut self, numbers: [u32; N]) {
        self.0.extend_from_slice(numbers.map(u32::to_le_bytes).as_flattened());
    }

    fn text(&mut self, text: &str) {
        let text = cut(text, self.0.len());
        self.number(text.len() as u32);
        self.0.extend_from_slice(text.as_bytes());
    }
}

#[cfg(test)]
mod tests {
    use celgate_testkit::report::lines;

    use super::*;

    #[test]
    fn texts_beyond_the_limit_are_cut() {
        let text = "é".repeat(CUT_TO);
        assert_eq!(cut(&text, MAX_UNCUT - text.len()), text);
        assert_eq!(cut(&text[..1024], MAX_UNCUT).len(), CUT_TO);
        assert_eq!(cut(&format!("a{text}"), MAX_UNCUT).len(), CUT_TO - 1);
        assert_eq!(cut("short", MAX_UNCUT), "short");
    }

    #[test]
    fn every_kind_of_entry() {
        let mut bytes = Vec::new();
        let mut report = Report(&mut bytes);
        let (one, none) = (Subject { hook: 1, binding: Some(2) }, Subject { hook: 3, binding: None });
        report.decision(one, 4, Action::Deny, Evaluation::Deny, "Invalid", "no");
        report.decision(one, 0, Action::Admit, Evaluation::Error, "", "broken");
        report.annotation(one, "k", "v");
        report.failed_annotation(one, "k", "bad");
        report.configuration(none, "failed: ", "text");
        report.conditions(one, Conditions::Ignored, 2);
        report.namespace_failed(one);
        report.call(none, 4);
        report.not_converted(none, 5);
        assert_eq!(
            lines(&bytes),
            [
                "decision 1/2 expression 4 deny denied Invalid: no",
                "decision 1/2 expression 0 admit error : broken",
                "annotation 1/2 k=v",
                "annotation 1/2 k failed: bad",
                "configuration 3/-: failed: text",
                "conditions 1/2 failed and ignored, 2 errors, observed 1",
                "namespace 1/2",
                "call 3/- match 4",
                "not converted 3/- match 5",
            ]
        );
    }
}
