//! Follows paths of fields in a record.

use super::{CELL, Cell, Record, RecordRef, Tag, flags};
use crate::ops;
use crate::value::Value;

/// Entries up to which a map is searched one by one.
const FEW_ENTRIES: u32 = 16;

/// A cursor that follows a path of fields without making a [`Value`] at each step.
#[derive(Clone, Copy)]
pub(crate) struct Place<'a> {
    record: &'a Record<'a>,
    index: u32,
    cell: Cell,
}

impl<'a> Place<'a> {
    #[inline]
    pub(crate) fn of(value: RecordRef<'a>) -> Place<'a> {
        Place { record: value.record, index: value.cell, cell: value.header() }
    }

    /// Whether the cell has fields.
    #[inline]
    pub(crate) fn is_map(&self) -> bool {
        self.cell.tag == Tag::Map as u8 || self.cell.tag == Tag::Struct as u8
    }

    /// Whether to keep the position of a field as a hint. Go iterates over maps in random order, and a hint that changes
    /// with each request makes threads contend for it, which takes longer than searching a small map.
    #[inline]
    pub(crate) fn deserves_hint(&self) -> bool {
        self.cell.tag != Tag::MAP
            || self.cell.flags & (flags::SORTED | flags::SHAPED) != 0
            || self.cell.len > FEW_ENTRIES
    }

    /// The tag of the cell.
    #[inline]
    pub(super) fn tag(&self) -> u8 {
        self.cell.tag
    }

    /// The index of the cell.
    #[inline]
    pub(crate) fn index(&self) -> u32 {
        self.index
    }

    /// The value of the cell, which must not be absent.
    #[inline(always)]
    pub(crate) fn present(&self) -> Value<'a> {
        self.record.present(self.cell, self.index)
    }

    /// The value of the cell. `None` for a field that is not set.
    #[inline]
    pub(crate) fn value(&self) -> Option<Value<'a>> {
        self.record.decoded(self.cell, self.index)
    }

    /// Whether the cell has a value that is not an error.
    #[inline]
    pub(crate) fn is_good(&self) -> bool {
        self.cell.tag != Tag::Absent as u8 && self.cell.tag != Tag::Error as u8
    }

    /// Moves to a field of the map or struct. Returns false if there is none. `hint` is the position to try first, and
    /// is set to the position found.
    #[inline(always)]
    pub(crate) fn enter(&mut self, name: &str, hint: &mut u32) -> bool {
        if self.cell.is_shaped() {
            return self.enter_shaped(name, hint);
        }
        if let Some([key, value]) = self.pair(*hint)
            && self.record.text_is(key, name)
        {
            self.index = self.cell.value_index(*hint);
            self.cell = Cell::decode(value);
            return true;
        }
        self.search(name, hint)
    }

    /// As [`Self::enter`], for a value with a shape. The names are in the shape, not in the record.
    #[inline]
    fn enter_shaped(&mut self, name: &str, hint: &mut u32) -> bool {
        let names = self.record.shapes.names(self.cell.number).unwrap_or_default();
        let is = |known: &str| ops::same_bytes(known.as_bytes(), name.as_bytes());
        if !names.get(*hint as usize).is_some_and(|known| is(known)) {
            let Ok(position) = names.binary_search_by(|known| (**known).cmp(name)) else { return false };
            *hint = position as u32;
        }
        self.index = self.cell.value_index(*hint);
        let Some(value) = self.record.cell(self.index) else { return false };
        self.cell = value;
        true
    }

    /// As [`Self::enter`], for a field that is not at the position of the hint.
    #[inline(never)]
    fn search(&mut self, name: &str, hint: &mut u32) -> bool {
        let Some(position) = position(self.record, self.cell, self.pairs(), name) else { return false };
        let Some([_, value]) = self.pair(position) else { return false };
        *hint = position;
        self.index = self.cell.value_index(position);
        self.cell = Cell::decode(value);
        true
    }

    /// The key and value cells at a position.
    #[inline]
    fn pair(&self, position: u32) -> Option<&'a [[u8; CELL]; 2]> {
        if position >= self.cell.len {
            return None;
        }
        let first = self.cell.payload as usize;
        self.record.cells.get(first.wrapping_add(position as usize * 2)..)?.first_chunk()
    }

    /// Key and value cells.
    #[inline]
    fn pairs(&self) -> &'a [[[u8; CELL]; 2]] {
        let start = self.cell.payload as usize;
        let cells = self.record.cells.get(start..start.wrapping_add(self.cell.len as usize * 2));
        cells.unwrap_or_default().as_chunks::<2>().0
    }
}

/// The position of a field. Searches all of them.
fn position(record: &Record<'_>, cell: Cell, pairs: &[[[u8; CELL]; 2]], name: &str) -> Option<u32> {
    let found = if cell.flags & flags::SORTED != 0 && pairs.len() > FEW_ENTRIES as usize {
        pairs.binary_search_by(|[key, _]| record.text(Cell::decode(key)).cmp(name)).ok()
    } else {
        pairs.iter().position(|[key, _]| record.text_is(key, name))
    };
    found.map(|position| position as u32)
}
