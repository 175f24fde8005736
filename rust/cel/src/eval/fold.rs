//! Evaluates comprehensions (cel-go `evalFold` and `folder`).

use super::Machine;
use super::batches::Range;
use super::logic::Truth;
use super::rules::Rules;
use crate::ops::size;
use crate::plan::Fold;
use crate::value::{LazyMap, ListView, MapBuilder, MapOrder, MapValue, MapView, Value};

/// A list or map that a comprehension extends in place, instead of copying it in each iteration.
pub(super) enum Builder<'a> {
    /// The comprehension builds nothing.
    None,
    /// The initial value of the accumulator decides whether this becomes a list or a map.
    Wanted,
    List(bumpalo::collections::Vec<'a, Value<'a>>),
    Map(MapBuilder<'a>),
}

/// What follows an iteration.
pub(super) enum Next {
    Continue,
    Stop,
    Halt,
    Interrupt,
}

/// How a comprehension ended.
pub(super) enum Outcome {
    Done,
    Halted,
    Interrupted,
}

impl<'a, R: Rules> Machine<'a, '_, R> {
    pub(super) fn fold(&mut self, index: u32) -> Value<'a> {
        let Some(fold) = self.program.folds.get(index as usize) else {
            return Value::Null;
        };
        let range = self.operand(fold.range);
        let value = if range.is_error_or_halt() { range } else { self.fold_over(fold, range) };
        if R::TRACKED {
            self.drop_node(fold.range);
        }
        value
    }

    fn fold_over(&mut self, fold: &'a Fold, range: Value<'a>) -> Value<'a> {
        let first = match fold.quantifier {
            Some((_, all)) if R::SHORTCUTS => Value::Bool(all),
            _ => Value::Halt,
        };
        self.set_local(fold.accumulator, first);
        fold.invariants.clone().for_each(|place| self.set_local(place, Value::Halt));
        let wanted = if fold.builds { Builder::Wanted } else { Builder::None };
        if let Some(builder) = self.builders.get_mut(fold.accumulator as usize) {
            *builder = wanted;
        }
        let end = match (ListView::of(range), MapView::of(range)) {
            (Some(list), _) => self.fold_list(fold, list),
            (None, Some(MapView::Lazy(map))) => self.fold_lazy(fold, map),
            (None, Some(map)) => {
                let order = map.order(self.ctx);
                self.fold_map(fold, order)
            }
            (None, None) if R::SKIPS_EMPTY_RANGES && size(range) == Some(0) => Outcome::Done,
            (None, None) => {
                let ty = range.go_type_name_in(self.program.release);
                return match fold.variable2 {
                    Some(_) => self.ctx.errorf(format_args!("unsupported comprehension range type: {ty}")),
                    None => self.ctx.errorf(format_args!("got '{ty}', expected iterable type")),
                };
            }
        };
        match end {
            Outcome::Done => {}
            Outcome::Halted => return Value::Halt,
            Outcome::Interrupted => return self.ctx.interruption(),
        }
        match self.node(fold.result) {
            Value::Accumulator => self.built(fold.accumulator),
            value => value,
        }
    }

    /// Iterates over a list.
    fn fold_list(&mut self, fold: &'a Fold, list: ListView<'a>) -> Outcome {
        for (i, element) in list.iter().enumerate() {
            if self.ctx.is_crowded() {
                return self.fold_in_batches(fold, Range::List(list), i);
            }
            match fold.variable2 {
                None => self.set_local(fold.variable, element),
                Some(second) => {
                    self.set_local(fold.variable, Value::Int(i as i64));
                    self.set_local(second, element);
                }
            }
            match self.round(fold) {
                Next::Continue => {}
                Next::Stop => break,
                Next::Halt => return Outcome::Halted,
                Next::Interrupt => return Outcome::Interrupted,
            }
        }
        Outcome::Done
    }

    fn fold_map(&mut self, fold: &'a Fold, order: MapOrder<'a>) -> Outcome {
        for i in 0..order.len() {
            if self.ctx.is_crowded() {
                return self.fold_in_batches(fold, Range::Map(order), i);
            }
            match fold.variable2 {
                None => match order.key(i) {
                    Some(key) => self.set_local(fold.variable, key),
                    None => return Outcome::Done,
                },
                Some(second) => {
                    let Some((key, value)) = order.entry(self.ctx, i) else { return Outcome::Done };
                    self.set_local(fold.variable, key);
                    self.set_local(second, value);
                }
            }
            match self.round(fold) {
                Next::Continue => {}
                Next::Stop => break,
                Next::Halt => return Outcome::Halted,
                Next::Interrupt => return Outcome::Interrupted,
            }
        }
        Outcome::Done
    }

    /// Iterates over a lazy map. Upstream's iterates over its values, which a two-variable comprehension takes for
    /// keys.
    fn fold_lazy(&mut self, fold: &'a Fold, map: &'a dyn LazyMap<'a>) -> Outcome {
        for i in 0..map.len() {
            let value = map.get(self.ctx, i);
            if let Value::Halt = value {
                return Outcome::Halted;
            }
            self.set_local(fold.variable, value);
            if let Some(second) = fold.variable2 {
                let found = MapView::Lazy(map).find(self.ctx, value);
                let missing = || self.ctx.errorf(format_args!("no such key: {}", self.ctx.go_value(value)));
                let found = found.unwrap_or_else(missing);
                self.set_local(second, found);
            }
            match self.round(fold) {
                Next::Continue => {}
                Next::Stop => break,
                Next::Halt => return Outcome::Halted,
                Next::Interrupt => return Outcome::Interrupted,
            }
        }
        Outcome::Done
    }

    /// Evaluates the condition and the step for one element. Only iterations with a step count towards an interrupt.
    #[inline(always)]
    pub(super) fn round(&mut self, fold: &'a Fold) -> Next {
        if !self.ctx.round() {
            return Next::Halt;
        }
        match self.step(fold) {
            Next::Continue if self.ctx.interrupted() => Next::Interrupt,
            round => round,
        }
    }

    #[inline(always)]
    fn step(&mut self, fold: &'a Fold) -> Next {
        if R::SHORTCUTS
            && let Some((predicate, all)) = fold.quantifier
        {
            return self.quantify(fold, predicate, all);
        }
        match (self.truth(fold.condition), self.non_bool) {
            (Truth::False, _) => return Next::Stop,
            (Truth::Other, Value::Halt) => return Next::Halt,
            _ => {}
        }
        let step = self.node(fold.step);
        if let Value::Halt = step {
            return Next::Halt;
        }
        self.set_local(fold.accumulator, step);
        Next::Continue
    }

    /// An iteration of `all` or `exists`. Charges what the expanded condition and step cost.
    fn quantify(&mut self, fold: &'a Fold, predicate: u32, all: bool) -> Next {
        // The condition reads the accumulator, negates it for `exists`, and calls `@not_strictly_false`. The step reads
        // it again.
        let so_far = self.locals.get(fold.accumulator as usize);
        let decided = matches!(so_far, Some(Value::Bool(b)) if *b != all);
        let failed = matches!(so_far, Some(Value::Error(_)));
        if !self.ctx.charge_units(if all { 2 } else { 3 } + u64::from(!decided)) {
            return Next::Halt;
        }
        if decided {
            return Next::Stop;
        }
        let truth = self.truth(predicate);
        if truth == Truth::Other {
            match self.non_bool {
                Value::Halt => return Next::Halt,
                // The accumulator keeps the first error.
                _ if failed => {}
                error @ Value::Error(_) => self.set_local(fold.accumulator, error),
                _ => self.set_local(fold.accumulator, self.ctx.error("no such overload")),
            }
        } else if truth != Truth::of(all) {
            self.set_local(fold.accumulator, Value::Bool(!all));
        }
        Next::Continue
    }

    /// Evaluates a node once for all iterations. Each later use is charged the same cost.
    #[inline]
    pub(super) fn invariant(&mut self, node: u32, place: u32) -> Value<'a> {
        match self.locals.get(place as usize..) {
            // At the limit, the cost depends on which part of the node passes it.
            Some(&[value, Value::Uint(cost), ..]) if self.ctx.charge_within_limit(cost) => value,
            _ => self.keep_invariant(node, place),
        }
    }

    #[inline(never)]
    fn keep_invariant(&mut self, node: u32, place: u32) -> Value<'a> {
        let before = self.ctx.cost();
        let value = self.node(node);
        // Other values can have an identity as keys of a map.
        if matches!(value, Value::String(_) | Value::Record(_) | Value::Int(_) | Value::Bool(_))
            && let Some(cost) = self.ctx.cost().checked_sub(before)
        {
            self.set_local(place, value);
            self.set_local(place + 1, Value::Uint(cost));
        }
        value
    }

    pub(super) fn set_local(&mut self, place: u32, value: Value<'a>) {
        if let Some(local) = self.locals.get_mut(place as usize) {
            *local = value;
        }
    }

    /// Reads an accumulator. Evaluates its initial value when it is first read.
    pub(super) fn accumulator(&mut self, place: u32, first: u32) -> Value<'a> {
        match self.locals.get(place as usize).copied() {
            Some(Value::Halt) => {}
            known => return known.unwrap_or(Value::Null),
        }
        let value = self.node(first);
        let list = ListView::of(value).is_some_and(|list| list.is_empty());
        let map =
            matches!(value, Value::Map(_) | Value::Record(_)) && MapView::of(value).is_some_and(|map| map.is_empty());
        let value = match self.builders.get_mut(place as usize) {
            Some(builder @ Builder::Wanted) if list => {
                *builder = Builder::List(bumpalo::collections::Vec::new_in(self.ctx.arena));
                Value::Accumulator
            }
            Some(builder @ Builder::Wanted) if map => {
                *builder = Builder::Map(MapBuilder::new(self.ctx.arena));
                Value::Accumulator
            }
            // cel-go replaces every empty list or map by one of its own types.
            _ if list => Value::List(&[]),
            _ if map => Value::Map(MapValue::new(self.ctx.arena, &[])),
            _ => value,
        };
        self.set_local(place, value);
        value
    }

    /// Takes the list or map that a comprehension has built.
    fn built(&mut self, place: u32) -> Value<'a> {
        let Some(builder) = self.builders.get_mut(place as usize) else {
            return Value::Null;
        };
        match std::mem::replace(builder, Builder::None) {
            Builder::List(elements) => Value::List(elements.into_bump_slice()),
            Builder::Map(map) => Value::Map(map.finish()),
            Builder::None | Builder::Wanted => Value::Null,
        }
    }
}
