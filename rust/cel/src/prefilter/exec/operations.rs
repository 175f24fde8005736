//! Runs the tests of values.

use super::{ERROR, FIRST_CELL, MISSING, Session, UNRESOLVED};
use crate::ops::same_bytes;
use crate::ops::size::code_points;
use crate::plan::Comparison;
use crate::prefilter::predicate::{Number, Test};
use crate::prefilter::slots::{Slot, SlotSource};
use crate::record::{Cell, MAX_UNSORTED, Record, RecordRef, Tag};
use crate::value::Value;

impl<'s> Session<'s> {
    /// The value in a slot, with its record. `None` if it is missing or an error.
    #[inline(always)]
    pub(super) fn cell(&mut self, slot: Slot) -> Option<(&Record<'s>, Cell)> {
        let state = self.state(slot);
        let (record, index) = self.locate(state)?;
        Some((record, record.cell(index)?))
    }

    /// The bytes of the string in a slot, for a pass over them.
    #[inline(always)]
    pub(super) fn bytes(&mut self, slot: Slot) -> Option<&'s [u8]> {
        let bytes = self.uncounted_bytes(slot)?;
        self.spend_on_bytes(bytes.len()).map(|()| bytes)
    }

    #[inline(always)]
    fn uncounted_bytes(&mut self, slot: Slot) -> Option<&'s [u8]> {
        let state = self.state(slot);
        let Some((record, index)) = self.locate(state) else {
            return if let Value::String(string) = self.computed_value(state)? {
                Some(string.as_bytes())
            } else {
                None
            };
        };
        let cell = record.cell(index)?;
        if cell.tag == Tag::STRING { Some(record.bytes(cell)) } else { None }
    }

    pub(super) fn string(&mut self, slot: Slot) -> Option<&'s str> {
        let Value::String(string) = self.value(slot)? else { return None };
        self.spend_on_bytes(string.len()).map(|()| string)
    }

    /// Scalars of other types are not equal to a string. For lists, maps and structs the result is unknown.
    #[inline(always)]
    fn equals_string(&mut self, slot: Slot, string: &[u8]) -> Option<bool> {
        let Some((record, cell)) = self.cell(slot) else { return Some(same_bytes(self.bytes(slot)?, string)) };
        match cell.tag {
            Tag::STRING => {
                let is_equal = same_bytes(record.bytes(cell), string);
                self.spend_on_bytes(string.len()).map(|()| is_equal)
            }
            Tag::LIST | Tag::MAP | Tag::STRUCT => None,
            _ => Some(false),
        }
    }

    #[inline(always)]
    pub(super) fn test(&mut self, slot: Slot, test: Test) -> Option<bool> {
        let strings: &'s str = &self.prefilter.code.strings;
        Some(match test {
            Test::IsPresent => match self.state(slot) {
                UNRESOLVED | ERROR => return None,
                state => state != MISSING,
            },
            Test::EqualsString(string) => self.equals_string(slot, string.bytes(strings))?,
            Test::IsTrue => {
                let state = self.state(slot);
                let Some((record, index)) = self.locate(state) else {
                    return if let Value::Bool(value) = self.computed_value(state)? { Some(value) } else { None };
                };
                record.cell(index).filter(|cell| cell.tag == Tag::BOOL)?.payload != 0
            }
            Test::Matches(search, part) => {
                let text = self.bytes(slot)?;
                self.finds(search, text, part.bytes(strings))?
            }
            Test::IsInSet(set) => {
                let set = self.prefilter.code.string_sets.get(set as usize)?;
                let string = self.bytes(slot)?;
                let position = set.iter().position(|member| same_bytes(string, member.bytes(strings)));
                self.spend_on_search(string.len(), position, set.len())?
            }
            Test::ContainsField(field) => self.contains_field(slot, field)?,
            Test::CompareConstant(number, comparison, int) => {
                self.compare_constant(slot, number, comparison, int.into())?
            }
            Test::IsNull => self.cell(slot)?.1.tag == Tag::NULL,
            Test::CompareSlot(number, comparison, other_number, other) => {
                let (a, b) = (self.number(slot, number)?, self.number(other, other_number)?);
                compare(comparison, a, b)
            }
            Test::EqualsSlot(other) => self.equals_slot(slot, other)?,
            Test::MatchesSlot(search, part) => {
                let (text, part) = (self.bytes(slot)?, self.bytes(part)?);
                self.finds(search, text, part)?
            }
            Test::MatchesPattern(pattern) => {
                let text = self.string(slot)?;
                self.matches_pattern(text, pattern)?
            }
            Test::ContainsSlot(element) => {
                let string = self.string(element)?;
                self.contains_string(slot, string)?
            }
            Test::HasValue => (self.state(slot) >= FIRST_CELL).then_some(true)?,
            Test::IsList => match self.cell(slot) {
                Some((_, cell)) => (cell.tag == Tag::LIST).then_some(true)?,
                None => self.computed_list(slot).map(|_| true)?,
            },
        })
    }

    fn number(&mut self, slot: Slot, number: Number) -> Option<i64> {
        let state = self.state(slot);
        let Some((record, index)) = self.locate(state) else { return self.computed_number(state, number) };
        let cell = record.cell(index)?;
        match (number, cell.tag) {
            (Number::Int, Tag::INT) => Some(cell.payload as i64),
            (Number::Size, Tag::LIST) => Some(cell.len.into()),
            (Number::Size, Tag::MAP) if cell.shape().is_none() => Some(cell.len.into()),
            (Number::Size, Tag::STRING) => self.string(slot).map(|string| code_points(string) as i64),
            _ => None,
        }
    }

    #[inline]
    fn compare_constant(
        &mut self,
        slot: Slot,
        number: Number,
        comparison: Option<Comparison>,
        constant: i64,
    ) -> Option<bool> {
        match self.number(slot, number) {
            Some(number) => Some(compare(comparison, number, constant)),
            // These types never equal an int. Others may, such as doubles.
            None if comparison.is_none() && number == Number::Int => {
                matches!(self.cell(slot)?.1.tag, Tag::NULL | Tag::BOOL | Tag::STRING).then_some(false)
            }
            None => None,
        }
    }

    fn contains_field(&mut self, container: Slot, field: Slot) -> Option<bool> {
        if self.cell(container).is_some_and(|(_, cell)| cell.tag != Tag::LIST) {
            return self.test(field, Test::IsPresent);
        }
        match self.prefilter.slots.sources.get(usize::from(field.index)) {
            Some(SlotSource::Field(_, name, _)) => {
                self.contains_string(container, name.get(&self.prefilter.code.strings))
            }
            _ => None,
        }
    }

    fn contains_string(&mut self, container: Slot, string: &str) -> Option<bool> {
        let state = self.state(container);
        let Some((record, index)) = self.locate(state) else { return self.computed_contains(state, string) };
        let container = RecordRef::new(record, index);
        match record.tag(index)? {
            Tag::List => {
                let (position, len) = (container.position_of(string), container.stored_len());
                self.spend_on_search(string.len(), position, len)
            }
            Tag::Map | Tag::Struct => {
                let (has_key, len) = (container.has_key(string), container.stored_len());
                self.spend_on_search(string.len(), None, len.min(MAX_UNSORTED as usize)).and(has_key)
            }
            _ => None,
        }
    }

    fn equals_slot(&mut self, slot: Slot, other: Slot) -> Option<bool> {
        if let (Some(a), Some(b)) = (self.bytes(slot), self.bytes(other)) {
            return Some(same_bytes(a, b));
        }
        if let (Some(a), Some(b)) = (self.number(slot, Number::Int), self.number(other, Number::Int)) {
            return Some(a == b);
        }
        let (a, b) = (self.cell(slot)?.1, self.cell(other)?.1);
        (a.tag == Tag::BOOL && b.tag == Tag::BOOL).then_some(a.payload == b.payload)
    }
}

/// Compares two ints. `None` tests for equality.
#[inline]
pub(in crate::prefilter) fn compare(comparison: Option<Comparison>, a: i64, b: i64) -> bool {
    comparison.map_or(a == b, |comparison| comparison.holds(a.cmp(&b)))
}
