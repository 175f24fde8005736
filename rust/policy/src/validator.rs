//! Evaluates one policy with one param (upstream's `validator.Validate`), or the match conditions of a webhook.

pub(crate) mod activation;
mod audit_annotations;
mod budget;
pub(crate) mod match_conditions;
mod mutations;
pub(crate) mod results;
mod variables;

use bumpalo::Bump;
use bumpalo::collections::Vec;
use celgate_cel::context::EvalContext;
use celgate_cel::path_cache::PathCache;
use celgate_cel::regex::Patterns;
use celgate_cel::time::zone::Zones;
use celgate_cel::value::Value;
use celgate_k8s::authz::{RequestResource, authorizer_value, request_resource_value};

use crate::compile::inputs::{Activation, Input};
use crate::compile::reads::Reads;
use crate::compile::{Expression, Program, Validation};
use crate::limits::CostLimits;
use crate::matching::rules::Key;
use crate::params::Param;
use crate::plan::Plan;
use crate::plan::prefilter::Violations;
use crate::report::{Action, Conditions, Evaluation, Patch};
use crate::request::{RequestView, Unanswered};
use activation::{ExpressionKind, MatchedRequest};
use budget::{BudgetedEvaluation, Evaluated, OUT_OF_BUDGET, Stop};
use results::Unfinished;
use variables::Variables;

/// The longest message, in bytes, that a messageExpression may return (apiserver `pkg/apis/cel/config.go`,
/// `MaxEvaluatedMessageExpressionSizeBytes`).
const MAX_MESSAGE: usize = 5 * 1024;

/// The reason of a denial whose validation names none.
const DEFAULT_REASON: &str = "Invalid";

/// Caches that evaluations share. They change no result.
#[derive(Debug, Default)]
pub(crate) struct Caches {
    /// Compiled regular expressions whose pattern is computed. Patterns often come from params, and so are the same for
    /// many requests.
    pub(crate) patterns: Patterns,
    /// Results of field paths in the record of the current request.
    pub(crate) paths: PathCache,
}

/// A program to evaluate, and for what.
#[derive(Clone, Copy)]
pub(crate) struct Invocation<'a> {
    pub(crate) program: &'a Program,
    /// The decision if an expression fails.
    pub(crate) on_error: Action,
    pub(crate) matched: &'a MatchedRequest<'a>,
    pub(crate) param: Option<&'a Param>,
    /// Whether mutations read plain objects ([`ExpressionKind::PlainMutations`]).
    pub(crate) reads_plain: bool,
    /// The index of the first mutation to evaluate. Match conditions are evaluated only with mutation 0.
    pub(crate) first_mutation: usize,
    pub(crate) extent: Extent,
    /// Whether mutations are reported as omitted instead of evaluated.
    pub(crate) omits_mutations: bool,
    /// Whether the match conditions hold, if that is known without evaluating them.
    pub(crate) conditions_hold: Option<bool>,
}

/// How many mutations are evaluated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Extent {
    One,
    /// Up to and including the first whose patch may change the object.
    UntilChange,
    All,
}

impl Invocation<'_> {
    fn limits(&self) -> CostLimits {
        self.matched.plan.limits
    }

    /// The indices of the mutations that it covers at most.
    fn mutation_numbers(&self) -> impl Iterator<Item = usize> {
        let count = if self.extent == Extent::One { 1 } else { usize::MAX };
        (self.first_mutation..self.program.mutations.len()).take(count)
    }

    /// The inputs to prepare.
    fn reads(&self) -> Reads {
        if self.matched.plan.shortcuts { self.program.reads } else { Reads::ALL }
    }
}

/// The results of the messageExpressions.
enum Messages<'a> {
    /// The policy has no messageExpressions.
    None,
    /// One message for each validation; empty if there is no usable one.
    Some(Vec<'a, &'a str>),
    /// They used up the rest of the budget of the validations.
    OutOfBudget,
}

impl<'a> Messages<'a> {
    fn get(&self, index: usize) -> &'a str {
        match self {
            Messages::Some(messages) => messages.get(index).copied().unwrap_or_default(),
            Messages::None | Messages::OutOfBudget => "",
        }
    }
}

/// Evaluates the expressions of one invocation.
struct Evaluator<'p, 'a> {
    ctx: &'p EvalContext<'a>,
    invocation: &'p Invocation<'a>,
    policy_inputs: PolicyInputs<'a>,
}

/// The inputs that policies do not share; `None` if this policy does not read them.
struct PolicyInputs<'a> {
    params: Option<Value<'a>>,
    /// `authorizer` and `authorizer.requestResource`.
    authorizer: Option<(Value<'a>, Value<'a>)>,
}

/// The context in which all policies or webhooks of a request are evaluated, one after the other.
pub(crate) fn context<'a>(
    arena: &'a Bump,
    kept: &'a Caches,
    plan: &Plan,
    request: &'a RequestView<'a>,
) -> EvalContext<'a> {
    let zones: Option<&'a dyn Zones<'a>> = if plan.asks_for_time_zones { Some(&request.host) } else { None };
    let ctx = EvalContext::new(arena, &request.host, plan.limits.expression)
        .with_memory_limit(plan.memory_limit)
        .in_zones_of(zones)
        .keeping(&kept.patterns)
        .ended(request.host.answers.ended());
    if plan.shortcuts { ctx.caching_paths(&kept.paths, request.record) } else { ctx.without_shortcuts() }
}

/// Evaluates a policy and adds its decisions to `results`. Returns the cost.
pub(crate) fn evaluate_policy<'a>(
    ctx: &EvalContext<'a>,
    invocation: &Invocation<'a>,
    results: &mut Unfinished<'_>,
) -> Result<u64, Unanswered> {
    Evaluator::new(ctx, invocation).policy(results)
}

/// As [`evaluate_policy`], for a policy whose results the prefilter knows. It has also proved that no budget runs out, so
/// only the messages of the violations are evaluated.
pub(crate) fn report_violations<'a>(
    ctx: &EvalContext<'a>,
    invocation: &Invocation<'a>,
    violations: Violations,
    results: &mut Unfinished<'_>,
) -> Result<u64, Unanswered> {
    let evaluator = Evaluator::new(ctx, invocation);
    let mut messages = None;
    let validations = invocation.program.validations.iter().take(u64::BITS as usize).enumerate();
    for (index, validation) in validations.filter(|(index, _)| violations.get() >> index & 1 == 1) {
        let mut message = "";
        if let Some(expression) = validation.message_expression.as_deref() {
            let begin = || evaluator.begin(ExpressionKind::MessageExpressions, invocation.limits().budget);
            let messages = messages.get_or_insert_with(begin);
            match messages.evaluate(expression) {
                Err(Stop::Unanswered) => return Err(Unanswered),
                Ok(evaluated) => message = evaluated.message(),
                Err(Stop::Budget) => {}
            }
        }
        evaluator.deny(results, index, validation, message);
    }
    Ok(messages.map_or(0, |messages| messages.spent()))
}

/// Replaces the results of an evaluation that could not finish by an error under the policy's failurePolicy.
pub(crate) fn report_failure(invocation: &Invocation<'_>, error: &str, results: &mut Unfinished<'_>) {
    results.restart();
    if invocation.program.mutations.is_empty() {
        results.decision(0, invocation.on_error, Evaluation::Error, "", error);
    } else if !invocation.omits_mutations {
        for number in invocation.mutation_numbers() {
            results.mutation(number as u32, invocation.reads_plain, &Patch::Failed(error));
        }
    } else if invocation.on_error == Action::Deny {
        results.conditions(Conditions::Failed, 0);
        results.decision(0, Action::Deny, Evaluation::Error, "", error);
    }
}

/// Evaluates only the match conditions. Returns their outcome and their cost.
pub(crate) fn evaluate_conditions<'a>(
    ctx: &EvalContext<'a>,
    invocation: &Invocation<'a>,
) -> Result<(match_conditions::Outcome<'a>, u64), Unanswered> {
    Evaluator::new(ctx, invocation).conditions()
}

impl<'a> PolicyInputs<'a> {
    fn new(ctx: &EvalContext<'a>, invocation: &Invocation<'a>) -> PolicyInputs<'a> {
        let params = invocation.param.map(|param| {
            let record: &'a celgate_cel::record::Record<'a> = ctx.arena.alloc(param.record());
            record.root(0).unwrap_or(Value::Null)
        });
        let authorizer = invocation.reads().intersects(Reads::AUTHORIZER).then(|| {
            let Key { resource, subresource, .. } = &invocation.matched.plan.kind.key;
            let request = invocation.matched.request;
            let resource = RequestResource {
                group: &resource.group,
                resource: &resource.resource,
                subresource,
                namespace: request.namespace(),
                name: request.name(),
            };
            (authorizer_value(ctx), request_resource_value(ctx, &resource))
        });
        PolicyInputs { params, authorizer }
    }
}

impl<'p, 'a> Evaluator<'p, 'a> {
    fn new(ctx: &'p EvalContext<'a>, invocation: &'p Invocation<'a>) -> Evaluator<'p, 'a> {
        ctx.renew();
        Evaluator { policy_inputs: PolicyInputs::new(ctx, invocation), invocation, ctx }
    }

    /// Begins the evaluation of all expressions of one kind.
    fn begin(&self, kind: ExpressionKind, budget: u64) -> BudgetedEvaluation<'_, 'a> {
        self.begin_with(kind, budget, None)
    }

    /// Begins the messageExpressions. They have the inputs of the validations, apart from the authorizer, so most variables need
    /// not be evaluated again.
    fn begin_messages(&self, validations: &BudgetedEvaluation<'_, 'a>) -> BudgetedEvaluation<'_, 'a> {
        let Invocation { program, matched, .. } = self.invocation;
        let have_same_values = !self.invocation.reads().intersects(Reads::AUTHORIZER)
            && !program.may_have_cycles
            && matched.request.host.answers.ended().is_none();
        let earlier = validations.variables().filter(|_| matched.plan.shortcuts && have_same_values);
        self.begin_with(ExpressionKind::MessageExpressions, validations.remaining(), earlier)
    }

    fn begin_with(
        &self,
        kind: ExpressionKind,
        budget: u64,
        earlier: Option<&'a Variables<'a>>,
    ) -> BudgetedEvaluation<'_, 'a> {
        let shared = self.invocation.matched.inputs(kind);
        let reads_variables = self.invocation.reads().intersects(Reads::VARIABLES);
        if let (PolicyInputs { params: None, authorizer: None }, false) = (&self.policy_inputs, reads_variables) {
            return BudgetedEvaluation::new(self.ctx, shared, None, budget);
        }
        let arena = self.ctx.arena;
        let variables: Option<&'a Variables<'a>> = if reads_variables {
            Some(arena.alloc(Variables::new(self.invocation.program, arena, earlier)))
        } else {
            None
        };
        let mut inputs = *shared;
        if self.policy_inputs.params.is_some() {
            inputs[Input::PARAMS] = self.policy_inputs.params;
        }
        if let Some((authorizer, request_resource)) = self.policy_inputs.authorizer
            && kind.has_authorizer()
        {
            inputs[Input::AUTHORIZER] = Some(authorizer);
            inputs[Input::REQUEST_RESOURCE] = Some(request_resource);
        }
        inputs[Input::VARIABLES] = variables.map(|variables| Value::Lazy(variables));
        let inputs: &'a Activation<'a> = arena.alloc(inputs);
        if let Some(variables) = variables {
            variables.bind(inputs);
        }
        BudgetedEvaluation::new(self.ctx, inputs, variables, budget)
    }

    fn conditions(&self) -> Result<(match_conditions::Outcome<'a>, u64), Unanswered> {
        let mut evaluation = self.begin(ExpressionKind::MatchConditions, self.invocation.limits().conditions);
        let outcome = match_conditions::evaluate(&mut evaluation, &self.invocation.program.conditions)?;
        Ok((outcome, evaluation.spent()))
    }

    /// Evaluates the match conditions and, if they hold, all other expressions. Returns the cost. Sums saturate, because
    /// the cost of an expression can wrap around below 0.
    fn policy(&self, results: &mut Unfinished<'_>) -> Result<u64, Unanswered> {
        let mut cost = 0;
        if self.invocation.conditions_hold == Some(false) {
            results.conditions(Conditions::Excluded, 0);
            return Ok(0);
        }
        let Invocation { program, first_mutation, conditions_hold, .. } = self.invocation;
        if !program.conditions.is_empty() && *first_mutation == 0 && conditions_hold.is_none() {
            let (outcome, spent) = self.conditions()?;
            cost = spent;
            results.conditions_cost = spent;
            match (outcome, self.invocation.on_error) {
                (match_conditions::Outcome::Match, _) => {}
                (match_conditions::Outcome::Excluded { index, errors }, _) => {
                    results.exclude(index, errors);
                    return Ok(cost);
                }
                (match_conditions::Outcome::Failed { errors, .. }, Action::Admit) => {
                    results.conditions(Conditions::Ignored, errors);
                    return Ok(cost);
                }
                (match_conditions::Outcome::Failed { errors, message }, Action::Deny) => {
                    results.conditions(Conditions::Failed, errors);
                    results.decision(0, Action::Deny, Evaluation::Error, "", message);
                    return Ok(cost);
                }
            }
        }
        let (validations, go_on) = self.validations(results)?;
        cost = cost.saturating_add(validations);
        if go_on {
            cost = cost.saturating_add(self.annotations(results)?);
        }
        Ok(cost.saturating_add(self.mutations(results)?))
    }

    /// Evaluates validations and messageExpressions. Returns their cost, and whether auditAnnotations are evaluated
    /// next.
    fn validations(&self, results: &mut Unfinished<'_>) -> Result<(u64, bool), Unanswered> {
        let validations = &self.invocation.program.validations;
        if validations.is_empty() {
            return Ok((0, true));
        }
        let mut evaluation = self.begin(ExpressionKind::Validations, self.invocation.limits().budget);
        let mut values = Vec::with_capacity_in(validations.len(), self.ctx.arena);
        for validation in validations {
            match evaluation.evaluate(&validation.expression) {
                Ok(value) => values.push(value),
                Err(Stop::Unanswered) => return Err(Unanswered),
                Err(Stop::Budget) => {
                    self.out_of_budget(results);
                    return Ok((evaluation.spent(), false));
                }
            }
        }
        let mut cost = evaluation.spent();
        let mut messages = Messages::None;
        if self.invocation.program.has_messages {
            let mut evaluation = self.begin_messages(&evaluation);
            messages = self.messages(&mut evaluation)?;
            cost = cost.saturating_add(evaluation.spent());
        }
        for (index, (validation, value)) in validations.iter().zip(values).enumerate() {
            self.decide(results, index, validation, value, &messages);
        }
        Ok((cost, true))
    }

    /// Evaluates all messageExpressions. Those of validations that hold cost as much as the others.
    fn messages(&self, evaluation: &mut BudgetedEvaluation<'_, 'a>) -> Result<Messages<'a>, Unanswered> {
        let mut messages = Vec::with_capacity_in(self.invocation.program.validations.len(), self.ctx.arena);
        for validation in &self.invocation.program.validations {
            let expression: Option<&'a Expression> = validation.message_expression.as_deref();
            messages.push(match expression.map(|expression| evaluation.evaluate(expression)) {
                Some(Err(Stop::Unanswered)) => return Err(Unanswered),
                Some(Err(Stop::Budget)) => return Ok(Messages::OutOfBudget),
                Some(Ok(evaluated)) => evaluated.message(),
                None => "",
            });
        }
        Ok(Messages::Some(messages))
    }

    fn decide(
        &self,
        results: &mut Unfinished<'_>,
        index: usize,
        validation: &Validation,
        value: Evaluated<'a>,
        messages: &Messages<'a>,
    ) {
        let (number, arena) = (index as u32, self.ctx.arena);
        match value {
            Evaluated::Error(error) => results.decision(number, self.invocation.on_error, Evaluation::Error, "", error),
            Evaluated::Value(_) if matches!(messages, Messages::OutOfBudget) => {
                let message = bumpalo::format!(in arena, "failed messageExpression: {}", OUT_OF_BUDGET);
                results.decision(number, self.invocation.on_error, Evaluation::Error, "", &message);
            }
            Evaluated::Value(Value::Bool(true)) => {}
            Evaluated::Value(_) => self.deny(results, index, validation, messages.get(index)),
        }
    }

    /// Reports a validation that does not hold. `message` is the result of its messageExpression, or empty.
    fn deny(&self, results: &mut Unfinished<'_>, index: usize, validation: &Validation, message: &str) {
        let reason = validation.reason.as_deref().unwrap_or(DEFAULT_REASON);
        let message = match (usable(message), validation.message.trim()) {
            ("", "") => {
                let expression = validation.expression.text.trim();
                bumpalo::format!(in self.ctx.arena, "failed expression: {}", expression).into_bump_str()
            }
            ("", message) | (message, _) => message,
        };
        results.decision(index as u32, Action::Deny, Evaluation::Deny, reason, message);
    }

    /// Evaluates auditAnnotations. They have a budget of their own. Returns their cost.
    fn annotations(&self, results: &mut Unfinished<'_>) -> Result<u64, Unanswered> {
        if self.invocation.program.annotations.is_empty() {
            return Ok(0);
        }
        let mut evaluation = self.begin(ExpressionKind::AuditAnnotations, self.invocation.limits().budget);
        match audit_annotations::evaluate(
            &mut evaluation,
            &self.invocation.program.annotations,
            self.invocation.on_error,
            results,
        ) {
            Ok(()) => {}
            Err(Stop::Unanswered) => return Err(Unanswered),
            Err(Stop::Budget) => self.out_of_budget(results),
        }
        Ok(evaluation.spent())
    }

    /// Replaces all results with one error.
    fn out_of_budget(&self, results: &mut Unfinished<'_>) {
        results.retract();
        results.decision(0, self.invocation.on_error, Evaluation::Error, "", OUT_OF_BUDGET);
    }
}

/// The result of a messageExpression, or an empty text if it cannot be used as a message.
fn usable(message: &str) -> &str {
    match message.trim() {
        long if long.len() > MAX_MESSAGE => "",
        lines if lines.contains('\n') => "",
        message => message,
    }
}
