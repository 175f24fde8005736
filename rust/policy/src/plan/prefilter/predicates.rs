//! Builds the predicates that decide whether a policy allows a request.

use std::collections::BTreeMap;

use celgate_cel::plan;
use celgate_cel::prefilter::{self, Builder, ComputedVariables, CostFormula, PredicateId};

use super::inputs::{ExpressionInputs, VARIABLES};
use super::policies::{NamedParam, NamedParams, Predicates, version_bit};
use crate::compile::{Expression, Program};
use crate::matching::constraints::PlannedConstraints;
use crate::plan::policies::{PlannedBinding, PlannedPolicy};
use crate::plan::request_kind::RequestKind;
use crate::request::NAMESPACE_LABELS;

/// How often a variable can be evaluated: once each for matchConditions, validations and messageExpressions.
const VARIABLE_EVALUATIONS: u64 = 3;

impl Predicates<usize> {
    /// Adds the predicates of a policy; `None` if a prefilter cannot decide the policy.
    pub(super) fn new(
        builder: &mut Builder,
        kind: &RequestKind,
        planned: &PlannedPolicy,
        limit: u64,
    ) -> Option<Predicates<usize>> {
        if planned.error.is_some() {
            return None;
        }
        let mut matches = planned.constraints.as_ref()?.condition(builder)?;
        let params = if planned.bindings_are_interchangeable {
            let any = any_matches(builder, planned)?;
            matches = builder.and(matches, any);
            None
        } else {
            Some(Box::new(NamedParams { set: planned.params?, params: named_params(builder, planned)? }))
        };
        let mut validations = validations(builder, kind, planned, params.is_some(), limit)?.into_iter();
        Some(Predicates {
            matches: builder.add_predicate(matches)?,
            first: validations.next()?,
            others: validations.collect(),
            has_conditions: !planned.policy.program().conditions.is_empty(),
            params,
            mutates: !planned.policy.program().mutations.is_empty(),
            counter: planned.policy.counter().number(),
            version: version_bit(kind.matches.get(planned.constraints.as_ref()?.only_match()? as usize)?.version),
        })
    }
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
    let mut matches_by_name: BTreeMap<(&str, &str), PredicateId> = BTreeMap::new();
    for binding in &planned.bindings {
        let reference = binding.binding.param_ref()?;
        let has_wrong_scope = !planned.namespaced_params && !reference.namespace.is_empty();
        if reference.name.is_empty() || reference.selector.is_some() || has_wrong_scope {
            return None;
        }
        let matches = binding_matches(builder, binding)?;
        let any =
            matches_by_name.entry((&reference.namespace, &reference.name)).or_insert_with(|| builder.constant(false));
        *any = builder.or(*any, matches);
    }
    let params = matches_by_name.into_iter().map(|((namespace, name), matches)| {
        let matches = builder.add_predicate(matches)?;
        let namespace = (!planned.namespaced_params || !namespace.is_empty()).then(|| namespace.into());
        Some(NamedParam { namespace, name: name.into(), matches })
    });
    params.collect()
}

/// Adds a predicate for each validation; the first one includes the match conditions. If all are true, an evaluation of the
/// matching policy would report nothing. `None` if the policy can report something even then, or if the prefilter does
/// not support it.
fn validations<'p>(
    builder: &mut Builder,
    kind: &'p RequestKind,
    planned: &'p PlannedPolicy,
    has_param: bool,
    limit: u64,
) -> Option<Vec<usize>> {
    let program = planned.policy.program();
    let matched = kind.matches.get(planned.constraints.as_ref()?.only_match()? as usize)?;
    if !program.annotations.is_empty() || program.may_have_cycles {
        return None;
    }
    let conditions = ExpressionInputs { program, kind, matched, has_param, conditions: true };
    let validations = ExpressionInputs { conditions: false, ..conditions };
    if !program.mutations.is_empty() {
        let never = builder.constant(false);
        return Some(vec![builder.add_predicate(never)?]);
    }
    let mut expressions: Vec<(&plan::Program, &dyn prefilter::Inputs<'_>)> = Vec::new();
    for condition in &program.conditions {
        expressions.push((condition.planned()?, &conditions));
    }
    for validation in &program.validations {
        expressions.push((validation.expression.planned()?, &validations));
    }
    // Upstream evaluates messageExpressions even if all validations are true. Then only their cost matters.
    let messages =
        program.validations.iter().filter_map(|validation| validation.message_expression.as_deref()?.planned());
    let variables: Vec<_> = program.variables.programs().collect();
    let variables = ComputedVariables { slot: VARIABLES, programs: &variables, times: VARIABLE_EVALUATIONS };
    let all = expressions.iter().map(|(program, _)| *program).chain(messages);
    // Match conditions see nothing in the record that validations do not see.
    let cost = CostFormula::new(variables, all, &validations)?;
    let (first, others) = expressions.split_at(expressions.len().min(program.conditions.len() + 1));
    // The limit is not above any of the budgets that several expressions share.
    let add = |expressions: &[_]| builder.add_expressions_within(expressions.to_vec(), cost.clone(), limit);
    std::iter::once(first).chain(others.chunks(1)).map(add).collect()
}

/// Adds a predicate that is true if all match conditions of a policy or webhook are. False means that one is false and none
/// before it failed.
pub(super) fn conditions(
    builder: &mut Builder,
    kind: &RequestKind,
    program: &Program,
    constraints: &PlannedConstraints,
    limit: u64,
) -> Option<usize> {
    let matched = kind.matches.get(constraints.only_match()? as usize)?;
    let inputs = ExpressionInputs { program, kind, matched, has_param: false, conditions: true };
    let conditions = program.conditions.iter().map(Expression::planned).collect::<Option<Vec<_>>>()?;
    let variables: Vec<_> = program.variables.programs().collect();
    let variables = ComputedVariables { slot: VARIABLES, programs: &variables, times: VARIABLE_EVALUATIONS };
    let cost = CostFormula::new(variables, conditions.iter().copied(), &inputs)?;
    let inputs: &dyn prefilter::Inputs<'_> = &inputs;
    builder.add_expressions_within(conditions.into_iter().map(|condition| (condition, inputs)), cost, limit)
}
