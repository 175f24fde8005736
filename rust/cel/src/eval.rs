//! Evaluates programs and counts their cost (cel-go `interpreter/interpretable.go`).
//!
//! Errors are values, which operators pass on or absorb. No operator absorbs [`Value::Halt`]. Recursion follows the
//! nesting of the expression, which the parser limits.

mod aggregate;
mod attribute;
mod batches;
mod call;
mod concat;
mod fold;
mod logic;
mod rules;
#[cfg(test)]
mod tests;
mod unwrap;

use std::marker::PhantomData;

use crate::context::EvalContext;
use crate::cost::{SELECT_AND_IDENT, Tracker};
use crate::plan::{Constant, Node, Program, Tracking};
use crate::release::Release;
use crate::value::{ConstantList, Value};
use fold::Builder;
use rules::{Rules, V26, V29, V33};

impl Program {
    /// Evaluates the expression and adds its cost to that of the context. The result is [`Value::Halt`] if and only if
    /// [`EvalContext::halt`] says why.
    ///
    /// Variables are in the order of [`crate::plan::PlanOptions::variables`]. A variable that is `None` or left out is
    /// not bound: reading it is an error, as in cel-go ("no such attribute(s)").
    pub fn eval<'a>(&'a self, ctx: &EvalContext<'a>, variables: &[Option<Value<'a>>]) -> Value<'a> {
        let value = match self.constant() {
            Some(constant) => constant,
            None if ctx.is_crowded() => self.run_in_temporary(ctx, variables),
            None => self.run(self.root, ctx, variables),
        };
        if ctx.halt().is_some() { Value::Halt } else { value }
    }

    /// Evaluates a node that reads no variable of a comprehension.
    pub(crate) fn eval_node<'a>(
        &'a self,
        node: u32,
        ctx: &EvalContext<'a>,
        variables: &[Option<Value<'a>>],
    ) -> Value<'a> {
        let value = self.run(node, ctx, variables);
        if ctx.halt().is_some() { Value::Halt } else { value }
    }

    #[inline(always)]
    fn run<'a>(&'a self, root: u32, ctx: &EvalContext<'a>, variables: &[Option<Value<'a>>]) -> Value<'a> {
        ctx.release.set(self.release);
        if self.tracking == Tracking::AfterFailure && !ctx.takes_no_shortcuts {
            return self.run_until_failure(root, ctx, variables);
        }
        self.run_machine(root, ctx, variables, self.is_tracked() || ctx.takes_no_shortcuts)
    }

    /// Runs without the tracker, and again with it after [`Machine::stop_for_tracker`]. Both runs are the same up to that
    /// failure, so the first has read no lazy value that the second would not.
    #[inline(never)]
    fn run_until_failure<'a>(&'a self, root: u32, ctx: &EvalContext<'a>, variables: &[Option<Value<'a>>]) -> Value<'a> {
        let start = ctx.checkpoint();
        let value = self.run_machine(root, ctx, variables, false);
        if !ctx.needs_tracker.take() || ctx.halted() {
            return value;
        }
        ctx.rewind(start);
        self.run_machine(root, ctx, variables, true)
    }

    #[inline(always)]
    fn run_machine<'a>(
        &'a self,
        root: u32,
        ctx: &EvalContext<'a>,
        variables: &[Option<Value<'a>>],
        literally: bool,
    ) -> Value<'a> {
        match self.release {
            Release::V26 if literally => Machine::<V26<true>>::new(self, ctx, variables).node(root),
            Release::V26 => Machine::<V26<false>>::new(self, ctx, variables).node(root),
            Release::V29 if literally => Machine::<V29<true>>::new(self, ctx, variables).node(root),
            Release::V29 => Machine::<V29<false>>::new(self, ctx, variables).node(root),
            Release::V33 if literally => Machine::<V33<false>>::new(self, ctx, variables).node(root),
            Release::V33 => Machine::<V33<true>>::new(self, ctx, variables).node(root),
        }
    }

    /// The value of a program that is only a constant, which costs nothing. Many messages and variables of policies
    /// are.
    fn constant(&self) -> Option<Value<'_>> {
        match *self.nodes.get(self.root as usize)? {
            Node::Bool(b) => Some(Value::Bool(b)),
            Node::Text(text) => Some(Value::String(self.text(text))),
            Node::ConstantList(index) => self.cold().constants.get(index as usize)?.in_place(),
            Node::Constant(index) => match self.cold().constants.get(index as usize)? {
                Constant::List(_) | Constant::Map(_) => None,
                other => other.in_place(),
            },
            _ => None,
        }
    }
}

/// The state of one evaluation.
struct Machine<'a, 'e, R: Rules> {
    program: &'a Program,
    ctx: &'e EvalContext<'a>,
    variables: &'e [Option<Value<'a>>],
    /// The variables of comprehensions. [`Value::Halt`] marks an accumulator whose initial value has not been
    /// evaluated.
    locals: &'a mut [Value<'a>],
    /// The lists and maps that comprehensions build, by the index of the accumulator. Empty if the program builds none.
    builders: &'a mut [Builder<'a>],
    /// The constants that have been copied into the arena. The others are [`Value::Halt`]. Empty if no constant
    /// contains a map.
    constants: &'a mut [Value<'a>],
    /// The result that belongs to [`logic::Truth::Other`].
    non_bool: Value<'a>,
    /// Set if [`Rules::TRACKED`] is.
    tracker: Option<&'a mut Tracker<'a>>,
    rules: PhantomData<R>,
}

impl<'a, 'e, R: Rules> Machine<'a, 'e, R> {
    /// Allocates everything in the arena, so that nothing needs to be dropped.
    fn new(program: &'a Program, ctx: &'e EvalContext<'a>, variables: &'e [Option<Value<'a>>]) -> Self {
        let arena = ctx.arena;
        let slice =
            |len: u32| if len == 0 { &mut [][..] } else { arena.alloc_slice_fill_copy(len as usize, Value::Halt) };
        Machine {
            program,
            ctx,
            variables,
            locals: slice(program.locals),
            builders: match program.builders {
                0 => &mut [],
                len => arena.alloc_slice_fill_with(len as usize, |_| Builder::None),
            },
            constants: slice(program.laid_out),
            non_bool: Value::Null,
            tracker: if R::TRACKED { Some(arena.alloc(Tracker::new(arena, program.ids))) } else { None },
            rules: PhantomData,
        }
    }

    /// After an operand has failed, asks for a rerun if the tracker would keep the operands before it. If this returns true,
    /// the caller ends the run with [`Value::Halt`], although the context has not halted.
    fn stop_for_tracker(&self) -> bool {
        let is_needed = !R::TRACKED && self.program.tracking == Tracking::AfterFailure;
        self.ctx.needs_tracker.set(is_needed);
        is_needed
    }

    /// Pushes a value onto the tracker's stack.
    fn observe(&mut self, id: u32, value: Value<'a>) {
        if let Some(tracker) = &mut self.tracker {
            tracker.push(id, value);
        }
    }

    /// Removes the topmost value of an id from the tracker's stack, with everything above it.
    fn forget(&mut self, id: u32) -> Option<Value<'a>> {
        self.tracker.as_mut()?.drop(id)
    }

    fn forget_node(&mut self, node: u32) -> Option<Value<'a>> {
        let id = self.id(node);
        self.forget(id)
    }

    /// Charges a cost. Returns the value, or a halt if that exceeds the limit.
    #[inline]
    fn charged(&self, cost: u64, value: Value<'a>) -> Value<'a> {
        if self.ctx.charge(cost) { value } else { Value::Halt }
    }

    fn id(&self, node: u32) -> u32 {
        self.program.node_ids.get(node as usize).copied().unwrap_or(0)
    }

    fn drop_node(&mut self, node: u32) {
        let _ = self.forget_node(node);
    }

    /// As [`Self::node`], but evaluates frequent leaves inline.
    #[inline]
    fn operand(&mut self, index: u32) -> Value<'a> {
        if R::SHORTCUTS
            && let Some(&node) = self.program.nodes.get(index as usize)
        {
            match node {
                Node::Int(i) => return Value::Int(i.into()),
                Node::Local(place) => return self.local(place),
                Node::Text(text) => return Value::String(self.program.text(text)),
                _ => {}
            }
        }
        self.far_operand(index)
    }

    /// As [`Self::node`], with a short cut for attributes.
    #[inline(never)]
    fn far_operand(&mut self, index: u32) -> Value<'a> {
        let program = self.program;
        match program.nodes.get(index as usize).copied() {
            Some(Node::Attribute(attribute)) if R::SHORTCUTS => self.attribute(attribute),
            Some(Node::Invariant(node, place)) if R::SHORTCUTS => self.invariant(node, place),
            _ => self.node(index),
        }
    }

    /// Evaluates a node and pushes its value onto the tracker's stack.
    fn node(&mut self, index: u32) -> Value<'a> {
        let program = self.program;
        let Some(&node) = program.nodes.get(index as usize) else {
            return self.ctx.error("invalid program");
        };
        let value = match node {
            Node::Bool(_)
            | Node::Test(_)
            | Node::Or(..)
            | Node::And(..)
            | Node::Not(_)
            | Node::Equal(..)
            | Node::NotEqual(..)
            | Node::Compare(..)
            | Node::In(..)
            | Node::InSet(..)
            | Node::Search(..) => {
                let truth = self.truth(index);
                return self.value_of(truth);
            }
            Node::Int(i) => Value::Int(i.into()),
            Node::Text(text) => Value::String(program.text(text)),
            Node::Constant(constant) => self.constant(constant),
            Node::ConstantList(constant) => match self.program.cold().constants.get(constant as usize) {
                Some(Constant::List(elements)) => Value::Constants(ConstantList::new(elements)),
                _ => Value::Null,
            },
            Node::Local(place) => {
                if R::TRACKED {
                    self.forget_node(index);
                }
                self.local(place)
            }
            Node::Attribute(attribute) => self.attribute(attribute),
            Node::Call(call) => self.call(call),
            Node::OptionalOr(a, b) => self.optional_or(a, b, false),
            Node::OptionalOrValue(a, b) => self.optional_or(a, b, true),
            Node::List(aggregate) => self.list(aggregate),
            Node::Map(aggregate) => self.map(aggregate),
            Node::Message(aggregate, name) => self.message(aggregate, name),
            Node::Fold(fold) => self.fold(fold),
            Node::Invariant(node, _) if !R::SHORTCUTS => return self.node(node),
            Node::Invariant(node, place) => self.invariant(node, place),
        };
        if R::TRACKED {
            self.observe(self.id(index), value);
        }
        value
    }

    fn constant(&mut self, index: u32) -> Value<'a> {
        let Some(constant) = self.program.cold().constants.get(index as usize) else {
            return Value::Null;
        };
        if !matches!(constant, Constant::List(_) | Constant::Map(_)) {
            return constant.value(self.ctx.arena);
        }
        let Some(laid_out) = self.constants.get_mut(index as usize) else {
            return Value::Null;
        };
        if let Value::Halt = laid_out {
            *laid_out = constant.value(self.ctx.arena);
        }
        *laid_out
    }

    /// `a.or(b)` and `a.orValue(b)`. Only the latter unwraps `a`.
    fn optional_or(&mut self, a: u32, b: u32, unwrap: bool) -> Value<'a> {
        let left = self.node(a);
        match left {
            Value::Error(_) | Value::Halt => left,
            Value::Optional(Some(value)) if unwrap => *value,
            Value::Optional(Some(_)) => left,
            Value::Optional(None) => self.node(b),
            _ if R::PASSES_NON_OPTIONALS => left,
            _ => self.ctx.error("no such overload"),
        }
    }

    /// Reads a comprehension variable.
    #[inline]
    fn local(&self, place: u32) -> Value<'a> {
        self.charge_ident(self.base(self.locals.get(place as usize).copied().unwrap_or(Value::Null)))
    }

    /// The value that an attribute starts from.
    #[inline]
    fn base(&self, value: Value<'a>) -> Value<'a> {
        if R::UNWRAPS_OPTIONALS { unwrap::base(self.ctx, value) } else { value }
    }

    /// Charges the cost of reading a variable.
    #[inline]
    fn charge_ident(&self, value: Value<'a>) -> Value<'a> {
        self.charged(SELECT_AND_IDENT, value)
    }
}
