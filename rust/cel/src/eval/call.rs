//! Evaluates function calls (cel-go `evalUnary`, `evalBinary`, `evalVarArgs`).

use super::Machine;
use super::fold::Builder;
use super::rules::Rules;
use crate::cost::{Cost, LIST_CREATE};
use crate::function::Shape;
use crate::function::guard::Guard;
use crate::library::comprehensions::{MAP_INSERT, insert_into};
use crate::library::standard::operators::not_strictly_false;
use crate::ops::arithmetic;
use crate::plan::{Call, Operation};
use crate::value::{ListView, Traits, Value};

impl<'a, R: Rules> Machine<'a, '_, R> {
    pub(super) fn call(&mut self, index: u32) -> Value<'a> {
        let Some(call) = self.program.calls.get(index as usize) else {
            return Value::Null;
        };
        match (call.args.of(&self.program.operands), call.shape) {
            (&[a], Shape::Fixed) => {
                let args = [self.operand(a)];
                if let Value::Halt = args[0] {
                    return Value::Halt;
                }
                if Self::ends_call(call, args[0]) {
                    return args[0];
                }
                self.finish(call, &args)
            }
            (&[a, b], Shape::Fixed) => {
                if R::SHORTCUTS && matches!(call.operation, Operation::Add) {
                    return self.add(call, a, b);
                }
                let left = self.operand(a);
                if matches!(left, Value::Halt) || Self::ends_call(call, left) {
                    return left;
                }
                if let (Operation::Append(place, Some(element)), Value::Accumulator, true) =
                    (&call.operation, left, R::SHORTCUTS)
                {
                    return self.push(*place, *element);
                }
                let args = [left, self.operand(b)];
                if matches!(args[1], Value::Halt) || Self::ends_call(call, args[1]) {
                    return args[1];
                }
                self.finish(call, &args)
            }
            (operands, _) => {
                let mut few = [Value::Null; 4];
                match few.get_mut(..operands.len()) {
                    Some(args) => self.variadic(call, operands, args),
                    None => {
                        let args = self.ctx.arena.alloc_slice_fill_copy(operands.len(), Value::Null);
                        self.variadic(call, operands, args)
                    }
                }
            }
        }
    }

    /// Whether an argument is an error that is the result of the call, which then costs nothing.
    #[inline]
    fn ends_call(call: &Call, arg: Value<'a>) -> bool {
        R::STOPS_AT_ERRORS && !call.non_strict && arg.is_error()
    }

    /// Evaluates the operands into `args`, which has the same length. Stops at the first error, and then does not
    /// charge the call.
    fn variadic(&mut self, call: &'a Call, operands: &'a [u32], args: &mut [Value<'a>]) -> Value<'a> {
        for (i, (&operand, place)) in operands.iter().zip(args.iter_mut()).enumerate() {
            let arg = self.operand(operand);
            if matches!(arg, Value::Halt) || Self::ends_call(call, arg) {
                return arg;
            }
            *place = arg;
            if !call.non_strict && arg.is_error() {
                if self.stop_for_tracker() {
                    return Value::Halt;
                }
                if !R::TRACKED && i + 1 < operands.len() {
                    return arg;
                }
                return self.charge_call(call, args.get(..=i).unwrap_or_default(), arg);
            }
        }
        self.finish(call, args)
    }

    /// Calls a function with evaluated arguments.
    pub(super) fn finish(&mut self, call: &'a Call, args: &[Value<'a>]) -> Value<'a> {
        let value = self.apply(call, args);
        self.charge_call(call, args, value)
    }

    /// `accumulator + [element]`. Appends in place, but costs as much as creating both lists.
    fn push(&mut self, place: u32, element: u32) -> Value<'a> {
        let value = self.operand(element);
        if Self::ends(value) {
            return value;
        }
        if !self.ctx.charge(LIST_CREATE) {
            return Value::Halt;
        }
        if value.is_error() {
            return self.charged(1, value);
        }
        if let Some(Builder::List(elements)) = self.builders.get_mut(place as usize) {
            elements.push(value);
        }
        self.charged(1, Value::Accumulator)
    }

    fn charge_call(&mut self, call: &'a Call, args: &[Value<'a>], value: Value<'a>) -> Value<'a> {
        if let Value::Halt = value {
            return value;
        }
        if !R::TRACKED {
            return self.charge_count(call, args, value);
        }
        let mut observed = bumpalo::collections::Vec::with_capacity_in(args.len(), self.ctx.arena);
        for &operand in call.args.of(&self.program.operands).iter().rev() {
            let Some(arg) = self.forget_node(operand) else {
                return value;
            };
            observed.push(arg);
        }
        observed.reverse();
        self.charge_count(call, &observed, value)
    }

    /// Counting the cost can stop the evaluation, as Go's code panics on some arguments.
    #[inline]
    fn charge_count(&self, call: &Call, args: &[Value<'a>], value: Value<'a>) -> Value<'a> {
        let cost = call.properties.cost.count(self.ctx, args, value);
        if matches!(call.properties.cost, Cost::Custom(_)) && self.ctx.halted() {
            return Value::Halt;
        }
        self.charged(cost, value)
    }

    fn apply(&mut self, call: &'a Call, args: &[Value<'a>]) -> Value<'a> {
        let ctx = self.ctx;
        match (&call.operation, args) {
            (Operation::NotStrictlyFalse, [value]) => not_strictly_false(*value),
            (_, [error @ Value::Error(_), ..] | [_, error @ Value::Error(_), ..]) if !call.non_strict => *error,
            (Operation::Add, [left, right]) if left.traits() & Traits::ADDER != 0 => {
                arithmetic::add(ctx, *left, *right)
            }
            (Operation::Append(place, _), [Value::Accumulator, list]) => self.append(*place, *list),
            (Operation::Append(..), [left, right]) if left.traits() & Traits::ADDER != 0 => {
                arithmetic::add(ctx, *left, *right)
            }
            (Operation::Insert(place), [Value::Accumulator, rest @ ..]) => self.insert(*place, rest),
            (Operation::Direct(eval), _) => {
                let regex = call.regex.and_then(|regex| self.program.cold().regexes.get(regex as usize));
                ctx.checked(ctx.call_with_pattern(*eval, regex.map(|regex| &**regex), args))
            }
            (Operation::Bound(binding), _) => {
                ctx.call_costs_one.set(matches!(call.properties.cost, Cost::One));
                let value = binding.call(ctx, self.program.text(call.function), call.id, args);
                ctx.checked(value)
            }
            _ => ctx.errorf(format_args!("no such overload: {}", self.program.text(call.function))),
        }
    }

    fn append(&mut self, place: u32, list: Value<'a>) -> Value<'a> {
        let Some(list) = ListView::of(list) else {
            return self.ctx.error("no such overload");
        };
        if let Some(Builder::List(elements)) = self.builders.get_mut(place as usize) {
            elements.extend(list.iter());
        }
        Value::Accumulator
    }

    fn insert(&mut self, place: u32, entry: &[Value<'a>]) -> Value<'a> {
        if let [update] = entry
            && !Guard::passes_map(self.ctx, &Guard::Any, &Guard::Any, *update)
        {
            let ty = update.type_name();
            return self.ctx.errorf(format_args!("no such overload: {MAP_INSERT}(map, {ty})"));
        }
        let Some(Builder::Map(map)) = self.builders.get_mut(place as usize) else {
            return Value::Accumulator;
        };
        insert_into(self.ctx, map, entry).unwrap_or(Value::Accumulator)
    }
}
