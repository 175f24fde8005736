//! The record format, in which Go passes objects to Rust. Records are read in place. `docs/reference/record-format.md` defines
//! them.

mod child;
mod edit;
mod owned;
mod parse;
mod place;
mod shapes;
#[cfg(test)]
mod tests;

pub(crate) use child::Child;
pub use edit::Edit;
pub use owned::OwnedRecord;
pub use parse::RecordError;
pub(crate) use place::Place;
pub use shapes::Shapes;

use bumpalo::Bump;

use crate::ops;
use crate::value::{EvalError, Value};

/// Bytes per cell.
pub const CELL: usize = 16;

/// The first word of a record: the format and its version.
pub const MAGIC: u32 = 0x3152_4743; // "CGR1", little-endian

/// The most entries of a map that its writer need not sort.
pub(crate) const MAX_UNSORTED: u32 = 256;

/// The kind of a cell (byte 0).
#[repr(u8)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tag {
    /// A field that is declared but not set.
    Absent = 0,
    /// `null`
    Null = 1,
    /// The payload is 0 or 1.
    Bool = 2,
    /// The payload is an `i64`.
    Int = 3,
    /// The payload is a `u64`.
    Uint = 4,
    /// The payload is the bits of an `f64`.
    Double = 5,
    /// `len` bytes of UTF-8 at heap offset `payload`.
    String = 6,
    /// `len` cells from cell index `payload`.
    List = 7,
    /// `len` entries from cell index `payload`, each a key cell and a value cell.
    Map = 8,
    /// As `Map`, for a Go struct.
    Struct = 9,
    /// A value that is an error upstream. The message is stored as in `String`.
    Error = 10,
}

impl Tag {
    // The tags as bytes, for use in patterns.
    pub(crate) const ABSENT: u8 = Tag::Absent as u8;
    pub(crate) const NULL: u8 = Tag::Null as u8;
    pub(crate) const BOOL: u8 = Tag::Bool as u8;
    pub(crate) const INT: u8 = Tag::Int as u8;
    const UINT: u8 = Tag::Uint as u8;
    const DOUBLE: u8 = Tag::Double as u8;
    pub(crate) const STRING: u8 = Tag::String as u8;
    pub(crate) const LIST: u8 = Tag::List as u8;
    pub(crate) const MAP: u8 = Tag::Map as u8;
    pub(crate) const STRUCT: u8 = Tag::Struct as u8;
    pub(crate) const ERROR: u8 = Tag::Error as u8;

    pub(crate) fn of(byte: u8) -> Option<Tag> {
        Some(match byte {
            0 => Tag::Absent,
            1 => Tag::Null,
            2 => Tag::Bool,
            3 => Tag::Int,
            4 => Tag::Uint,
            5 => Tag::Double,
            6 => Tag::String,
            7 => Tag::List,
            8 => Tag::Map,
            9 => Tag::Struct,
            10 => Tag::Error,
            _ => return None,
        })
    }
}

/// Flag bits of a cell (byte 1).
pub mod flags {
    /// Upstream reads the list or map from a Go type by reflection (its `reflectSchemalessTyped*` values). Operators
    /// are then strict about the types of their operands.
    pub const TYPED: u8 = 1;
    /// The string is a `resource.Quantity`. Equality of whole structs compares it by value.
    pub const QUANTITY: u8 = 2;
    /// The string is a `metav1.Time` or `MicroTime`. Equality of whole structs compares it as an instant.
    pub const TIME: u8 = 4;
    /// The keys of the map are sorted bytewise.
    pub const SORTED: u8 = 8;
    /// The string or null is a Go `[]byte`. Equality of whole structs takes nil for an empty one.
    pub const BYTES: u8 = 16;
    /// The map or struct has a [shape](super::Shapes): its children are values without keys.
    pub const SHAPED: u8 = 32;
    /// The uint is no value, but the hash of a text of raw JSON. Equality of whole structs compares it between records.
    pub(crate) const RAW_HASH: u8 = 64;
}

/// A record whose bytes [`Record::parse`] has checked.
#[derive(Clone, Copy)]
pub struct Record<'a> {
    cells: &'a [[u8; CELL]],
    heap: &'a str,
    shapes: &'a Shapes,
    roots: u32,
    /// Elements or entries of the longest list, map or struct. Values with a shape do not count: nothing loops over them.
    longest: u32,
    /// The most bytes, elements or entries of any value.
    largest: u32,
    /// Whether each value equals itself. NaN does not, and errors need not.
    reflexive: bool,
    /// See [`Record::plain`].
    plain: bool,
}

/// One cell, decoded.
#[derive(Clone, Copy)]
pub(crate) struct Cell {
    pub(crate) tag: u8,
    flags: u8,
    /// The number of the shape or, without one, that of the struct's Go type or of the value's raw JSON.
    number: u16,
    pub(crate) len: u32,
    pub(crate) payload: u64,
}

impl Cell {
    /// Whether it has a shape.
    #[inline]
    fn is_shaped(self) -> bool {
        self.flags & flags::SHAPED != 0
    }

    /// The number of its shape, if it has one.
    #[inline]
    pub(crate) fn shape(self) -> Option<u16> {
        self.is_shaped().then_some(self.number)
    }

    /// The index of the value at a position of a map or struct.
    #[inline]
    pub(crate) fn value_index(self, position: u32) -> u32 {
        let first = self.payload as u32;
        if self.is_shaped() {
            first.wrapping_add(position)
        } else {
            first.wrapping_add(position.wrapping_mul(2)).wrapping_add(1)
        }
    }

    /// Whether fields of the map or struct may be absent.
    #[inline]
    fn may_have_gaps(self) -> bool {
        self.tag == Tag::STRUCT || self.is_shaped()
    }

    #[inline]
    fn decode(bytes: &[u8; CELL]) -> Cell {
        // Two loads. Decoding each field from its own bytes would compile to sixteen.
        let cell = u128::from_le_bytes(*bytes);
        let (head, payload) = (cell as u64, (cell >> 64) as u64);
        Cell {
            tag: head as u8,
            flags: (head >> 8) as u8,
            number: (head >> 16) as u16,
            len: (head >> 32) as u32,
            payload,
        }
    }
}

impl<'a> Record<'a> {
    /// The same record, but lists, maps and structs count as plain values: what upstream gets if it first converts an
    /// object to an unstructured one.
    #[must_use]
    pub fn plain(self) -> Record<'a> {
        Record { plain: true, ..self }
    }

    /// Number of root cells.
    pub fn roots(&self) -> u32 {
        self.roots
    }

    /// The tag of a root, or [`Tag::Absent`] if there is no such root.
    pub fn root_tag(&self, index: u32) -> Tag {
        if index < self.roots { self.tag(index).unwrap_or(Tag::Absent) } else { Tag::Absent }
    }

    /// Elements or entries of the longest list, map or struct. Values with a shape do not count: nothing loops over them.
    #[inline]
    pub(crate) fn longest(&self) -> u32 {
        self.longest
    }

    /// The most bytes, elements or entries of any value.
    #[inline]
    pub(crate) fn largest(&self) -> u32 {
        self.largest
    }

    /// The value of a root. `None` if there is no such root or if it is [`Tag::Absent`].
    pub fn root(&'a self, index: u32) -> Option<Value<'a>> {
        if index < self.roots { self.value(index) } else { None }
    }

    /// The tag of a cell.
    #[inline]
    pub(crate) fn tag(&self, index: u32) -> Option<Tag> {
        Tag::of(self.cell(index)?.tag)
    }

    #[inline]
    pub(crate) fn cell(&self, index: u32) -> Option<Cell> {
        self.cells.get(index as usize).map(Cell::decode)
    }

    /// The string in a string cell.
    #[inline]
    pub(crate) fn text(&self, cell: Cell) -> &'a str {
        let start = cell.payload as usize;
        // `Record::parse` has checked the range.
        self.heap.get(start..start.wrapping_add(cell.len as usize)).unwrap_or_default()
    }

    /// As [`Self::text`], but without checking for character boundaries again.
    #[inline]
    pub(crate) fn bytes(&self, cell: Cell) -> &'a [u8] {
        let start = cell.payload as usize;
        self.heap.as_bytes().get(start..start.wrapping_add(cell.len as usize)).unwrap_or_default()
    }

    /// The nine digits that follow the text of a time. Empty for other cells.
    fn nanoseconds(&self, cell: Cell) -> &'a str {
        if cell.flags & flags::TIME == 0 {
            return "";
        }
        let start = (cell.payload as usize).wrapping_add(cell.len as usize);
        self.heap.get(start..start.wrapping_add(9)).unwrap_or_default()
    }

    /// The key at a position of a map or struct.
    #[inline]
    fn key(&self, parent: Cell, position: u32) -> &'a str {
        if parent.is_shaped() {
            let names = self.shapes.names(parent.number).unwrap_or_default();
            return names.get(position as usize).map_or("", |name| name);
        }
        let index = (parent.payload as u32).wrapping_add(position.wrapping_mul(2));
        self.cell(index).map_or("", |cell| self.text(cell))
    }

    /// Whether a string cell contains this string.
    #[inline]
    fn text_is(&self, cell: &[u8; CELL], text: &str) -> bool {
        let cell = Cell::decode(cell);
        if cell.len as usize != text.len() {
            return false;
        }
        let start = cell.payload as usize;
        let known = self.heap.as_bytes().get(start..start.wrapping_add(text.len()));
        known.is_some_and(|known| ops::same_bytes(known, text.as_bytes()))
    }

    /// The value in a cell, or `None` if the cell is absent.
    #[inline]
    fn value(&'a self, index: u32) -> Option<Value<'a>> {
        self.decoded(self.cell(index)?, index)
    }

    /// As [`Self::value`], for a cell that has been decoded.
    #[inline]
    fn decoded(&'a self, cell: Cell, index: u32) -> Option<Value<'a>> {
        if cell.tag == Tag::ABSENT { None } else { Some(self.present(cell, index)) }
    }

    /// As [`Self::decoded`], for a cell that is not absent. Callers that know this avoid the `Option`, which costs more
    /// than reading the value.
    #[inline(always)]
    fn present(&'a self, cell: Cell, index: u32) -> Value<'a> {
        match cell.tag {
            Tag::BOOL => Value::Bool(cell.payload != 0),
            Tag::INT => Value::Int(cell.payload as i64),
            Tag::UINT => Value::Uint(cell.payload),
            Tag::DOUBLE => Value::Double(f64::from_bits(cell.payload)),
            Tag::STRING => Value::String(self.text(cell)),
            Tag::LIST | Tag::MAP | Tag::STRUCT => Value::Record(RecordRef { record: self, cell: index }),
            Tag::ERROR => Value::Error(EvalError { message: self.text(cell) }),
            _ => Value::Null,
        }
    }
}

/// A list, map or struct inside a record.
#[derive(Clone, Copy)]
pub struct RecordRef<'a> {
    record: &'a Record<'a>,
    cell: u32,
}

impl<'a> RecordRef<'a> {
    /// The value in a cell with a list, map or struct.
    #[inline]
    pub(crate) fn new(record: &'a Record<'a>, cell: u32) -> RecordRef<'a> {
        RecordRef { record, cell }
    }

    #[inline]
    fn header(&self) -> Cell {
        self.record.cell(self.cell).unwrap_or(Cell { tag: Tag::List as u8, flags: 0, number: 0, len: 0, payload: 0 })
    }

    /// The tag: [`Tag::List`], [`Tag::Map`] or [`Tag::Struct`].
    pub fn tag(&self) -> Tag {
        match Tag::of(self.header().tag) {
            Some(Tag::Struct) if self.record.plain => Tag::Map,
            tag => tag.unwrap_or(Tag::List),
        }
    }

    /// Whether it is a list.
    #[inline]
    pub fn is_list(&self) -> bool {
        self.header().tag == Tag::List as u8
    }

    /// Whether upstream reads it from a Go type by reflection: see [`flags::TYPED`].
    #[inline]
    pub fn is_typed(&self) -> bool {
        self.header().flags & flags::TYPED != 0 && !self.record.plain
    }

    /// Whether it is a Go struct.
    pub fn is_struct(&self) -> bool {
        let header = self.header();
        header.tag == Tag::Struct as u8 && header.flags & flags::TYPED != 0 && !self.record.plain
    }

    /// Identifies the Go struct's type within the process. 0 if the type is unknown or if this is not a struct.
    pub(crate) fn go_type(&self) -> u16 {
        let header = self.header();
        if header.is_shaped() || self.record.plain { 0 } else { header.number }
    }

    /// Its tag, its flags, and the number of its shape or Go type.
    pub(crate) fn type_bytes(&self) -> [u8; 4] {
        let Cell { tag, flags, number, .. } = self.header();
        let [low, high] = number.to_le_bytes();
        [tag, flags, low, high]
    }

    /// Whether it is in this record.
    #[inline]
    pub(crate) fn is_in(&self, record: &Record<'a>) -> bool {
        std::ptr::eq(self.record, record)
    }

    /// Whether both are in the same record.
    pub(crate) fn shares_record(&self, other: &RecordRef<'_>) -> bool {
        std::ptr::addr_eq(self.record, other.record)
    }

    /// The index of its cell.
    #[inline]
    pub(crate) fn cell_index(&self) -> u32 {
        self.cell
    }

    /// The value in another cell of the same record. The cell must not be absent.
    #[inline]
    pub(crate) fn value_at(&self, index: u32) -> Value<'a> {
        match self.record.cell(index) {
            Some(cell) => self.record.present(cell, index),
            None => Value::Null,
        }
    }

    /// Whether both are the same cell of the same record.
    pub(crate) fn same(&self, other: &RecordRef<'a>) -> bool {
        std::ptr::eq(self.record, other.record) && self.cell == other.cell
    }

    /// Whether both are the same cell, and so equal without a look at their parts.
    pub(crate) fn is_identical(&self, other: &RecordRef<'a>) -> bool {
        self.same(other) && self.record.reflexive
    }

    /// Number of elements or entries.
    #[inline]
    pub fn len(&self) -> usize {
        let header = self.header();
        if header.may_have_gaps() {
            let present = |i: &u32| self.entry_value(header, *i).is_some();
            return (0..header.len).filter(present).count();
        }
        header.len as usize
    }

    /// Number of positions, including those of fields that are not set.
    pub(crate) fn stored_len(&self) -> usize {
        self.header().len as usize
    }

    /// The entries that the search for a key reads one by one, if there can be many. Writers should sort large maps.
    pub(crate) fn searched_entries(&self) -> usize {
        let header = self.header();
        let is_short = header.flags & (flags::SORTED | flags::SHAPED) != 0 || header.len <= MAX_UNSORTED;
        if is_short { 0 } else { header.len as usize }
    }

    /// Whether it has no elements or entries.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The element of a list.
    #[inline]
    pub fn element(&self, index: usize) -> Option<Value<'a>> {
        let header = self.header();
        if index >= header.len as usize {
            return None;
        }
        self.record.value((header.payload as u32).wrapping_add(index as u32))
    }

    /// The value under a key of a map or struct.
    #[inline]
    pub fn field(&self, name: &str) -> Option<Value<'a>> {
        let mut place = Place::of(*self);
        if place.enter(name, &mut 0) { place.value() } else { None }
    }

    /// Whether a map or struct has this key. `None` if its value is an error.
    #[inline]
    pub(crate) fn has_key(&self, name: &str) -> Option<bool> {
        let mut place = Place::of(*self);
        if !place.enter(name, &mut 0) {
            return Some(false);
        }
        match place.tag() {
            Tag::ERROR => None,
            tag => Some(tag != Tag::ABSENT),
        }
    }

    /// The first position of a string in the list.
    #[inline]
    pub(crate) fn position_of(&self, text: &str) -> Option<usize> {
        let header = self.header();
        let first = header.payload as usize;
        let cells = self.record.cells.get(first..first.wrapping_add(header.len as usize)).unwrap_or_default();
        cells.iter().position(|cell| Cell::decode(cell).tag == Tag::STRING && self.record.text_is(cell, text))
    }

    /// The elements of the list.
    pub(crate) fn elements(&self) -> RecordElements<'a> {
        let header = self.header();
        let first = header.payload as u32;
        RecordElements { record: self.record, next: first, end: first.wrapping_add(header.len) }
    }

    /// The entries of a map or struct, in the order in which they are stored.
    pub(crate) fn entries(&self) -> RecordEntries<'a> {
        let header = self.header();
        RecordEntries { record: self.record, header, positions: 0..header.len }
    }

    /// Key and value at a position. `None` past the end and for a field that is not set.
    pub fn entry(&self, position: usize) -> Option<(&'a str, Value<'a>)> {
        let header = self.header();
        let position = u32::try_from(position).ok().filter(|&position| position < header.len)?;
        Some((self.record.key(header, position), self.entry_value(header, position)?))
    }

    /// The positions sorted by key, without those of fields that are not set. `None` if that is each position in its
    /// order.
    pub(crate) fn order(&self, arena: &'a Bump) -> Option<&'a [u32]> {
        let header = self.header();
        let sorted = header.flags & flags::SORTED != 0
            || (1..header.len).all(|i| self.record.key(header, i - 1) <= self.record.key(header, i));
        let gaps = header.may_have_gaps() && self.len() != header.len as usize;
        if sorted && !gaps {
            return None;
        }
        let present = (0..header.len).filter(|&i| self.entry_value(header, i).is_some());
        let mut order = bumpalo::collections::Vec::from_iter_in(present, arena);
        order.sort_unstable_by_key(|&i| self.record.key(header, i));
        Some(order.into_bump_slice())
    }

    #[inline]
    fn entry_value(&self, header: Cell, position: u32) -> Option<Value<'a>> {
        self.record.value(header.value_index(position))
    }
}

/// Iterates over the entries of a map or struct, without fields that are not set.
pub(crate) struct RecordEntries<'a> {
    record: &'a Record<'a>,
    header: Cell,
    positions: std::ops::Range<u32>,
}

impl<'a> Iterator for RecordEntries<'a> {
    type Item = (&'a str, Value<'a>);

    #[inline(always)]
    fn next(&mut self) -> Option<Self::Item> {
        loop {
            let position = self.positions.next()?;
            let index = self.header.value_index(position);
            let cell = self.record.cell(index)?;
            if cell.tag != Tag::ABSENT {
                return Some((self.record.key(self.header, position), self.record.present(cell, index)));
            }
        }
    }
}

/// Iterates over the elements of a list.
pub(crate) struct RecordElements<'a> {
    record: &'a Record<'a>,
    next: u32,
    end: u32,
}

impl<'a> Iterator for RecordElements<'a> {
    type Item = Value<'a>;

    #[inline]
    fn next(&mut self) -> Option<Value<'a>> {
        if self.next >= self.end {
            return None;
        }
        self.next += 1;
        self.record.value(self.next - 1)
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        let left = self.end.saturating_sub(self.next) as usize;
        (left, Some(left))
    }
}
