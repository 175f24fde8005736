//! Finds the value of a slot when it is first read.

use super::{ERROR, FIRST_CELL, MISSING, PARAM_CELLS, Session, UNRESOLVED};
use crate::prefilter::slots::{InlineCache, Slot, SlotSource};
use crate::prefilter::strings::StringRef;
use crate::record::{Cell, Place, RecordRef, Tag};

impl Session<'_> {
    /// Finds the value of a slot and stores its state.
    #[inline(never)]
    pub(super) fn resolve(&mut self, slot: Slot) -> u32 {
        // Most slots are fields of a resolved value with a shape. This path alone is inlined, so that it stays short.
        let state = match self.resolve_by_shape(slot) {
            Some(state) => state,
            None => match self.prefilter.slots.sources.get(usize::from(slot.index)) {
                Some(SlotSource::Computed(computation)) if computation.volatile.is_some() => {
                    return self.compute(computation).unwrap_or(ERROR);
                }
                _ => self.resolve_slowly(slot),
            },
        };
        let index = self.index(slot);
        if let Some(stored) = self.slots.get_mut(index) {
            *stored = state;
        }
        state
    }

    /// Finds a field by its position in the shape of its parent. `None` if the parent is unresolved or has no shape, or
    /// if the position is not cached.
    #[inline(always)]
    fn resolve_by_shape(&self, slot: Slot) -> Option<u32> {
        let SlotSource::Field(parent, _, cache) = self.prefilter.slots.sources.get(usize::from(slot.index))? else {
            return None;
        };
        let parent = *self.slots.get(self.index(Slot { index: *parent, ..slot }))?;
        // Cells of the param record have no shape, and their numbers are beyond the cells of the record.
        let parent = self.record.cell(parent.checked_sub(FIRST_CELL)?)?;
        let field = parent.value_index(cache.position_in_shape(parent.shape()?)?);
        Some(state_of_field(self.record.cell(field)?.tag, FIRST_CELL + field))
    }

    #[inline(never)]
    fn resolve_slowly(&mut self, slot: Slot) -> u32 {
        match self.prefilter.slots.sources.get(usize::from(slot.index)) {
            Some(SlotSource::Root(root)) if *root < self.record.roots() => self.checked_state(FIRST_CELL + root),
            Some(SlotSource::ParamRoot) => self.checked_state(FIRST_CELL + PARAM_CELLS),
            Some(SlotSource::Field(parent, name, cache)) => match self.state(Slot { index: *parent, ..slot }) {
                UNRESOLVED | MISSING | ERROR => ERROR,
                parent => self.resolve_by_shape(slot).unwrap_or_else(|| self.find_field(parent, *name, cache)),
            },
            Some(SlotSource::Computed(computation)) => self.compute(computation).unwrap_or(ERROR),
            _ => ERROR,
        }
    }

    /// The state of a slot with the cell that `state` stands for. The cell can be an error.
    #[inline]
    pub(super) fn checked_state(&self, state: u32) -> u32 {
        let cell = self.locate(state).and_then(|(record, index)| record.cell(index));
        if cell.is_some_and(|cell| cell.tag != Tag::ABSENT && cell.tag != Tag::ERROR) { state } else { ERROR }
    }

    /// Finds a field by its name, and caches its position.
    fn find_field(&self, parent: u32, name: StringRef, cache: &InlineCache) -> u32 {
        let Some((record, index)) = self.locate(parent) else { return ERROR };
        let shape = record.cell(index).and_then(Cell::shape);
        let mut place = Place::of(RecordRef::new(record, index));
        if !place.is_map() {
            return ERROR;
        }
        let (expected, deserves_hint) = (cache.position(), place.deserves_hint());
        let mut position = expected;
        if !place.enter(name.get(&self.prefilter.code.strings), &mut position) {
            return MISSING;
        }
        if shape.is_some() || deserves_hint && position != expected {
            cache.set(shape, position);
        }
        record.cell(place.index()).map_or(ERROR, |cell| state_of_field(cell.tag, parent - index + place.index()))
    }
}

/// The state of a field's slot. `state` is that of a slot with the field's cell.
#[inline(always)]
fn state_of_field(tag: u8, state: u32) -> u32 {
    match tag {
        // A field that the struct declares, but that is not set.
        Tag::ABSENT => MISSING,
        Tag::ERROR => ERROR,
        _ => state,
    }
}
