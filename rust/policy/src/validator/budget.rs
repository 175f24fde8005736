//! Evaluation of expressions that share variables and a cost budget.

use celgate_cel::context::{EvalContext, Halt};
use celgate_cel::release::Release;
use celgate_cel::value::Value;

use super::variables::{Variables, signed};
use crate::compile::inputs::Activation;
use crate::compile::{COST_LIMIT_EXCEEDED, Expression};
use crate::request::Unanswered;

/// The result of an expression.
#[derive(Clone, Copy)]
pub(crate) enum Evaluated<'a> {
    /// A value that is not an error.
    Value(Value<'a>),
    /// The text of an error, as upstream reports it.
    Error(&'a str),
}

impl<'a> Evaluated<'a> {
    /// The result as that of a messageExpression; empty if it has no text. Upstream only logs errors.
    pub(crate) fn message(self) -> &'a str {
        match self {
            Evaluated::Value(value) => value.go_string().unwrap_or_default(),
            Evaluated::Error(_) => "",
        }
    }
}

/// Why the remaining expressions are not evaluated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Stop {
    /// The cost budget is used up.
    Budget,
    /// An answer of the caller is missing.
    Unanswered,
}

impl From<Unanswered> for Stop {
    fn from(_: Unanswered) -> Stop {
        Stop::Unanswered
    }
}

/// Upstream's text of [`Stop::Budget`].
pub(crate) const OUT_OF_BUDGET: &str =
    "validation failed due to running out of cost budget, no further validation rules will be run";

/// Expressions that share variables and a cost budget: one call of upstream's `ForInput`.
pub(crate) struct BudgetedEvaluation<'p, 'a> {
    ctx: &'p EvalContext<'a>,
    inputs: &'p Activation<'a>,
    /// `None` if no expression of the policy reads variables.
    variables: Option<&'a Variables<'a>>,
    remaining: i64,
    spent: u64,
}

impl<'p, 'a> BudgetedEvaluation<'p, 'a> {
    /// Begins with this budget. `variables` must be those in `inputs`.
    pub(crate) fn new(
        ctx: &'p EvalContext<'a>,
        inputs: &'p Activation<'a>,
        variables: Option<&'a Variables<'a>>,
        budget: u64,
    ) -> BudgetedEvaluation<'p, 'a> {
        BudgetedEvaluation { ctx, inputs, variables, remaining: signed(budget), spent: 0 }
    }

    pub(crate) fn variables(&self) -> Option<&'a Variables<'a>> {
        self.variables
    }

    /// The rest of the budget.
    pub(crate) fn remaining(&self) -> u64 {
        u64::try_from(self.remaining).unwrap_or(0)
    }

    /// The cost of all expressions so far.
    pub(crate) fn spent(&self) -> u64 {
        self.spent
    }

    /// The release of cel-go that the last expression has followed.
    pub(crate) fn release(&self) -> Release {
        self.ctx.release()
    }

    pub(crate) fn arena(&self) -> &'a bumpalo::Bump {
        self.ctx.arena
    }

    /// Evaluates an expression (upstream's `evaluationActivation.Evaluate`).
    pub(crate) fn evaluate(&mut self, expression: &'a Expression) -> Result<Evaluated<'a>, Stop> {
        let ctx = self.ctx;
        let program = match &expression.program {
            Ok(program) => program,
            Err(error) => return Ok(self.error(format_args!("compilation error: {error}"))),
        };
        ctx.leave(0);
        let value = ctx.interruptible(|| program.eval(ctx, self.inputs));
        let cost = ctx.leave(0);
        let halt = ctx.clear_halt();
        if halt == Some(Halt::NeedsInput) {
            return Err(Stop::Unanswered);
        }
        // Upstream charges variables first, then the expression.
        if let Some(variables) = self.variables {
            self.charge(variables.take_cost())?;
        }
        self.charge(signed(cost))?;
        let message = match (halt, value) {
            (Some(Halt::Panic(message)), _) => message,
            (Some(_), _) => COST_LIMIT_EXCEEDED,
            (None, Value::Error(error)) => error.message,
            // Bools are rebuilt, not copied. The value was just written in parts, and reading it as a whole would stall
            // the processor.
            (None, Value::Bool(true)) => return Ok(Evaluated::Value(Value::Bool(true))),
            (None, Value::Bool(false)) => return Ok(Evaluated::Value(Value::Bool(false))),
            (None, value) => return Ok(Evaluated::Value(value)),
        };
        Ok(self.error(format_args!("expression '{}' resulted in error: {message}", expression.text)))
    }

    /// Takes a cost from the budget, in upstream's arithmetic: a sum that has wrapped around is negative.
    #[inline]
    fn charge(&mut self, cost: i64) -> Result<(), Stop> {
        self.spent = self.spent.saturating_add(cost.cast_unsigned());
        if cost > self.remaining {
            return Err(Stop::Budget);
        }
        self.remaining = self.remaining.wrapping_sub(cost);
        Ok(())
    }

    fn error(&self, text: std::fmt::Arguments<'_>) -> Evaluated<'a> {
        Evaluated::Error(bumpalo::format!(in self.ctx.arena, "{}", text).into_bump_str())
    }
}
