//! Decides one policy: upstream's loops over policies, bindings and params in `Dispatch` of `policy/validating`.

use std::panic::{AssertUnwindSafe, catch_unwind};

use celgate_cel::context::used;

use super::params::ParamCollector;
use super::{Dispatcher, MAX_ARENA_BYTES, PANICKED, Pause, STEP_BUDGET, discard};
use crate::matching::constraints::{Match, Verdict};
use crate::params::{Param, ParamSet};
use crate::plan::policies::{PlannedBinding, PlannedPolicy};
use crate::plan::prefilter::{CachedBinding, ConditionCache, Undecided};
use crate::report::{Incident, Report, Subject};
use crate::request::Unanswered;
use crate::validator::results::Results;
use crate::validator::{self, Extent, Invocation};

/// The beginning of the caller's error for objects that cannot be converted. Upstream has it only for validations.
const CONVERSION_FAILED: &str = "failed to convert object version: ";

impl<'a> Dispatcher<'_, 'a> {
    /// Decides one policy. After a pause the policy is matched again, but finished evaluations are kept.
    pub(super) fn decide_policy(&mut self, planned: &'a PlannedPolicy) -> Result<(), Pause> {
        if let Some(Undecided { exclusion: Some(exclusion), .. }) = self.undecided.get(self.progress.candidate) {
            if !self.checkpoints.has_stopped {
                self.findings.exclude(exclusion);
            }
            return Ok(());
        }
        let verdict = match &planned.constraints {
            Some(constraints) => constraints.verdict(self.request)?,
            None => Verdict::Error("policy contained no match constraints, a required field"),
        };
        let matched = match (verdict, planned.error.as_deref()) {
            (Verdict::No, _) => return Ok(()),
            (Verdict::Match(index), None) => index,
            (Verdict::Error(error) | Verdict::NamespaceError(error), _) | (Verdict::Match(_), Some(error)) => {
                self.policy_error(planned, error);
                return Ok(());
            }
        };
        let Some(matched) = self.plan.kind.matches.get(matched as usize) else { return Ok(()) };
        let mut position = self.progress.binding.unwrap_or(0);
        while let Some(binding) = planned.bindings.get(position) {
            self.progress.binding = Some(position);
            let last = self.evaluate_binding(planned, matched, binding)?;
            if last.is_some_and(Results::reports_nothing) && self.are_interchangeable(planned) {
                break;
            }
            (self.progress.param, self.progress.mutation) = (0, 0);
            position += 1;
        }
        Ok(())
    }

    /// Whether one evaluation without a result decides all bindings of a policy.
    fn are_interchangeable(&self, planned: &PlannedPolicy) -> bool {
        planned.bindings_are_interchangeable
            && self.plan.shortcuts
            && !self.plan.traces
            && (!planned.bindings_read_namespace || self.request.has_namespace_labels())
    }

    /// Evaluates a matching policy for one of its bindings, if the binding matches. Returns its last evaluation.
    fn evaluate_binding(
        &mut self,
        planned: &'a PlannedPolicy,
        matched: &'a Match,
        binding: &'a PlannedBinding,
    ) -> Result<Option<u32>, Pause> {
        let subject = Subject { hook: planned.index, binding: Some(binding.index) };
        if let Some(constraints) = &binding.constraints {
            match constraints.verdict(self.request)? {
                Verdict::No => return Ok(None),
                Verdict::Match(_) => {}
                Verdict::Error(error) | Verdict::NamespaceError(error) => {
                    return Ok(self.binding_error(planned, subject, error));
                }
            }
        }
        let mutates = !planned.policy.program().mutations.is_empty();
        if mutates && let Err(error) = self.convert(matched, subject)? {
            self.policy_error(planned, error.strip_prefix(CONVERSION_FAILED).unwrap_or(error));
            return Ok(None);
        }
        let collector = ParamCollector {
            arena: self.arena,
            request: self.request,
            set: planned.params.and_then(|number| self.param_set(number)),
        };
        let params = match collector.collect(planned, binding.binding.param_ref())? {
            Ok(params) => params,
            Err(error) => return Ok(self.binding_error(planned, subject, error)),
        };
        if mutates && params.is_empty() {
            self.trace_skipped(subject, "");
            return Ok(None);
        }
        if !mutates
            && !params.is_empty()
            && let Err(error) = self.convert(matched, subject)?
        {
            return Ok(self.binding_error(planned, subject, error));
        }
        if self.plan.kind.has_namespace_object && self.request.namespace_object()?.is_err() {
            Report(&mut self.findings.report).namespace_failed(subject);
            return Err(Pause::End);
        }
        if params.is_empty() {
            self.trace_skipped(subject, "");
        }
        if self.checkpoints.has_stopped || planned.omits_mutations && planned.policy.program().conditions.is_empty() {
            return Ok(None);
        }
        let before = used(self.arena);
        let mut last = None;
        while let Some(&param) = params.get(self.progress.param) {
            if self.checkpoints.has_change && !planned.policy.program().is_independent() {
                return self.stop(subject);
            }
            let entry = match self.results.get(param) {
                Some(entry) => entry,
                None => self.evaluate(planned, matched, param)?,
            };
            if used(self.arena).saturating_sub(before) > MAX_ARENA_BYTES {
                // The result is kept. After the pause it is found instead of evaluated again.
                return Err(Pause::Full);
            }
            if self.plan.traces {
                self.trace_evaluation(entry, subject, matched, param);
            }
            self.results.write(entry, subject, matched.number, param, &mut Report(&mut self.findings.report));
            if mutates && !self.add_checkpoints(planned, entry)? {
                return self.stop(subject);
            }
            // An evaluation that began after the first mutation is not that of another binding.
            if !self.plan.shortcuts || self.progress.mutation > 0 {
                self.results.clear();
            }
            self.progress.next_param();
            if *self.cost >= STEP_BUDGET {
                return Err(Pause::Yield);
            }
            last = Some(entry);
        }
        Ok(last)
    }

    /// How many of a policy's mutations one evaluation covers.
    fn extent(&self, planned: &PlannedPolicy) -> Extent {
        match self.plan.is_lazy {
            true if !planned.policy.program().is_independent() => Extent::UntilChange,
            false if self.checkpoints.is_rewound() => Extent::One,
            _ => Extent::All,
        }
    }

    /// Ends the evaluations of a report. The first report still needs the errors of matching the other policies.
    fn stop(&mut self, subject: Subject) -> Result<Option<u32>, Pause> {
        Report(&mut self.findings.report).stopped(subject);
        self.checkpoints.has_stopped = true;
        if self.checkpoints.is_rewound() { Err(Pause::End) } else { Ok(None) }
    }

    /// Notes where the request continues after each mutation of an evaluation. Returns false if the evaluation has left out
    /// later mutations. Unless the plan is lazy, the report of a rewound request ends with its first mutation.
    fn add_checkpoints(&mut self, planned: &PlannedPolicy, entry: u32) -> Result<bool, Pause> {
        let reported = self.results.mutations(entry);
        let mut next = *self.progress;
        for _ in 0..reported {
            next.mutation += 1;
            if next.mutation == planned.policy.program().mutations.len() {
                next.next_param();
            }
            self.checkpoints.add(next, self.findings);
        }
        if self.plan.is_lazy {
            self.checkpoints.has_change |= self.results.may_change(entry);
        } else if reported > 0 && self.checkpoints.is_rewound() {
            return Err(Pause::End);
        }
        Ok(reported == 0 || next.mutation == 0)
    }

    /// The param set with this index, as the first call that had it saw it.
    fn param_set(&self, number: u32) -> Option<&'a ParamSet> {
        let pinned = self.pinned.get(number as usize).and_then(Option::as_ref);
        pinned.or_else(|| self.params.get(number as usize).copied().flatten())
    }

    fn policy_error(&mut self, planned: &PlannedPolicy, error: &str) {
        let subject = Subject { hook: planned.index, binding: None };
        self.configuration_error(planned, subject, "failed to configure policy: ", error);
    }

    fn binding_error(&mut self, planned: &PlannedPolicy, subject: Subject, error: &str) -> Option<u32> {
        self.configuration_error(planned, subject, "failed to configure binding: ", error);
        None
    }

    fn configuration_error(&mut self, planned: &PlannedPolicy, subject: Subject, prefix: &str, error: &str) {
        if !planned.policy.ignores_errors() {
            Report(&mut self.findings.report).configuration(subject, prefix, error);
        } else if self.plan.traces {
            self.trace_skipped(subject, &format!("{prefix}{error}"));
        }
    }

    fn trace_skipped(&mut self, subject: Subject, error: &str) {
        if self.plan.traces {
            Report(&mut self.findings.report).skipped(subject, error);
        }
    }

    /// Reports the beginning of an evaluation, unless a rewound request continues it.
    #[cold]
    fn trace_evaluation(&mut self, entry: u32, subject: Subject, matched: &Match, param: Option<&Param>) {
        if self.progress.mutation == 0 {
            let (namespace, name) = param.map(Param::identity).unwrap_or_default();
            let false_condition = self.results.false_condition(entry);
            Report(&mut self.findings.report).evaluation(subject, matched.number, false_condition, (&namespace, &name));
            if self.plan.traces_costs {
                Report(&mut self.findings.report).costs(subject, self.results.costs(entry));
            }
        }
    }

    /// Where the outcome of the current binding's match conditions is remembered, if it is. An evaluation that is interrupted
    /// can have another outcome, and one that continues after a mutation has none.
    fn cached_binding(&self) -> Option<(&'a ConditionCache, CachedBinding)> {
        let undecided = self.undecided.get(self.progress.candidate).filter(|undecided| undecided.remembers)?;
        if self.request.host.answers.ended().is_some() || self.progress.mutation > 0 {
            return None;
        }
        let prefilter = self.plan.policy_prefilter.as_ref()?;
        Some((&prefilter.cache, prefilter.cached(undecided.position, self.progress.binding?)?))
    }

    /// Evaluates a policy with a param, for all bindings that use this param. A panic becomes an error of the
    /// evaluation.
    fn evaluate(
        &mut self,
        planned: &'a PlannedPolicy,
        matched: &'a Match,
        param: Option<&'a Param>,
    ) -> Result<u32, Unanswered> {
        let policy = &*planned.policy;
        self.findings.count(policy.counter().number(), (self.progress.mutation == 0).into());
        let on_error = policy.on_error();
        if !policy.program().conditions.is_empty() && !policy.program().mutations.is_empty() {
            self.findings.conditions_read(matched.version);
        }
        let reads_plain = !self.findings.have_conditions_read(matched.version);
        let matched = self.matched(matched)?;
        let (cached, record) = (self.cached_binding(), self.request.record);
        let remembered = cached.and_then(|(cache, binding)| cache.get(binding, param, record, self.found_rows));
        let invocation = Invocation {
            program: policy.program(),
            on_error,
            matched,
            param,
            reads_plain,
            first_mutation: self.progress.mutation,
            extent: self.extent(planned),
            omits_mutations: planned.omits_mutations,
            conditions_hold: remembered,
        };
        let violations = self.undecided.get(self.progress.candidate).and_then(|undecided| undecided.violations);
        let mut unfinished = self.results.begin();
        let evaluated = catch_unwind(AssertUnwindSafe(|| {
            let cost = match violations {
                Some(violations) => validator::report_violations(&self.ctx, &invocation, violations, &mut unfinished)?,
                None => validator::evaluate_policy(&self.ctx, &invocation, &mut unfinished)?,
            };
            if let (Some((cache, binding)), None) = (cached, remembered)
                && let Some(hold) = unfinished.conditions_hold().filter(|_| !self.ctx.has_hit_own_limit())
            {
                cache.set(binding, (policy.program(), param), record, self.found_rows, hold);
            }
            Ok(cost)
        }));
        match evaluated {
            Ok(Ok(cost)) => {
                if self.ctx.has_hit_own_limit() {
                    self.findings.incident(Some(planned.index), Incident::Limit);
                }
                if cost.saturating_add(self.ctx.steps()) >= Incident::COSTLY {
                    self.findings.incident(Some(planned.index), Incident::Costly);
                }
                if self.plan.traces_costs {
                    unfinished.costs(self.ctx.highest_cost(), cost);
                }
                // Evaluations without any cost count, too, so that a long plan yields.
                *self.cost = self.cost.saturating_add(cost).saturating_add(1);
                Ok(unfinished.finish(param))
            }
            Ok(Err(unanswered)) => Err(unanswered),
            Err(payload) => {
                discard(payload);
                self.findings.incident(Some(planned.index), Incident::Panic);
                validator::report_failure(&invocation, PANICKED, &mut unfinished);
                Ok(unfinished.finish(param))
            }
        }
    }
}
