//! Finds the policies that allow a request, or whose match conditions exclude it, without evaluating them.

use celgate_cel::prefilter::{Builder, CompiledPredicate, Prefilter, Session, SlotCache};
use celgate_cel::record::Record;
use celgate_cel::regex::Patterns;

use super::condition_cache::{CachedBinding, ConditionCache, FoundRows};
use super::predicates::{Conditions, Evaluation, Evaluations, NamedParam, NamedParams, Predicates};
use super::{Undecided, Violations};
use crate::findings::{Exclusion, Findings};
use crate::params::{Param, ParamSet};
use crate::plan::candidates::Candidates;
use crate::plan::policies::PlannedPolicy;
use crate::plan::request_kind::RequestKind;
use crate::report::{Incident, Subject};
use crate::request::{ATTRIBUTES, text};
use crate::serial::Serial;

/// Iterations of a predicate that take longer than a lookup in the [`ConditionCache`].
const WORTH_REMEMBERING: u64 = 16;

/// The prefilter of a plan's policies.
#[derive(Debug)]
pub(crate) struct PolicyPrefilter {
    pub(crate) prefilter: Prefilter,
    /// By the position of the policy in the plan; `None` for a policy that is always evaluated.
    policies: Box<[Option<Predicates>]>,
    pub(crate) cache: ConditionCache,
}

/// What one run of the prefilter tests.
#[derive(Clone, Copy)]
pub(crate) struct Tested<'t> {
    pub(crate) candidates: &'t Candidates,
    pub(crate) record: &'t Record<'t>,
    pub(crate) params: &'t [Option<&'t ParamSet>],
    /// The versions that the record lacks, each as its [`version_bit`](super::version_bit). Their policies stay undecided: even
    /// one that does not read the objects fails if these cannot be converted.
    pub(crate) unconverted: u8,
}

impl PolicyPrefilter {
    /// `None` if it could not decide any policy. `limit` is the cost limit of an expression. With `shares`, a condition that
    /// several policies have is tested only once.
    pub(crate) fn new(
        kind: &RequestKind,
        policies: &[PlannedPolicy],
        limit: u64,
        shares: bool,
    ) -> Option<PolicyPrefilter> {
        let mut builder = Builder::default();
        let mut cached = 0;
        let indices: Vec<_> =
            policies.iter().map(|policy| Predicates::new(&mut builder, kind, policy, limit, &mut cached)).collect();
        if indices.iter().all(Option::is_none) {
            return None;
        }
        let (prefilter, predicates) = builder.build(shares)?;
        let predicate = |number: usize| predicates.get(number).copied().flatten();
        Some(PolicyPrefilter {
            prefilter,
            policies: indices.into_iter().map(|indices| indices?.resolve(predicate)).collect(),
            cache: ConditionCache::new(cached as usize),
        })
    }

    /// The place in the cache for a binding, by its position and that of its policy.
    pub(crate) fn cached(&self, policy: u32, binding: usize) -> Option<CachedBinding> {
        let evaluations = self.policies.get(policy as usize)?.as_ref()?.evaluations.as_ref()?;
        evaluations.conditions.as_ref()?.cached(if evaluations.params.is_some() { binding as u32 } else { 0 })
    }

    /// Reports the policies that are excluded, up to the first about which the report may say something else. That one and
    /// all such policies after it are added to `undecided`. Returns the approximate number of steps.
    pub(crate) fn run(
        &self,
        tested: Tested<'_>,
        (slots, patterns, rows): (&mut SlotCache, &Patterns, &mut FoundRows),
        findings: &mut Findings,
        undecided: &mut Vec<Undecided>,
    ) -> u64 {
        let session = self.prefilter.session(tested.record, slots).keeping(patterns);
        let mut run = Run {
            session,
            tested,
            cache: &self.cache,
            rows,
            undecided,
            param: Serial::NONE,
            position: 0,
            last_with_cheap_conditions: None,
        };
        let is_profiled = findings.profile.is_on();
        findings.profile.start();
        let mut earlier_iterations = 0;
        // Without an end, the range would check for an overflow at each policy.
        for (position, predicates) in (0..self.policies.len() as u32).zip(&self.policies) {
            let before = run.undecided.len();
            match predicates
                .as_ref()
                .and_then(|predicates| Some((run.verdict(position, predicates)?, predicates.counter)))
            {
                Some((Verdict::Allows(evaluations), counter)) => {
                    findings.count(counter, evaluations);
                    if before == 0 && !run.undecided.is_empty() {
                        run.undecided.drain(..).filter_map(|it| it.exclusion).for_each(|it| findings.exclude(&it));
                    }
                }
                Some((Verdict::Violates(violations), _)) => {
                    run.undecided.push(Undecided { violations: Some(violations), ..Undecided::at(position) });
                }
                None => {
                    run.undecided.truncate(before);
                    run.undecided.push(Undecided {
                        remembers: run.last_with_cheap_conditions != Some(position),
                        ..Undecided::at(position)
                    });
                }
            }
            let iterations = run.session.iterations();
            if iterations.wrapping_sub(std::mem::replace(&mut earlier_iterations, iterations)) >= Incident::COSTLY {
                findings.incident(tested.candidates.hook(position), Incident::Costly);
            }
            if is_profiled {
                findings.profile.lap(tested.candidates.hook(position));
            }
        }
        run.session.iterations()
    }
}

/// What the prefilter knows of a policy.
enum Verdict {
    /// It reports nothing but its exclusions. Apart from these, upstream would evaluate it this often.
    Allows(u64),
    /// It has one evaluation, with these violations.
    Violates(Violations),
}

/// Tests the policies for one request. A method returns `None` if the policy must be evaluated.
struct Run<'r, 'l> {
    session: Session<'l>,
    tested: Tested<'l>,
    cache: &'r ConditionCache,
    rows: &'r mut FoundRows,
    /// Also gets the exclusions of the current policy.
    undecided: &'r mut Vec<Undecided>,
    /// That of the session's param record.
    param: Serial,
    /// The position of the last policy with [`Evaluations`].
    position: u32,
    /// The same position, if the predicate of its match conditions is faster than the cache.
    last_with_cheap_conditions: Option<u32>,
}

impl<'l> Run<'_, 'l> {
    #[inline]
    fn verdict(&mut self, position: u32, policy: &'l Predicates) -> Option<Verdict> {
        if policy.version & self.tested.unconverted != 0 {
            return None;
        }
        if !self.session.eval(&policy.matches)? {
            return Some(Verdict::Allows(0));
        }
        match policy.evaluations.as_deref() {
            None => self.validate(policy),
            Some(evaluations) => {
                self.position = position;
                self.select(policy, evaluations)
            }
        }
    }

    /// The verdict of all evaluations of a policy that matches.
    #[inline(never)]
    fn select(
        &mut self,
        policy: &'l Predicates,
        Evaluations { conditions, params }: &'l Evaluations,
    ) -> Option<Verdict> {
        let Some(NamedParams { set, params }) = params else {
            let conditions = conditions.as_ref()?;
            if self.hold(conditions, conditions.without_param, None)? {
                return self.validate(policy);
            }
            return self.exclude(conditions, conditions.without_param);
        };
        let set = self.tested.params.get(*set as usize).copied()??;
        let mut evaluations = 0;
        for named in params {
            if self.session.eval(&named.matches)? {
                match self.evaluation(policy, conditions.as_ref(), named, set)? {
                    Verdict::Allows(more) => evaluations += more,
                    violates @ Verdict::Violates(_) => return (params.len() == 1).then_some(violates),
                }
            }
        }
        Some(Verdict::Allows(evaluations))
    }

    /// The verdict of the evaluation with one param.
    fn evaluation(
        &mut self,
        policy: &'l Predicates,
        conditions: Option<&'l Conditions>,
        named: &'l NamedParam<CompiledPredicate>,
        set: &'l ParamSet,
    ) -> Option<Verdict> {
        let record = self.tested.record;
        let cached = conditions.and_then(|conditions| conditions.cached(named.evaluation.position));
        if cached.is_some_and(|cached| self.cache.is_excluded_with(cached, set, record, self.rows)) {
            return self.exclude(conditions?, named.evaluation);
        }
        let namespace = match &named.namespace {
            Some(namespace) => namespace,
            None => text(record.root(ATTRIBUTES), "namespace").ok()?,
        };
        // A missing param must perhaps be fetched, so the policy is left undecided.
        let param = set.get(namespace, &named.name)?;
        if let Some(conditions) = conditions
            && !self.hold(conditions, named.evaluation, Some(param))?
        {
            if let Some(cached) = cached {
                self.cache.exclude_with(cached, (set, param), record, self.rows);
            }
            return self.exclude(conditions, named.evaluation);
        }
        self.use_param(param);
        self.validate(policy)
    }

    fn use_param(&mut self, param: &'l Param) {
        if self.param != param.serial() {
            self.param = param.serial();
            self.session.set_param_record(param.record());
        }
    }

    /// The verdict of one evaluation whose match conditions hold.
    #[inline(always)]
    fn validate(&mut self, policy: &'l Predicates) -> Option<Verdict> {
        let mut violations = u64::from(!self.session.eval(&policy.first)?);
        for (index, validation) in (1..).zip(&policy.others) {
            if !self.session.eval(validation)? {
                violations |= 1u64.checked_shl(index)?;
            }
        }
        Some(Violations::new(violations).map_or(Verdict::Allows(1), Verdict::Violates))
    }

    /// Notes that a match condition is false.
    fn exclude(&mut self, conditions: &'l Conditions, evaluation: Evaluation) -> Option<Verdict> {
        let subject = Subject { binding: Some(evaluation.only_binding?), ..conditions.exclusion.subject };
        let exclusion = Some(Exclusion { subject, ..conditions.exclusion });
        self.undecided.push(Undecided { exclusion, ..Undecided::at(self.position) });
        Some(Verdict::Allows(0))
    }

    /// Whether all match conditions hold, by the cache or by their predicate.
    fn hold(&mut self, conditions: &'l Conditions, evaluation: Evaluation, param: Option<&'l Param>) -> Option<bool> {
        let (record, cached) = (self.tested.record, conditions.cached(evaluation.position));
        if let Some(hold) = cached.and_then(|cached| self.cache.get(cached, param, record, self.rows)) {
            return Some(hold);
        }
        let before = self.session.iterations();
        if let Some(param) = param {
            self.use_param(param);
        }
        let hold = self.session.eval(&conditions.hold)?;
        let is_cheap = self.session.iterations() - before < WORTH_REMEMBERING;
        self.last_with_cheap_conditions = is_cheap.then_some(self.position);
        if let (Some(cached), false) = (cached, is_cheap) {
            let planned = self.tested.candidates.policies().get(self.position as usize)?;
            self.cache.set(cached, (planned.policy.program(), param), record, self.rows, hold);
        }
        Some(hold)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use celgate_testkit::corpus;
    use serde_json::{Value, json};

    use crate::{Binding, Engine, Hook, Plan, Policy};

    /// Whether a prefilter supports a policy that all requests match.
    fn is_supported(mut spec: Value) -> bool {
        spec["matchConstraints"] = json!({"resourceRules": [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["*"], "resources": ["*"]}]});
        let policy =
            Policy::from_json(json!({"metadata": {"name": "p"}, "spec": spec}).to_string().as_bytes()).unwrap();
        let binding = Binding::from_json(br#"{"metadata": {"name": "b"}, "spec": {"policyName": "p"}}"#).unwrap();
        let hook =
            Hook { policy: Arc::new(policy), bindings: 0..1, params: None, error: None, namespaced_params: false };
        let key = json!({"resource": {"group": "", "version": "v1", "resource": "pods"}, "subresource": "", "operation": "CREATE",
            "namespaced": true, "kind": {"group": "", "version": "v1", "kind": "Pod"}, "equivalents": []});
        let plan =
            Plan::new(Arc::new(Engine::new(vec![hook], vec![Arc::new(binding)])), key.to_string().as_bytes()).unwrap();
        plan.policy_prefilter
            .is_some_and(|prefilter| prefilter.policies[0].as_ref().is_some_and(|it| !it.first.is_unknown()))
    }

    #[test]
    fn checks_of_the_benchmark_are_supported() {
        for check in include_str!("../../../../../benchmarks/workloads/checks.txt").lines() {
            assert!(is_supported(json!({"validations": [{"expression": check.replace("%d", "7")}]})), "{check}");
        }
    }

    /// Prints the policies that are not supported.
    #[test]
    fn most_public_policies_are_supported() {
        let Some(corpus) = corpus::directory("whether prefilters support public policies") else { return };
        let (mut all, mut supported) = (0, 0);
        for set in ["pod-security-standards", "kubescape"] {
            for entry in std::fs::read_dir(corpus.join(set)).unwrap() {
                let file = entry.unwrap().path();
                let policy: Value = serde_json::from_slice(&std::fs::read(&file).unwrap()).unwrap();
                let spec = &policy["policy"]["spec"];
                if spec.get("paramKind").is_some() {
                    continue;
                }
                all += 1;
                let is = is_supported(spec.clone());
                supported += i32::from(is);
                if !is {
                    println!("{} {}", file.display(), spec["validations"]);
                }
            }
        }
        println!("{supported} of {all}");
        assert!(supported * 10 >= all * 8, "{supported} of {all}");
    }
}
