//! A policy's variables (upstream's `compositionContext`, `variableAccessor` and `lazy.MapValue`). A variable is
//! evaluated when it is first read, once for each [`super::budget::BudgetedEvaluation`]. The expression that reads it
//! first pays for it.

use std::cell::Cell;

use celgate_cel::context::{EvalContext, Halt, STEP_LIMIT};
use celgate_cel::value::{LazyMap, Value};
use celgate_k8s::gotext::quote;

use super::param_variables::Remembered;
use crate::compile::inputs::Activation;
use crate::compile::{self, COST_LIMIT_EXCEEDED, Program};
use crate::serial::Serial;

/// A cost in the type of upstream's budgets.
pub(super) fn signed(cost: u64) -> i64 {
    i64::try_from(cost).unwrap_or(i64::MAX)
}

/// The variables for expressions that share a budget.
pub(crate) struct Variables<'a> {
    program: &'a Program,
    values: &'a [Cell<Slot<'a>>],
    inputs: Cell<Option<&'a Activation<'a>>>,
    depth: Cell<u32>,
    /// The cost of the variables evaluated since [`Self::take_cost`] was last called. As upstream, each adds at
    /// most `i64::MAX`, and the sum wraps around.
    cost: Cell<i64>,
    /// The variables that the one being evaluated has read so far, as bits.
    reads: Cell<u64>,
    /// The same variables with the same inputs, as earlier expressions have left them.
    earlier: Option<&'a Variables<'a>>,
    remembered: Option<Remembered<'a>>,
}

#[derive(Clone, Copy)]
enum Slot<'a> {
    Unread,
    Reading,
    Read(Evaluated<'a>),
}

/// The value of a variable, with what evaluating it again would charge.
#[derive(Clone, Copy)]
pub(super) struct Evaluated<'a> {
    pub(super) value: Value<'a>,
    /// Without that of other variables.
    pub(super) cost: i64,
    /// Without those of other variables, too.
    pub(super) steps: u64,
    /// The variables that it has read, as bits.
    pub(super) reads: u64,
}

impl<'a> Variables<'a> {
    /// Variables that `earlier` or `remembered` has are charged again, but not evaluated again. They must not depend on the
    /// order of reading.
    pub(crate) fn new(
        program: &'a Program,
        arena: &'a bumpalo::Bump,
        earlier: Option<&'a Variables<'a>>,
        remembered: Option<Remembered<'a>>,
    ) -> Variables<'a> {
        let values = arena.alloc_slice_fill_with(program.variables.len(), |_| Cell::new(Slot::Unread));
        let has_bits = values.len() <= u64::BITS as usize;
        Variables {
            program,
            values,
            inputs: Cell::new(None),
            depth: Cell::new(0),
            cost: Cell::new(0),
            reads: Cell::new(0),
            earlier: earlier.filter(|_| has_bits),
            remembered: remembered.filter(|_| has_bits),
        }
    }

    /// Sets what the variables read. This is a separate step because the variables are themselves part of these inputs.
    pub(crate) fn bind(&self, inputs: &'a Activation<'a>) {
        self.inputs.set(Some(inputs));
    }

    /// The cost since the last call (upstream's `GetAndResetCost`).
    pub(crate) fn take_cost(&self) -> i64 {
        self.cost.replace(0)
    }

    /// Reads a variable for the first time.
    #[inline(never)]
    fn first_read(&self, ctx: &EvalContext<'a>, index: usize) -> Evaluated<'a> {
        let outer_reads = self.reads.replace(0);
        let evaluated = self.as_earlier(ctx, index).or_else(|| self.as_remembered(ctx, index)).unwrap_or_else(|| {
            let (mut cost, start) = (0, ctx.own_steps());
            let value = self.evaluate(ctx, index, &mut cost);
            let steps = ctx.own_steps().saturating_sub(start);
            let evaluated = Evaluated { value, cost, steps, reads: self.reads.get() };
            if let Some((remembered, variable)) = self.remembered(index)
                && !matches!(value, Value::Error(_) | Value::Halt)
                && ctx.is_reproducible()
            {
                remembered.set(variable, evaluated);
            }
            evaluated
        });
        self.reads.set(outer_reads);
        self.cost.set(self.cost.get().wrapping_add(evaluated.cost));
        evaluated
    }

    /// The variable as earlier expressions have evaluated it.
    fn as_earlier(&self, ctx: &EvalContext<'a>, index: usize) -> Option<Evaluated<'a>> {
        let Slot::Read(evaluated) = self.earlier?.values.get(index)?.get() else { return None };
        self.read_all(ctx, evaluated.reads);
        Some(evaluated)
    }

    /// The variable as an earlier request has evaluated it. It takes the same steps, so that their limit does not depend on the
    /// cache. `None` also if it would reach that limit.
    fn as_remembered(&self, ctx: &EvalContext<'a>, index: usize) -> Option<Evaluated<'a>> {
        let (remembered, variable) = self.remembered(index)?;
        let evaluated = remembered.get(variable, ctx.arena)?;
        self.read_all(ctx, evaluated.reads);
        if ctx.has_hit_own_limit() || ctx.steps() + evaluated.steps > STEP_LIMIT {
            return None;
        }
        ctx.step(evaluated.steps);
        // A trace has the cost of the most expensive expression.
        let outer = ctx.enter();
        ctx.charge(evaluated.cost.cast_unsigned());
        ctx.leave(outer);
        Some(evaluated)
    }

    fn read_all(&self, ctx: &EvalContext<'a>, mut bits: u64) {
        while bits != 0 {
            self.get(ctx, bits.trailing_zeros() as usize);
            bits &= bits - 1;
        }
    }

    fn remembered(&self, index: usize) -> Option<(&Remembered<'a>, Serial)> {
        Some((self.remembered.as_ref()?, self.program.variables.get(index)?.serial?))
    }

    fn evaluate(&self, ctx: &EvalContext<'a>, index: usize, charged: &mut i64) -> Value<'a> {
        let (Some(variable), Some(inputs)) = (self.program.variables.get(index), self.inputs.get()) else {
            return ctx.error("no such variable");
        };
        if !variable.reachable {
            return ctx.errorf(format_args!("no such key: {}", variable.name));
        }
        let expression = match &variable.program {
            Ok(expression) => expression,
            Err(error) => {
                return ctx
                    .errorf(format_args!("composited variable {} fails to compile: {error}", quote(&variable.name)));
            }
        };
        let failed = |message: &str| {
            ctx.errorf(format_args!("composited variable {} fails to evaluate: {message}", quote(&variable.name)))
        };
        let depth = self.depth.get();
        if depth >= compile::Variables::MAX_DEPTH {
            ctx.note_limit();
            return failed("variables read each other too deeply");
        }
        self.depth.set(depth.saturating_add(expression.depth()));
        let outer = ctx.enter();
        let value = ctx.interruptible(|| expression.eval(ctx, inputs));
        let cost = ctx.leave(outer);
        self.depth.set(depth);
        if ctx.halt() == Some(Halt::NeedsInput) {
            return Value::Halt;
        }
        *charged = signed(cost);
        match (ctx.clear_halt(), value) {
            (Some(Halt::Panic(message)), _) => failed(message),
            (Some(_), _) => failed(COST_LIMIT_EXCEEDED),
            (None, Value::Error(error)) => failed(error.message),
            (None, value) => value,
        }
    }
}

impl<'a> LazyMap<'a> for Variables<'a> {
    fn len(&self) -> usize {
        self.values.len()
    }

    fn type_name(&self) -> &'a str {
        "kubernetes.variables"
    }

    fn key(&self, index: usize) -> &'a str {
        self.program.variables.get(index).filter(|variable| variable.reachable).map_or("", |variable| &variable.name)
    }

    fn index_of(&self, key: &str) -> Option<usize> {
        self.program.variables.resolve(key)
    }

    fn get(&self, ctx: &EvalContext<'a>, index: usize) -> Value<'a> {
        let Some(slot) = self.values.get(index) else {
            return ctx.error("no such variable");
        };
        self.reads.set(self.reads.get() | 1u64.wrapping_shl(index as u32));
        match slot.get() {
            Slot::Read(evaluated) => evaluated.value,
            Slot::Reading => {
                ctx.note_limit();
                let name = quote(self.key(index));
                ctx.errorf(format_args!("composited variable {name} fails to evaluate: it reads itself"))
            }
            Slot::Unread => {
                slot.set(Slot::Reading);
                let evaluated = ctx.lazily(|| self.first_read(ctx, index));
                slot.set(if matches!(evaluated.value, Value::Halt) { Slot::Unread } else { Slot::Read(evaluated) });
                evaluated.value
            }
        }
    }
}
