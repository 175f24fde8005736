//! The results of evaluations of one policy, kept so that all bindings with the same param share one evaluation.

use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};
use std::ops::Range;

use crate::params::Param;
use crate::report::{Action, Conditions, Costs, Evaluation, Patch, Report, Subject, cut};

/// The results of the current policy. Buffers are reused for later policies and requests.
#[derive(Debug, Default)]
pub(crate) struct Results {
    entries: Vec<Entry>,
    decisions: Vec<Decision>,
    annotations: Vec<Annotation>,
    patches: Vec<Mutation>,
    texts: String,
    /// The evaluation without a param.
    without_param: Option<u32>,
    /// Evaluations by the address of their param.
    index: HashMap<usize, u32, BuildHasherDefault<AddressHasher>>,
}

/// Stands for all evaluations that report nothing.
const NO_REPORT: u32 = u32::MAX;

/// The results of one evaluation.
#[derive(Debug, Clone)]
struct Entry {
    conditions: Option<(Conditions, u32)>,
    /// The index of the match condition that is false.
    false_condition: Option<u32>,
    decisions: Range<u32>,
    annotations: Range<u32>,
    patches: Range<u32>,
    /// Whether one of the patches may change the object.
    may_change: bool,
    /// Zero unless the plan traces costs.
    costs: Costs,
}

#[derive(Debug, Clone)]
struct Decision {
    expression: u32,
    action: Action,
    evaluation: Evaluation,
    reason: Range<u32>,
    message: Range<u32>,
}

#[derive(Debug, Clone)]
struct Annotation {
    failed: bool,
    key: Range<u32>,
    value: Range<u32>,
}

#[derive(Debug, Clone)]
struct Mutation {
    number: u32,
    reads_plain: bool,
    patch: Patch<Range<u32>>,
}

/// Identifies a param by its address, which does not change while a request is decided.
fn address(param: &Param) -> usize {
    std::ptr::from_ref(param).addr()
}

/// Bytes that the text buffer keeps from one policy to the next.
const KEPT_TEXT: usize = 64 << 10;

impl Results {
    /// Prepares for the next policy.
    pub(crate) fn clear(&mut self) {
        self.without_param = None;
        self.index.clear();
        self.entries.clear();
        self.decisions.clear();
        self.annotations.clear();
        self.patches.clear();
        self.texts.clear();
        self.texts.shrink_to(KEPT_TEXT);
    }

    /// The finished evaluation with this param, if any.
    pub(crate) fn get(&self, param: Option<&Param>) -> Option<u32> {
        match param {
            None => self.without_param,
            Some(param) => self.index.get(&address(param)).copied(),
        }
    }

    /// Whether an evaluation reports nothing.
    pub(crate) fn reports_nothing(entry: u32) -> bool {
        entry == NO_REPORT
    }

    /// The index of the match condition that has excluded the policy in an evaluation.
    pub(crate) fn false_condition(&self, entry: u32) -> Option<u32> {
        self.entries.get(entry as usize)?.false_condition
    }

    /// The costs of an evaluation.
    pub(crate) fn costs(&self, entry: u32) -> Costs {
        self.entries.get(entry as usize).map(|entry| entry.costs).unwrap_or_default()
    }

    /// How many mutations an evaluation reports.
    pub(crate) fn mutations(&self, entry: u32) -> usize {
        self.entries.get(entry as usize).map_or(0, |entry| entry.patches.len())
    }

    /// Whether a patch of an evaluation may change the object.
    pub(crate) fn may_change(&self, entry: u32) -> bool {
        self.entries.get(entry as usize).is_some_and(|entry| entry.may_change)
    }

    /// Begins an evaluation. Everything added until [`Unfinished::finish`] belongs to it.
    pub(crate) fn begin(&mut self) -> Unfinished<'_> {
        let entry = Entry {
            conditions: None,
            false_condition: None,
            decisions: self.decisions.len() as u32..0,
            annotations: self.annotations.len() as u32..0,
            patches: self.patches.len() as u32..0,
            may_change: false,
            costs: Costs::default(),
        };
        Unfinished { results: self, entry, conditions_cost: 0 }
    }

    /// Reports an evaluation for one binding. `matched` is the number of the match, for mutations.
    pub(crate) fn write(
        &self,
        entry: u32,
        subject: Subject,
        matched: u32,
        param: Option<&Param>,
        report: &mut Report<'_>,
    ) {
        let Some(entry) = self.entries.get(entry as usize) else { return };
        if let Some((conditions, errors)) = entry.conditions {
            report.conditions(subject, conditions, errors);
        }
        for decision in slice(&self.decisions, &entry.decisions) {
            let Decision { expression, action, evaluation, .. } = *decision;
            report.decision(
                subject,
                expression,
                action,
                evaluation,
                self.text(&decision.reason),
                self.text(&decision.message),
            );
        }
        for annotation in slice(&self.annotations, &entry.annotations) {
            let (key, value) = (self.text(&annotation.key), self.text(&annotation.value));
            if annotation.failed {
                report.failed_annotation(subject, key, value);
            } else {
                report.annotation(subject, key, value);
            }
        }
        let patches = slice(&self.patches, &entry.patches);
        if patches.is_empty() {
            return;
        }
        let (namespace, name) = param.map(Param::identity).unwrap_or_default();
        for Mutation { number, reads_plain, patch } in patches {
            let patch = patch.map(|text| self.text(text));
            report.mutation(subject, matched, *number, *reads_plain, (&namespace, &name), &patch);
        }
    }

    fn text(&self, range: &Range<u32>) -> &str {
        self.texts.get(range.start as usize..range.end as usize).unwrap_or_default()
    }

    fn put(&mut self, text: &str) -> Range<u32> {
        let text = cut(text, self.texts.len());
        let start = self.texts.len() as u32;
        self.texts.push_str(text);
        start..self.texts.len() as u32
    }
}

fn slice<'a, T>(all: &'a [T], range: &Range<u32>) -> &'a [T] {
    all.get(range.start as usize..range.end as usize).unwrap_or_default()
}

/// An evaluation in progress. If it is dropped before [`Self::finish`], its results are never reported.
pub(crate) struct Unfinished<'r> {
    results: &'r mut Results,
    entry: Entry,
    /// The cost of the match conditions.
    pub(crate) conditions_cost: u64,
}

impl Unfinished<'_> {
    /// Adds the outcome of match conditions that did not all hold.
    pub(crate) fn conditions(&mut self, outcome: Conditions, errors: u32) {
        self.entry.conditions = Some((outcome, errors));
    }

    /// Adds that the match condition with this index is false.
    pub(crate) fn exclude(&mut self, index: u32, errors: u32) {
        self.conditions(Conditions::Excluded, errors);
        self.entry.false_condition = Some(index);
    }

    /// Whether the match conditions hold. `None` if there is an error to report.
    pub(crate) fn conditions_hold(&self) -> Option<bool> {
        match self.entry.conditions {
            None => Some(true),
            Some((Conditions::Excluded, 0)) => Some(false),
            Some(_) => None,
        }
    }

    /// Adds a decision.
    pub(crate) fn decision(
        &mut self,
        expression: u32,
        action: Action,
        evaluation: Evaluation,
        reason: &str,
        message: &str,
    ) {
        let (reason, message) = (self.results.put(reason), self.results.put(message));
        self.results.decisions.push(Decision { expression, action, evaluation, reason, message });
    }

    /// Adds the cost of the most expensive expression, and that of all.
    #[cold]
    pub(crate) fn costs(&mut self, expression: u64, all: u64) {
        let [expression, conditions, others] =
            [expression, self.conditions_cost, all.saturating_sub(self.conditions_cost)]
                .map(|cost| u32::try_from(cost).unwrap_or(u32::MAX));
        self.entry.costs = Costs { expression, conditions, others };
    }

    /// Removes all results.
    pub(crate) fn restart(&mut self) {
        self.retract();
        (self.entry.conditions, self.entry.false_condition) = (None, None);
    }

    /// Removes the decisions and annotations, but not the outcome of match conditions.
    pub(crate) fn retract(&mut self) {
        self.results.decisions.truncate(self.entry.decisions.start as usize);
        self.results.annotations.truncate(self.entry.annotations.start as usize);
        self.results.patches.truncate(self.entry.patches.start as usize);
        self.entry.may_change = false;
    }

    /// Adds what a mutation has evaluated to.
    pub(crate) fn mutation(&mut self, number: u32, reads_plain: bool, patch: &Patch<&str>) {
        self.entry.may_change |= !matches!(patch, Patch::Json("[]" | "{}") | Patch::Failed(_));
        let patch = patch.map(|text| self.results.put(text));
        self.results.patches.push(Mutation { number, reads_plain, patch });
    }

    /// Whether a patch that has been added may change the object.
    pub(crate) fn may_change(&self) -> bool {
        self.entry.may_change
    }

    /// Adds an audit annotation to publish, or the error of one that failed.
    pub(crate) fn annotation(&mut self, failed: bool, key: &str, value: &str) {
        let (key, value) = (self.results.put(key), self.results.put(value));
        self.results.annotations.push(Annotation { failed, key, value });
    }

    /// Keeps the evaluation as the one with this param. Returns its number.
    pub(crate) fn finish(self, param: Option<&Param>) -> u32 {
        let Unfinished { results, mut entry, .. } = self;
        entry.decisions.end = results.decisions.len() as u32;
        entry.annotations.end = results.annotations.len() as u32;
        entry.patches.end = results.patches.len() as u32;
        let reports_nothing = entry.conditions.is_none()
            && entry.decisions.is_empty()
            && entry.annotations.is_empty()
            && entry.patches.is_empty()
            && entry.costs.expression == 0;
        let index = if reports_nothing { NO_REPORT } else { results.entries.len() as u32 };
        if !reports_nothing {
            results.entries.push(entry);
        }
        match param {
            None => results.without_param = Some(index),
            Some(param) => {
                results.index.insert(address(param), index);
            }
        }
        index
    }
}

/// A fast hash of addresses. It needs no protection from chosen keys, because users cannot choose addresses.
#[derive(Debug, Default)]
pub(crate) struct AddressHasher(u64);

impl Hasher for AddressHasher {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        for &byte in bytes {
            self.write_usize(usize::from(byte));
        }
    }

    fn write_usize(&mut self, address: usize) {
        // Fibonacci hashing. The table uses the upper bits for its tags and the lower ones for the bucket.
        let product = (self.0 ^ address as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        self.0 = product ^ (product >> 32);
    }
}

#[cfg(test)]
mod tests {
    use celgate_testkit::report::lines;

    use super::*;

    #[test]
    fn evaluations_are_kept_by_param() {
        let mut results = Results::default();
        let param = Param::parse(&celgate_testkit::wire::param(&serde_json::json!({}))).unwrap();
        let mut first = results.begin();
        first.decision(1, Action::Deny, Evaluation::Deny, "Invalid", "no");
        first.annotation(false, "k", "v");
        let first = first.finish(None);
        let mut abandoned = results.begin();
        abandoned.decision(9, Action::Deny, Evaluation::Error, "", "lost");
        let mut second = results.begin();
        second.conditions(Conditions::Failed, 2);
        second.decision(0, Action::Deny, Evaluation::Error, "", "retracted");
        second.retract();
        let second = second.finish(Some(&param));
        assert_eq!((results.get(None), results.get(Some(&param))), (Some(first), Some(second)));

        let mut bytes = Vec::new();
        for entry in [second, first] {
            results.write(entry, Subject { hook: 0, binding: Some(entry) }, 0, None, &mut Report(&mut bytes));
        }
        assert_eq!(
            lines(&bytes),
            [
                "conditions 0/1 failed, 2 errors, observed 1",
                "decision 0/0 expression 1 deny denied Invalid: no",
                "annotation 0/0 k=v"
            ]
        );
        results.clear();
        assert_eq!(results.get(None), None);
    }
}
