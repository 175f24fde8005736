//! Decides whether a webhook is called: upstream's `ShouldCallHook` in `webhook/generic`, and the loop around it in
//! `Dispatch` of `webhook/validating`.

use std::panic::{AssertUnwindSafe, catch_unwind};

use super::{Dispatcher, PANICKED, Pause, discard};
use crate::compile::Program;
use crate::matching::constraints::{Match, Verdict};
use crate::plan::webhooks::PlannedWebhook;
use crate::report::{Action, Conditions, Evaluation, Incident, Report, Subject};
use crate::request::Unanswered;
use crate::validator::match_conditions::Outcome;
use crate::validator::{self, Extent, Invocation};

impl<'a> Dispatcher<'_, 'a> {
    /// Decides one webhook. An error ends the dispatch, because upstream then rejects the request.
    pub(super) fn decide_webhook(&mut self, planned: &'a PlannedWebhook) -> Result<(), Pause> {
        let subject = Subject { hook: planned.index, binding: None };
        let number = match planned.constraints.verdict(self.request)? {
            Verdict::No => return Ok(()),
            Verdict::Match(number) => number,
            Verdict::Error(error) => {
                Report(&mut self.findings.report).configuration(subject, "", error);
                return Err(Pause::End);
            }
            Verdict::NamespaceError(_) => {
                Report(&mut self.findings.report).namespace_failed(subject);
                return Err(Pause::End);
            }
        };
        let Some(matched) = self.plan.kind.matches.get(number as usize) else { return Ok(()) };
        // Other callers convert the objects for a call when they read the report.
        let converts = self.plan.asks_for_conversions || planned.program().is_some();
        if converts && self.convert(matched, subject)?.is_err() {
            Report(&mut self.findings.report).not_converted(subject, number);
            return Err(Pause::End);
        }
        let Some(program) = planned.program() else {
            Report(&mut self.findings.report).call(subject, number);
            return Ok(());
        };
        let outcome = match self.prefiltered_conditions() {
            Some(true) => Outcome::Match,
            Some(false) => Outcome::Excluded { index: 0, errors: 0 },
            None => self.evaluate_conditions(planned.index, program, matched)?,
        };
        let mut report = Report(&mut self.findings.report);
        match (outcome, planned.webhook.on_error()) {
            (Outcome::Match, _) => report.call(subject, number),
            (Outcome::Excluded { errors, .. }, _) => report.conditions(subject, Conditions::Excluded, errors),
            (Outcome::Failed { errors, .. }, Action::Admit) => report.conditions(subject, Conditions::Ignored, errors),
            (Outcome::Failed { errors, message }, Action::Deny) => {
                report.conditions(subject, Conditions::Failed, errors);
                report.decision(subject, 0, Action::Deny, Evaluation::Error, "", message);
                return Err(Pause::End);
            }
        }
        Ok(())
    }

    /// Whether the match conditions of the current webhook hold, if the prefilter can tell.
    #[inline]
    fn prefiltered_conditions(&mut self) -> Option<bool> {
        let position = self.undecided.get(self.progress.candidate)?.position as usize;
        let hold = self.webhook_session.as_mut()?.conditions_hold(position)?;
        self.findings.evaluations += 1;
        *self.cost = self.cost.saturating_add(1);
        Some(hold)
    }

    /// Evaluates match conditions. A panic becomes an error of the evaluation.
    fn evaluate_conditions(
        &mut self,
        hook: u32,
        program: &'a Program,
        matched: &'a Match,
    ) -> Result<Outcome<'a>, Unanswered> {
        self.findings.evaluations += 1;
        let matched = self.matched(matched)?;
        let invocation = Invocation {
            program,
            on_error: Action::Deny,
            matched,
            param: None,
            reads_plain: false,
            first_mutation: 0,
            extent: Extent::All,
            omits_mutations: false,
            conditions_hold: None,
        };
        match catch_unwind(AssertUnwindSafe(|| validator::evaluate_conditions(&self.ctx, &invocation))) {
            Ok(evaluated) => {
                let (outcome, cost) = evaluated?;
                if self.ctx.has_hit_own_limit() {
                    self.findings.incident(Some(hook), Incident::Limit);
                }
                // Evaluations without any cost count, too, so that a long plan yields.
                *self.cost = self.cost.saturating_add(cost).saturating_add(1);
                Ok(outcome)
            }
            Err(payload) => {
                discard(payload);
                self.findings.incident(Some(hook), Incident::Panic);
                Ok(Outcome::Failed { errors: 0, message: PANICKED })
            }
        }
    }
}
