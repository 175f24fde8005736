//! Small values that outlive their arena.

use bumpalo::Bump;

use super::{ConcatList, ListView, MapValue, Value};
use crate::record::RecordRef;

/// A copy of a value, which can refer to one record. Attached to an arena and to that record, it behaves as the original, except
/// that a list or map is [another key](crate::plan::Program::has_identity_keys) in a map.
#[derive(Debug)]
pub struct Detached {
    part: Part,
    bytes: usize,
}

#[derive(Debug)]
enum Part {
    Null,
    Bool(bool),
    Int(i64),
    String(Box<str>),
    List(Box<[Part]>),
    Concat(Box<[Part; 2]>),
    Map(Box<[(Part, Part)]>),
    /// The index of a cell.
    Record(u32),
}

impl Detached {
    /// The most that a value may take. This also bounds the depth of the recursions.
    pub const MAX_BYTES: usize = 4 << 10;

    /// `root` is any list or map of the record. `None` if the value is too large, or has other types than null, bool, int, string,
    /// list and map. It is also `None` for a constant list, which upstream can convert to Go in another way.
    pub fn new<'a>(value: Value<'a>, root: Value<'a>) -> Option<Detached> {
        let mut detaching = Detaching { root: record_of(root), bytes: 0 };
        Some(Detached { part: detaching.part(value)?, bytes: detaching.bytes })
    }

    /// The memory that it takes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Copies the value into an arena. `root` must be of a record with the same bytes as that of [`Self::new`].
    pub fn attach<'a>(&self, arena: &'a Bump, root: Value<'a>) -> Value<'a> {
        self.part.attach(arena, record_of(root))
    }
}

fn record_of(root: Value<'_>) -> Option<RecordRef<'_>> {
    if let Value::Record(record) = root { Some(record) } else { None }
}

struct Detaching<'a> {
    root: Option<RecordRef<'a>>,
    bytes: usize,
}

impl<'a> Detaching<'a> {
    fn part(&mut self, value: Value<'a>) -> Option<Part> {
        self.bytes += size_of::<Part>() + if let Value::String(text) = value { text.len() } else { 0 };
        Some(match value {
            _ if self.bytes > Detached::MAX_BYTES => return None,
            Value::Null => Part::Null,
            Value::Bool(bool) => Part::Bool(bool),
            Value::Int(int) => Part::Int(int),
            Value::String(text) => Part::String(text.into()),
            Value::List(elements) => Part::List(elements.iter().map(|it| self.part(*it)).collect::<Option<_>>()?),
            Value::Concat(list) => {
                let [left, right] = list.halves();
                Part::Concat(Box::new([self.part(left.value())?, self.part(right.value())?]))
            }
            Value::Map(map) => {
                let entries = map.entries.iter().map(|&(key, value)| Some((self.part(key)?, self.part(value)?)));
                Part::Map(entries.collect::<Option<_>>()?)
            }
            Value::Record(record) if record.shares_record(&self.root?) => Part::Record(record.cell_index()),
            _ => return None,
        })
    }
}

impl Part {
    fn attach<'a>(&self, arena: &'a Bump, root: Option<RecordRef<'a>>) -> Value<'a> {
        let attach = |part: &Part| part.attach(arena, root);
        match self {
            Part::Null => Value::Null,
            Part::Bool(bool) => Value::Bool(*bool),
            Part::Int(int) => Value::Int(*int),
            Part::String(text) => Value::String(arena.alloc_str(text)),
            Part::List(elements) => Value::List(arena.alloc_slice_fill_iter(elements.iter().map(attach))),
            Part::Concat(halves) => {
                let [left, right] = halves.each_ref().map(|half| ListView::of(attach(half)));
                let list = left.zip(right).and_then(|(left, right)| ConcatList::join(left, right));
                list.map_or(Value::Null, |list| Value::Concat(arena.alloc(list)))
            }
            Part::Map(entries) => {
                let entries = entries.iter().map(|(key, value)| (attach(key), attach(value)));
                Value::Map(MapValue::new(arena, arena.alloc_slice_fill_iter(entries)))
            }
            Part::Record(cell) => root.map_or(Value::Null, |root| root.value_at(*cell)),
        }
    }
}
