//! Copies of a struct with fields added or left out, for values that upstream composes from parts.

use bumpalo::Bump;
use bumpalo::collections::{String, Vec};

use super::shapes::NONE;
use super::{CELL, Cell, Record, RecordRef, Tag, flags};
use crate::value::Value;

/// A change to a struct.
#[derive(Clone, Copy, Debug)]
pub enum Edit<'e> {
    /// Leaves out the field of this name.
    Drop(&'e str),
    /// Leaves out inner fields of the field of this name. There can be one such edit for each field.
    DropInner(&'e str, &'e [&'e str]),
    /// Adds a value with these string fields: a typed struct to a typed struct, and a plain map to a plain map. There must
    /// be no field of this name yet.
    Add(&'e str, &'e [(&'e str, &'e str)]),
}

impl<'a> RecordRef<'a> {
    /// Copies this map or struct into a record of its own, and applies the edits to the copy. Takes time linear in its
    /// size.
    pub fn with_edits(&self, arena: &'a Bump, edits: &[Edit<'_>]) -> Value<'a> {
        let mut copy = Copy { cells: Vec::new_in(arena), heap: String::new_in(arena), from: self.record };
        copy.struct_with(self.header(), edits);
        let record: &'a Record<'a> = arena.alloc(Record {
            cells: copy.cells.into_bump_slice(),
            heap: copy.heap.into_bump_str(),
            shapes: &NONE,
            roots: 1,
            // Prefilters do not read copies.
            longest: u32::MAX,
            largest: u32::MAX,
            reflexive: self.record.reflexive,
            plain: self.record.plain,
        });
        record.root(0).unwrap_or(Value::Null)
    }
}

struct Copy<'a> {
    cells: Vec<'a, [u8; CELL]>,
    heap: String<'a>,
    from: &'a Record<'a>,
}

/// A cell to copy.
struct PendingCopy<'e> {
    /// The cell's index in the original record.
    from: u32,
    /// The cell's index in the copy.
    to: usize,
    /// The fields to leave out.
    drop: &'e [&'e str],
}

impl<'a> Copy<'a> {
    fn struct_with<'e>(&mut self, source: Cell, edits: &[Edit<'e>]) {
        let dropped = |name: &str| edits.iter().any(|edit| matches!(edit, Edit::Drop(drop) if *drop == name));
        let inner = |name: &str| {
            let names = edits.iter().find_map(|edit| match edit {
                Edit::DropInner(outer, inner) if *outer == name => Some(*inner),
                _ => None,
            });
            names.unwrap_or_default()
        };
        let bump = self.cells.bump();
        let mut pending: Vec<'_, PendingCopy<'_>> = Vec::new_in(bump);
        self.cells.push([0; CELL]);
        let first = self.cells.len();
        for (name, value) in entries(self.from, source) {
            if !dropped(name) {
                self.pair(name, &mut pending, value, inner(name));
            }
        }
        for edit in edits {
            if let Edit::Add(name, _) = edit {
                self.added(name);
            }
        }
        // The fields of added structs come after all fields of this struct.
        let pairs = (self.cells.len() - first) / 2;
        let root = container(Cell { flags: source.flags & !flags::SORTED, ..source }, pairs, first);
        self.set(0, root);
        self.children_of_added(root, edits);
        while let Some(next) = pending.pop() {
            self.copy(next, &mut pending);
        }
    }

    /// Adds a key, and a cell that will become the copy of `value`.
    fn pair<'e>(&mut self, name: &str, pending: &mut Vec<'_, PendingCopy<'e>>, value: u32, drop: &'e [&'e str]) {
        let key = self.string(Tag::String, 0, name);
        self.cells.push(encode(key));
        pending.push(PendingCopy { from: value, to: self.cells.len(), drop });
        self.cells.push([0; CELL]);
    }

    /// Adds a key, and a cell that [`Self::children_of_added`] fills.
    fn added(&mut self, name: &str) {
        let key = self.string(Tag::String, 0, name);
        self.cells.push(encode(key));
        self.cells.push([0; CELL]);
    }

    fn children_of_added(&mut self, root: Cell, edits: &[Edit<'_>]) {
        let added = edits.iter().filter_map(|edit| match edit {
            Edit::Add(_, fields) => Some(*fields),
            _ => None,
        });
        // The added structs are the last fields.
        let count = added.clone().count();
        let mut at = (self.cells.len().saturating_sub(2 * count)).max(root.payload as usize) + 1;
        for fields in added {
            self.set(at, container(Cell { number: 0, ..root }, fields.len(), self.cells.len()));
            for (name, value) in fields {
                for text in [name, value] {
                    let cell = self.string(Tag::String, 0, text);
                    self.cells.push(encode(cell));
                }
            }
            at += 2;
        }
    }

    fn copy<'e>(&mut self, next: PendingCopy<'e>, pending: &mut Vec<'_, PendingCopy<'e>>) {
        let Some(cell) = self.from.cell(next.from) else { return };
        let copied = match Tag::of(cell.tag) {
            Some(tag @ (Tag::String | Tag::Error)) => {
                let copied = self.string(tag, cell.flags, self.from.text(cell));
                self.heap.push_str(self.from.nanoseconds(cell));
                copied
            }
            Some(Tag::List) => {
                let start = self.cells.len();
                for index in 0..cell.len {
                    pending.push(PendingCopy {
                        from: (cell.payload as u32).wrapping_add(index),
                        to: self.cells.len(),
                        drop: &[],
                    });
                    self.cells.push([0; CELL]);
                }
                container(cell, cell.len as usize, start)
            }
            Some(Tag::Map | Tag::Struct) => {
                let start = self.cells.len();
                for (name, value) in entries(self.from, cell) {
                    if !next.drop.contains(&name) {
                        self.pair(name, pending, value, &[]);
                    }
                }
                container(cell, (self.cells.len() - start) / 2, start)
            }
            _ => Cell { number: 0, ..cell },
        };
        self.set(next.to, copied);
    }

    fn string(&mut self, tag: Tag, flags: u8, text: &str) -> Cell {
        let payload = self.heap.len() as u64;
        self.heap.push_str(text);
        Cell { tag: tag as u8, flags, number: 0, len: text.len() as u32, payload }
    }

    fn set(&mut self, index: usize, cell: Cell) {
        if let Some(slot) = self.cells.get_mut(index) {
            *slot = encode(cell);
        }
    }
}

/// The names and value cells of the fields that are set.
fn entries<'a>(record: &'a Record<'a>, parent: Cell) -> impl Iterator<Item = (&'a str, u32)> {
    let set = move |position: u32| {
        let value = parent.value_index(position);
        let is_set = record.cell(value).is_some_and(|cell| cell.tag != Tag::ABSENT);
        is_set.then(|| (record.key(parent, position), value))
    };
    (0..parent.len).filter_map(set)
}

/// A list, map or struct of the copy. It has no shape. Of the numbers only that of a Go type is valid in another record.
fn container(source: Cell, len: usize, first: usize) -> Cell {
    let number = if source.tag == Tag::STRUCT && !source.is_shaped() { source.number } else { 0 };
    Cell { tag: source.tag, flags: source.flags & !flags::SHAPED, number, len: len as u32, payload: first as u64 }
}

fn encode(cell: Cell) -> [u8; CELL] {
    let [n0, n1] = cell.number.to_le_bytes();
    let [l0, l1, l2, l3] = cell.len.to_le_bytes();
    let [p0, p1, p2, p3, p4, p5, p6, p7] = cell.payload.to_le_bytes();
    [cell.tag, cell.flags, n0, n1, l0, l1, l2, l3, p0, p1, p2, p3, p4, p5, p6, p7]
}
