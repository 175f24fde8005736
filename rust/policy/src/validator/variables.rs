//! A policy's variables (upstream's `compositionContext`, `variableAccessor` and `lazy.MapValue`). A variable is
//! evaluated when it is first read, once for each [`super::budget::BudgetedEvaluation`]. The expression that reads it
//! first pays for it.

use std::cell::Cell;

use celgate_cel::context::{EvalContext, Halt};
use celgate_cel::value::{LazyMap, Value};
use celgate_k8s::gotext::quote;

use crate::compile::inputs::Activation;
use crate::compile::{COST_LIMIT_EXCEEDED, Program};

/// The greatest total depth of expressions of variables that read each other. Upstream has no limit: a variable that
/// reads itself overflows its stack. Only a duplicate name or `dyn(variables)` makes that possible.
const MAX_DEPTH: u32 = 2_500;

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
}

#[derive(Clone, Copy)]
enum Slot<'a> {
    Unread,
    Reading,
    Read(Evaluated<'a>),
}

/// The value of a variable, with what evaluating it again would charge.
#[derive(Clone, Copy)]
struct Evaluated<'a> {
    value: Value<'a>,
    /// Without that of other variables.
    cost: i64,
    /// The variables that it has read, as bits.
    reads: u64,
}

impl<'a> Variables<'a> {
    /// Variables that `earlier` has are charged again, but not evaluated again. They must not depend on the
    /// order of reading.
    pub(crate) fn new(
        program: &'a Program,
        arena: &'a bumpalo::Bump,
        earlier: Option<&'a Variables<'a>>,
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
        let evaluated = self.as_earlier(ctx, index).unwrap_or_else(|| {
            let mut cost = 0;
            let value = self.evaluate(ctx, index, &mut cost);
            Evaluated { value, cost, reads: self.reads.get() }
        });
        self.reads.set(outer_reads);
        self.cost.set(self.cost.get().wrapping_add(evaluated.cost));
        evaluated
    }

    /// The variable as earlier expressions have evaluated it.
    fn as_earlier(&self, ctx: &EvalContext<'a>, index: usize) -> Option<Evaluated<'a>> {
        let Slot::Read(evaluated) = self.earlier?.values.get(index)?.get() else { return None };
        let mut unread = evaluated.reads;
        while unread != 0 {
            self.get(ctx, unread.trailing_zeros() as usize);
            unread &= unread - 1;
        }
        Some(evaluated)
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
        if depth >= MAX_DEPTH {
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
