//! The predicates that decide whether a policy allows a request, and how they are built.

use std::collections::BTreeMap;
use std::ops::Range;

use celgate_cel::prefilter::{self, Builder, CompiledPredicate, ComputedVariables, CostFormula, PredicateId};

use super::condition_cache::CachedBinding;
use super::inputs::{ExpressionInputs, VARIABLES};
use crate::compile::{Expression, Program};
use crate::findings::Exclusion;
use crate::matching::constraints::PlannedConstraints;
use crate::metrics::PolicyNumber;
use crate::plan::policies::{PlannedBinding, PlannedPolicy};
use crate::plan::request_kind::RequestKind;
use crate::report::Subject;
use crate::request::NAMESPACE_LABELS;

/// The predicates that decide one policy. While the prefilter is built, `P` is the index of a predicate.
#[derive(Debug)]
pub(super) struct Predicates<P = CompiledPredicate> {
    /// Whether the policy matches. If it is evaluated without params, one of its bindings must match, too.
    pub(super) matches: P,
    /// `None` if the policy has neither match conditions nor params.
    pub(super) evaluations: Option<Box<Evaluations<P>>>,
    /// The first validation. It is unknown if an evaluation whose match conditions hold is left to the evaluator.
    pub(super) first: P,
    /// The other validations.
    pub(super) others: Box<[P]>,
    pub(super) counter: PolicyNumber,
    /// The [`version_bit`] of the version in which the policy reads the objects.
    pub(super) version: u8,
}

/// Which evaluations a policy that matches has: one for each param whose match conditions hold.
#[derive(Debug)]
pub(super) struct Evaluations<P = CompiledPredicate> {
    pub(super) conditions: Option<Conditions<P>>,
    /// The params of the bindings; `None` if the policy is evaluated without params.
    pub(super) params: Option<NamedParams<P>>,
}

/// The index of a predicate that the prefilter does not support.
const UNSUPPORTED: usize = usize::MAX;

/// The match conditions of a policy.
#[derive(Debug)]
pub(super) struct Conditions<P = CompiledPredicate> {
    /// Whether all are true. It is unknown if the prefilter does not support them.
    pub(super) hold: P,
    /// The place of the first binding in the cache of outcomes. The others follow.
    first_cached: Option<CachedBinding>,
    /// Without its binding.
    pub(super) exclusion: Exclusion,
    pub(super) without_param: Evaluation,
}

/// The bindings that share an evaluation.
#[derive(Debug, Clone, Copy)]
pub(super) struct Evaluation {
    /// The position of the first one among those of the policy.
    pub(super) position: u32,
    /// Its index in the engine, if there is no other.
    pub(super) only_binding: Option<u32>,
}

/// The params that the bindings name, in the order of the bindings and without duplicates.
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
    pub(super) evaluation: Evaluation,
}

/// The bit of a version of the plan. Late versions share theirs, which only leaves more policies undecided.
pub(crate) fn version_bit(version: u32) -> u8 {
    1 << version.min(u8::BITS - 1)
}

impl Conditions {
    /// The place in the cache for the binding at a position.
    pub(super) fn cached(&self, position: u32) -> Option<CachedBinding> {
        self.first_cached.map(|first| CachedBinding { index: first.index + position, ..first })
    }
}

impl Predicates<usize> {
    /// Adds the predicates of a policy; `None` if a prefilter cannot decide the policy. `cached` counts the places in the cache
    /// of outcomes.
    pub(super) fn new(
        builder: &mut Builder,
        kind: &RequestKind,
        planned: &PlannedPolicy,
        limit: u64,
        cached: &mut u32,
    ) -> Option<Predicates<usize>> {
        let (program, constraints) = (planned.policy.program(), planned.constraints.as_ref()?);
        if planned.error.is_some() || program.may_have_cycles {
            return None;
        }
        let version = kind.matches.get(constraints.only_match()? as usize)?.version;
        let mutates = !program.mutations.is_empty();
        let mut matches = constraints.condition(builder)?;
        let mut params = None;
        if planned.bindings_are_interchangeable {
            let any = any_matches(builder, planned)?;
            matches = builder.and(matches, any);
        } else if !mutates {
            params = Some(NamedParams { set: planned.params?, params: named_params(builder, planned)? });
        }
        let validations = validations(builder, kind, planned, params.is_some(), limit);
        let has_conditions = !program.conditions.is_empty() && (!mutates || planned.bindings_are_interchangeable);
        if validations.is_none() && !has_conditions && !mutates {
            return None;
        }
        let conditions = has_conditions.then(|| {
            let subject = Subject { hook: planned.index, binding: None };
            let only_binding = if let [binding] = &*planned.bindings { Some(binding.index) } else { None };
            Conditions {
                hold: conditions(builder, kind, (program, constraints), params.is_some(), limit).unwrap_or(UNSUPPORTED),
                first_cached: reserve(cached, planned, params.as_ref()).map(|index| CachedBinding { index, version }),
                exclusion: Exclusion {
                    subject,
                    counter: planned.policy.counter().number(),
                    version: mutates.then_some(version),
                },
                without_param: Evaluation { position: 0, only_binding },
            }
        });
        let mut validations = validations.into_iter().flatten();
        Some(Predicates {
            matches: builder.add_predicate(matches)?,
            evaluations: (has_conditions || params.is_some()).then(|| Box::new(Evaluations { conditions, params })),
            first: validations.next().unwrap_or(UNSUPPORTED),
            others: validations.collect(),
            counter: planned.policy.counter().number(),
            version: version_bit(version),
        })
    }

    /// Replaces indices by the compiled predicates; `None` if one that selects did not fit into the prefilter.
    pub(super) fn resolve(self, predicate: impl Fn(usize) -> Option<CompiledPredicate>) -> Option<Predicates> {
        let evaluations = match self.evaluations {
            Some(evaluations) => Some(Box::new(evaluations.resolve(&predicate)?)),
            None => None,
        };
        let others: Option<Box<[_]>> = self.others.into_iter().map(&predicate).collect();
        Some(Predicates {
            matches: predicate(self.matches)?,
            evaluations,
            first: predicate(self.first).filter(|_| others.is_some()).unwrap_or(CompiledPredicate::UNKNOWN),
            others: others.unwrap_or_default(),
            counter: self.counter,
            version: self.version,
        })
    }
}

impl Evaluations<usize> {
    fn resolve(self, predicate: impl Fn(usize) -> Option<CompiledPredicate>) -> Option<Evaluations> {
        let named = |NamedParam { namespace, name, matches, evaluation }| {
            Some(NamedParam { namespace, name, matches: predicate(matches)?, evaluation })
        };
        let params = match self.params {
            Some(NamedParams { set, params }) => {
                Some(NamedParams { set, params: params.into_iter().map(named).collect::<Option<_>>()? })
            }
            None => None,
        };
        let conditions = self.conditions.map(|Conditions { hold, first_cached, exclusion, without_param }| {
            let hold = predicate(hold).unwrap_or(CompiledPredicate::UNKNOWN);
            Conditions { hold, first_cached, exclusion, without_param }
        });
        Some(Evaluations { conditions, params })
    }
}

/// Takes places in the cache of outcomes for a policy's bindings, and returns the first. A place serves one param at a time, so
/// params of the request's namespace get none.
fn reserve(cached: &mut u32, planned: &PlannedPolicy, params: Option<&NamedParams<usize>>) -> Option<u32> {
    let places = match params {
        None => 1,
        Some(named) if named.params.iter().any(|param| param.namespace.is_none()) => return None,
        Some(_) => planned.bindings.len() as u32,
    };
    Some(std::mem::replace(cached, *cached + places))
}

/// Whether one of the bindings matches. If the labels of the namespace are known, none of them can fail to match with
/// an error.
fn any_matches(builder: &mut Builder, planned: &PlannedPolicy) -> Option<PredicateId> {
    let mut any = builder.constant(false);
    for binding in &planned.bindings {
        let matches = binding_matches(builder, binding)?;
        any = builder.or(any, matches);
    }
    if planned.bindings_read_namespace {
        // Evaluation asks the caller for missing labels, even if an earlier binding matches.
        let has_labels = builder.has_root(NAMESPACE_LABELS);
        any = builder.and(has_labels, any);
    }
    Some(any)
}

fn binding_matches(builder: &mut Builder, binding: &PlannedBinding) -> Option<PredicateId> {
    match &binding.constraints {
        Some(constraints) => constraints.condition(builder),
        None => Some(builder.constant(true)),
    }
}

/// The params that the bindings name; `None` if a binding selects its params in another way.
fn named_params(builder: &mut Builder, planned: &PlannedPolicy) -> Option<Box<[NamedParam<usize>]>> {
    let mut by_name: BTreeMap<(&str, &str), (PredicateId, Evaluation)> = BTreeMap::new();
    for (position, binding) in (0..).zip(&planned.bindings) {
        let reference = binding.binding.param_ref()?;
        let has_wrong_scope = !planned.namespaced_params && !reference.namespace.is_empty();
        if reference.name.is_empty() || reference.selector.is_some() || has_wrong_scope {
            return None;
        }
        let matches = binding_matches(builder, binding)?;
        by_name
            .entry((&reference.namespace, &reference.name))
            .and_modify(|(any, evaluation)| {
                *any = builder.or(*any, matches);
                evaluation.only_binding = None;
            })
            .or_insert((matches, Evaluation { position, only_binding: Some(binding.index) }));
    }
    let mut named: Vec<_> = by_name.into_iter().collect();
    named.sort_unstable_by_key(|(_, (_, evaluation))| evaluation.position);
    let params = named.into_iter().map(|((namespace, name), (matches, evaluation))| {
        let matches = builder.add_predicate(matches)?;
        let namespace = (!planned.namespaced_params || !namespace.is_empty()).then(|| namespace.into());
        Some(NamedParam { namespace, name: name.into(), matches, evaluation })
    });
    params.collect()
}

/// Adds a predicate for each validation. If all are true, an evaluation whose match conditions hold would
/// report nothing. `None` if the policy can report something even then, or if the prefilter does not support it.
fn validations(
    builder: &mut Builder,
    kind: &RequestKind,
    planned: &PlannedPolicy,
    has_param: bool,
    limit: u64,
) -> Option<Range<usize>> {
    let program = planned.policy.program();
    let matched = kind.matches.get(planned.constraints.as_ref()?.only_match()? as usize)?;
    if !program.annotations.is_empty() || !program.mutations.is_empty() || program.validations.is_empty() {
        return None;
    }
    let inputs = ExpressionInputs { program, kind, matched, has_param, conditions: false };
    let expressions = program.validations.iter().map(|validation| validation.expression.planned());
    let expressions = expressions.collect::<Option<Vec<_>>>()?;
    // Upstream evaluates messageExpressions even if all validations are true. Then only their cost matters.
    let messages =
        program.validations.iter().filter_map(|validation| validation.message_expression.as_deref()?.planned());
    let variables: Vec<_> = program.variables.programs().collect();
    // Validations and messageExpressions each evaluate the variables anew.
    let variables = ComputedVariables { slot: VARIABLES, programs: &variables, times: 2 };
    let cost = CostFormula::new(variables, expressions.iter().copied().chain(messages), &inputs)?;
    // The limit is not above any of the budgets that several expressions share.
    builder.add_each_within(&expressions, &inputs, cost, limit)
}

/// Adds a predicate that is true if all match conditions of a policy or webhook are. False means that one is false and none
/// before it failed.
pub(super) fn conditions(
    builder: &mut Builder,
    kind: &RequestKind,
    (program, constraints): (&Program, &PlannedConstraints),
    has_param: bool,
    limit: u64,
) -> Option<usize> {
    let matched = kind.matches.get(constraints.only_match()? as usize)?;
    let inputs = ExpressionInputs { program, kind, matched, has_param, conditions: true };
    let conditions = program.conditions.iter().map(Expression::planned).collect::<Option<Vec<_>>>()?;
    let variables: Vec<_> = program.variables.programs().collect();
    let variables = ComputedVariables { slot: VARIABLES, programs: &variables, times: 1 };
    let cost = CostFormula::new(variables, conditions.iter().copied(), &inputs)?;
    let inputs: &dyn prefilter::Inputs<'_> = &inputs;
    builder.add_expressions_within(conditions.into_iter().map(|condition| (condition, inputs)), cost, limit)
}
