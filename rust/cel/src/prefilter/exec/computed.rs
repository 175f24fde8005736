//! Slots whose values are computed, and so are in no record.

use super::{COMPUTED, ERROR, FIRST_CELL, MAX_SLOTS, PARAM_CELLS, Session, work};
use crate::context::{EvalContext, NoHost};
use crate::ops::size::code_points;
use crate::prefilter::computation::{Computation, MAX_ARGUMENTS};
use crate::prefilter::predicate::Number;
use crate::prefilter::slots::Slot;
use crate::record::{Record, RecordRef, Tag};
use crate::regex::{self, RegexRef};
use crate::value::{ListView, Value};

/// What a session needs to compute values. Most sessions compute none.
pub(super) struct Computed<'s> {
    ctx: EvalContext<'s>,
    /// By state, from [`COMPUTED`] on. The first ones are those of volatile slots.
    values: Vec<Value<'s>>,
    /// Compiled patterns, with the states of their slots.
    patterns: Vec<(u32, RegexRef<'s>)>,
}

/// Maximum memory of computed values. A session frees none, not even those of volatile slots.
const MAX_BYTES: usize = 32 << 20;

/// Maximum patterns that a session keeps.
const MAX_PATTERNS: usize = 32;
/// Larger patterns are left to the cache, which counts their bytes.
const MAX_PATTERN_BYTES: usize = 128 << 10;

impl<'s> Session<'s> {
    fn computed(&mut self) -> &mut Computed<'s> {
        self.computed.get_or_insert_with(|| {
            // The cost bound has admitted the record, so no cost is counted.
            let ctx = EvalContext::new(self.arena, &NoHost, u64::MAX).with_memory_limit(MAX_BYTES);
            let ctx = if let Some(patterns) = self.patterns { ctx.keeping(patterns) } else { ctx };
            let volatile = self.prefilter.slots.volatile as usize;
            let mut values = Vec::with_capacity(volatile + 128);
            values.resize(volatile, Value::Null);
            Box::new(Computed { ctx, values, patterns: Vec::new() })
        })
    }

    /// `text.matches(pattern)`
    #[inline]
    pub(super) fn matches_pattern(&mut self, text: &str, pattern: Slot) -> Option<bool> {
        let state = self.state(pattern);
        let Some(kept) = self.computed().patterns.iter().position(|(known, _)| *known == state) else {
            return self.matches_new_pattern(text, pattern);
        };
        let work = work::of_search(text, &self.computed().patterns.get(kept)?.1);
        self.spend(work)?;
        Some(self.computed().patterns.get(kept)?.1.is_match(text))
    }

    fn matches_new_pattern(&mut self, text: &str, pattern: Slot) -> Option<bool> {
        self.spend(1)?;
        let (state, pattern) = (self.state(pattern), self.string(pattern)?);
        let ctx = &self.computed().ctx;
        let before = work::of_context(ctx);
        let regex = regex::get(ctx, pattern).ok().filter(|_| !ctx.halted())?;
        let work = work::of_context(ctx).saturating_sub(before) + work::of_search(text, &regex);
        self.spend(work)?;
        let is_match = regex.is_match(text);
        let patterns = &mut self.computed().patterns;
        // The cache would not notice that a pattern grows while only the session uses it.
        if patterns.len() < MAX_PATTERNS && !regex.may_grow() && regex.current_memory() <= MAX_PATTERN_BYTES {
            patterns.push((state, regex));
        }
        Some(is_match)
    }

    /// The states of the param record's cells stand for other patterns when it is replaced.
    pub(super) fn forget_patterns(&mut self) {
        if let Some(computed) = &mut self.computed {
            computed.patterns.clear();
        }
    }

    /// The value that a state from [`COMPUTED`] on stands for.
    #[inline]
    pub(super) fn computed_value(&self, state: u32) -> Option<Value<'s>> {
        self.computed.as_ref()?.values.get(state.checked_sub(COMPUTED)? as usize).copied()
    }

    pub(super) fn computed_list(&mut self, slot: Slot) -> Option<ListView<'s>> {
        let state = self.state(slot);
        ListView::of(self.computed_value(state)?)
    }

    pub(super) fn computed_number(&mut self, state: u32, number: Number) -> Option<i64> {
        match (number, self.computed_value(state)?) {
            (Number::Int, Value::Int(int)) => Some(int),
            (Number::Size, Value::String(string)) => {
                self.spend_on_bytes(string.len()).map(|()| code_points(string) as i64)
            }
            (Number::Size, list) => Some(ListView::of(list)?.len() as i64),
            _ => None,
        }
    }

    /// Whether a computed list of strings has this element.
    pub(super) fn computed_contains(&mut self, state: u32, string: &str) -> Option<bool> {
        let list = ListView::of(self.computed_value(state)?)?;
        for (position, element) in list.iter().enumerate() {
            let Value::String(element) = element else { return None };
            if element == string {
                return self.spend_on_search(string.len(), Some(position), list.len());
            }
        }
        self.spend_on_search(string.len(), None, list.len())
    }

    /// Puts the elements of a computed list into the slots at these indexes.
    pub(super) fn store_elements(&mut self, list: Slot, indexes: impl Iterator<Item = usize>) -> Option<()> {
        for (index, element) in indexes.zip(self.computed_list(list)?.iter()) {
            *self.slots.get_mut(index)? = self.store(element, None);
        }
        Some(())
    }

    /// The value in any slot. `None` if it is missing or an error.
    #[inline]
    pub(super) fn value(&mut self, slot: Slot) -> Option<Value<'s>> {
        let state = self.state(slot);
        if state >= COMPUTED {
            return self.computed_value(state);
        }
        let (record, index) = self.locate(state)?;
        let cell = record.cell(index)?;
        if cell.tag == Tag::STRING {
            return Some(Value::String(record.text(cell)));
        }
        // Lists and maps refer to their record, and the param record can be replaced.
        let record: &'s Record<'s> =
            if state - FIRST_CELL < PARAM_CELLS { self.record } else { self.arena.alloc(*record) };
        Some(RecordRef::new(record, index).value_at(index)).filter(|value| !value.is_error())
    }

    /// Computes the value of a slot, and returns its state.
    #[inline(never)]
    pub(super) fn compute(&mut self, computation: &'s Computation) -> Option<u32> {
        // Even a call with empty strings counts: volatile slots that each read the one before twice make 2^n calls.
        self.spend(1)?;
        let mut args = [Value::Null; MAX_ARGUMENTS];
        for (value, argument) in args.iter_mut().zip(&computation.args) {
            *value = argument.constant().map_or_else(|slot| self.value(slot), Some)?;
            self.spend(work::of_reading(value))?;
        }
        let ctx = &self.computed().ctx;
        let before = work::of_context(ctx);
        let value = computation.function.call(ctx, args.get(..computation.args.len())?)?;
        let work = work::of_context(ctx).saturating_sub(before);
        self.spend(work)?;
        if let Value::String(result) = value {
            self.spend_on_bytes(result.len())?;
        }
        Some(self.store(value, computation.volatile))
    }

    /// Returns the state of a slot with this value. `place` is where the value goes, if not after all others.
    fn store(&mut self, value: Value<'s>, place: Option<u32>) -> u32 {
        if let Value::Record(value) = value {
            return FIRST_CELL + if value.is_in(self.record) { 0 } else { PARAM_CELLS } + value.cell_index();
        }
        let Some(Computed { values, .. }) = self.computed.as_deref_mut() else { return ERROR };
        let place = place.map_or(values.len(), |place| place as usize);
        match values.get_mut(place) {
            _ if value.is_error() || place >= MAX_SLOTS => return ERROR,
            Some(stored) => *stored = value,
            None => values.push(value),
        }
        COMPUTED + place as u32
    }
}
