//! What a record knows about a Go value besides its CEL value. Only the equality of whole structs reads it.

use super::{Cell, Place, Record, RecordRef, Tag, flags};
use crate::value::Value;

/// An element of a list, or a value in a map or struct.
#[derive(Clone, Copy)]
pub(crate) struct Child<'a> {
    record: &'a Record<'a>,
    cell: Cell,
    index: u32,
}

impl<'a> RecordRef<'a> {
    /// The child at a position below [`Self::stored_len`]. `None` for a field that is not set.
    pub(crate) fn child(&self, position: usize) -> Option<Child<'a>> {
        let header = self.header();
        self.child_in(match header.tag {
            Tag::LIST => (header.payload as u32).wrapping_add(position as u32),
            _ => header.value_index(position as u32),
        })
    }

    /// The child under a key of a map or struct. `hint` is the position to try first.
    pub(crate) fn child_named(&self, name: &str, hint: usize) -> Option<Child<'a>> {
        let mut place = Place::of(*self);
        if place.enter(name, &mut (hint as u32)) { self.child_in(place.index()) } else { None }
    }

    fn child_in(&self, index: u32) -> Option<Child<'a>> {
        let cell = self.record.cell(index).filter(|cell| cell.tag != Tag::ABSENT)?;
        Some(Child { record: self.record, cell, index })
    }
}

impl<'a> Child<'a> {
    pub(crate) fn value(&self) -> Value<'a> {
        self.record.present(self.cell, self.index)
    }

    pub(crate) fn flags(&self) -> u8 {
        self.cell.flags
    }

    /// The part of a time that its text does not show. Empty for other values.
    pub(crate) fn nanoseconds(&self) -> &'a str {
        self.record.nanoseconds(self.cell)
    }

    /// Whether it was read from JSON whose bytes count for equality.
    pub(crate) fn is_raw_json(&self) -> bool {
        self.raw_number() != 0
    }

    fn raw_number(&self) -> u16 {
        if self.cell.tag == Tag::STRUCT || self.cell.is_shaped() { 0 } else { self.cell.number }
    }

    /// Whether both were read from the same bytes of JSON. `None` if they were not read from JSON, or if the record does not
    /// tell.
    pub(crate) fn has_raw_json_of(&self, other: &Child<'a>) -> Option<bool> {
        match (self.raw_number(), other.raw_number()) {
            (0, 0) | (u16::MAX, u16::MAX) => None,
            (a, b) if a == 0 || b == 0 || std::ptr::eq(self.record.cells, other.record.cells) => Some(a == b),
            (a, b) => Some(self.record.raw_hash(a)? == other.record.raw_hash(b)?),
        }
    }
}

impl Record<'_> {
    /// The hash of the raw JSON with this number, if the record ends with hashes.
    fn raw_hash(&self, number: u16) -> Option<u64> {
        let cell = self.cell((self.cells.len() as u32).checked_sub(number.into())?)?;
        (cell.flags & flags::RAW_HASH != 0).then_some(cell.payload)
    }
}
