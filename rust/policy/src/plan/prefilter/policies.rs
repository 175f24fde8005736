//! Finds the policies that allow a request, without evaluating them.

use celgate_cel::prefilter::{Builder, CompiledPredicate, Prefilter, Session, SlotCache};
use celgate_cel::record::Record;
use celgate_cel::regex::Patterns;

use super::predicates::conditions;
use super::{Undecided, Violations};
use crate::findings::{Exclusion, Findings};
use crate::metrics::PolicyNumber;
use crate::params::ParamSet;
use crate::plan::candidates::Candidates;
use crate::plan::policies::PlannedPolicy;
use crate::plan::request_kind::RequestKind;
use crate::report::Subject;
use crate::request::{ATTRIBUTES, text};

/// The prefilter of a plan's policies.
#[derive(Debug)]
pub(crate) struct PolicyPrefilter {
    prefilter: Prefilter,
    /// By the position of the policy in the plan; `None` for a policy that is always evaluated.
    policies: Box<[Option<Predicates>]>,
    /// The match conditions of the policies, also by position. Empty if no policy has any.
    conditions: Box<[Option<Conditions>]>,
}

/// What one run of the prefilter tests.
pub(crate) struct Tested<'t> {
    pub(crate) candidates: &'t Candidates,
    pub(crate) record: &'t Record<'t>,
    pub(crate) params: &'t [Option<&'t ParamSet>],
    /// The versions that the record lacks, each as its [`version_bit`]. Their policies stay undecided: even one that does not
    /// read the objects fails if these cannot be converted.
    pub(crate) unconverted: u8,
}

/// The bit of a version of the plan. Late versions share theirs, which only leaves more policies undecided.
pub(crate) fn version_bit(version: u32) -> u8 {
    1 << version.min(u8::BITS - 1)
}

/// The match conditions of a policy that has one evaluation.
#[derive(Debug)]
struct Conditions<P = CompiledPredicate> {
    /// Whether all are true.
    hold: P,
    exclusion: Exclusion,
}

/// The predicates that decide one policy. While the prefilter is built, `P` is the index of a predicate.
#[derive(Debug)]
pub(super) struct Predicates<P = CompiledPredicate> {
    /// Whether the policy matches. If it is evaluated without params, one of its bindings must match, too.
    pub(super) matches: P,
    /// Whether the match conditions and the first validation are true.
    pub(super) first: P,
    /// The other validations.
    pub(super) others: Box<[P]>,
    pub(super) has_conditions: bool,
    /// The params of the bindings; `None` if the policy is evaluated without params.
    pub(super) params: Option<Box<NamedParams<P>>>,
    /// Whether the policy has mutations. Then an evaluation reports something, and only match conditions can exclude the
    /// request.
    pub(super) mutates: bool,
    pub(super) counter: PolicyNumber,
    /// The [`version_bit`] of the version in which the policy reads the objects.
    pub(super) version: u8,
}

/// The params that the bindings name, without duplicates.
#[derive(Debug)]
pub(super) struct NamedParams<P> {
    /// The index of the param set.
    pub(super) set: u32,
    pub(super) params: Box<[NamedParam<P>]>,
}

#[derive(Debug)]
pub(super) struct NamedParam<P> {
    /// `None` for the request's namespace. Empty if the param is cluster-scoped.
    pub(super) namespace: Option<Box<str>>,
    pub(super) name: Box<str>,
    /// Whether one of the bindings with this param matches.
    pub(super) matches: P,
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
        let indices: Vec<_> =
            policies.iter().map(|policy| Predicates::new(&mut builder, kind, policy, limit)).collect();
        if indices.iter().all(Option::is_none) {
            return None;
        }
        let mut conditions: Vec<_> = (policies.iter().zip(&indices))
            .map(|(policy, predicates)| {
                predicates.as_ref().and_then(|_| only_conditions(&mut builder, kind, policy, limit))
            })
            .collect();
        if conditions.iter().all(Option::is_none) {
            conditions.clear();
        }
        let (prefilter, predicates) = builder.build(shares)?;
        let predicate = |number: usize| predicates.get(number).copied().flatten();
        Some(PolicyPrefilter {
            prefilter,
            conditions: (conditions.into_iter())
                .map(|conditions| {
                    conditions.and_then(|Conditions { hold, exclusion }| {
                        Some(Conditions { hold: predicate(hold)?, exclusion })
                    })
                })
                .collect(),
            policies: indices.into_iter().map(|indices| indices?.resolve(predicate)).collect(),
        })
    }

    /// Reports the policies that are excluded, up to the first about which the report may say something else. That one and
    /// all such policies after it are added to `undecided`. Returns the approximate number of steps.
    pub(crate) fn run(
        &self,
        Tested { candidates, record, params, unconverted }: Tested<'_>,
        cache: &mut SlotCache,
        patterns: &Patterns,
        findings: &mut Findings,
        undecided: &mut Vec<Undecided>,
    ) -> u64 {
        let mut session = self.prefilter.session(record, cache).keeping(patterns);
        let is_profiled = findings.profile.is_on();
        findings.profile.start();
        // Without an end, the range would check for an overflow at each policy.
        for (position, predicates) in (0..self.policies.len() as u32).zip(&self.policies) {
            let left = match predicates {
                Some(predicates) if predicates.version & unconverted != 0 => Some((None, None)),
                Some(predicates) if predicates.mutates => match session.eval(&predicates.matches) {
                    Some(false) => None,
                    Some(true) => Some((self.exclusion(position, &mut session), None)),
                    None => Some((None, None)),
                },
                Some(predicates) => match predicates.verdict(&mut session, record, params) {
                    Some(Verdict::Allows(evaluations)) => {
                        findings.count(predicates.counter, evaluations);
                        None
                    }
                    Some(Verdict::Violates(violations)) => Some((None, Some(violations))),
                    None => Some((self.excludes(position, &mut session), None)),
                },
                None => Some((None, None)),
            };
            match left {
                None => {}
                Some((Some(exclusion), _)) if undecided.is_empty() => findings.exclude(exclusion),
                Some((exclusion, violations)) => {
                    undecided.push(Undecided { position, exclusion: exclusion.copied(), violations });
                }
            }
            if is_profiled {
                findings.profile.lap(candidates.hook(position));
            }
        }
        session.iterations()
    }

    /// As [`Self::exclusion`], for a policy that perhaps does not match.
    #[inline(never)]
    fn excludes<'l>(&'l self, position: u32, session: &mut Session<'l>) -> Option<&'l Exclusion> {
        let predicates = self.policies.get(position as usize)?.as_ref()?;
        if session.eval(&predicates.matches)? { self.exclusion(position, session) } else { None }
    }

    /// What to report of a matching policy if one of its match conditions is false.
    #[inline]
    fn exclusion<'l>(&'l self, position: u32, session: &mut Session<'l>) -> Option<&'l Exclusion> {
        let conditions = self.conditions.get(position as usize)?.as_ref()?;
        if session.eval(&conditions.hold)? { None } else { Some(&conditions.exclusion) }
    }
}

/// The match conditions of a policy that has one evaluation; `None` if it has none.
fn only_conditions(
    builder: &mut Builder,
    kind: &RequestKind,
    planned: &PlannedPolicy,
    limit: u64,
) -> Option<Conditions<usize>> {
    let program = planned.policy.program();
    let [binding] = &*planned.bindings else { return None };
    if program.conditions.is_empty() || program.may_have_cycles || !planned.bindings_are_interchangeable {
        return None;
    }
    let constraints = planned.constraints.as_ref()?;
    let version = kind.matches.get(constraints.only_match()? as usize)?.version;
    let exclusion = Exclusion {
        subject: Subject { hook: planned.index, binding: Some(binding.index) },
        counter: planned.policy.counter().number(),
        version: (!program.mutations.is_empty()).then_some(version),
    };
    Some(Conditions { hold: conditions(builder, kind, program, constraints, limit)?, exclusion })
}

impl Predicates<usize> {
    /// Replaces indices by the compiled predicates; `None` if one of them did not fit into the prefilter.
    fn resolve(self, predicate: impl Fn(usize) -> Option<CompiledPredicate>) -> Option<Predicates> {
        let named = |NamedParam { namespace, name, matches }| {
            Some(NamedParam { namespace, name, matches: predicate(matches)? })
        };
        let params = match self.params {
            Some(params) => {
                let named = params.params.into_iter().map(named).collect::<Option<_>>()?;
                Some(Box::new(NamedParams { set: params.set, params: named }))
            }
            None => None,
        };
        Some(Predicates {
            matches: predicate(self.matches)?,
            first: predicate(self.first)?,
            others: self.others.into_iter().map(&predicate).collect::<Option<_>>()?,
            has_conditions: self.has_conditions,
            params,
            mutates: self.mutates,
            counter: self.counter,
            version: self.version,
        })
    }
}

/// What the prefilter knows of a policy.
enum Verdict {
    /// It reports nothing. Upstream would evaluate it this often.
    Allows(u64),
    /// It has one evaluation, with these violations.
    Violates(Violations),
}

impl Predicates {
    #[inline]
    fn verdict<'l>(
        &'l self,
        session: &mut Session<'l>,
        record: &'l Record<'l>,
        sets: &[Option<&'l ParamSet>],
    ) -> Option<Verdict> {
        if !session.eval(&self.matches)? {
            return Some(Verdict::Allows(0));
        }
        let Some(NamedParams { set, params }) = self.params.as_deref() else { return self.evaluation(session) };
        let set = sets.get(*set as usize).copied()??;
        let request_namespace = text(record.root(ATTRIBUTES), "namespace").ok()?;
        let mut evaluations = 0;
        for NamedParam { namespace, name, matches } in params {
            if session.eval(matches)? {
                let namespace = namespace.as_deref().unwrap_or(request_namespace);
                // A missing param must perhaps be fetched, so the policy is left undecided.
                session.set_param_record(set.get(namespace, name)?.record());
                if let violates @ Verdict::Violates(_) = self.evaluation(session)? {
                    return (params.len() == 1).then_some(violates);
                }
                evaluations += 1;
            }
        }
        Some(Verdict::Allows(evaluations))
    }

    /// The verdict of one evaluation, with the session's param.
    #[inline(always)]
    fn evaluation(&self, session: &mut Session<'_>) -> Option<Verdict> {
        let mut violations = match session.eval(&self.first)? {
            true => 0,
            false if self.has_conditions => return None,
            false => 1,
        };
        for (index, validation) in (1..).zip(&self.others) {
            if !session.eval(validation)? {
                violations |= 1u64.checked_shl(index)?;
            }
        }
        Some(Violations::new(violations).map_or(Verdict::Allows(1), Verdict::Violates))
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
        plan.policy_prefilter.is_some_and(|prefilter| prefilter.policies[0].is_some())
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
