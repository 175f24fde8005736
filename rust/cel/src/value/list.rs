//! Lists, and a common view of all their representations.

use super::Value;
use crate::plan::Constant;
use crate::record::{RecordElements, RecordRef};

/// Two lists joined to one; neither is empty. As in cel-go, joining takes constant time, and reading an element
/// descends to the list that contains it.
pub struct ConcatList<'a> {
    left: ListView<'a>,
    right: ListView<'a>,
    len: usize,
    depth: u32,
}

/// The maximum depth of joined lists. Deeper ones are copied.
const MAX_CONCAT_DEPTH: u32 = 1000;

impl<'a> ConcatList<'a> {
    /// Joins two lists. `None` if the result would be too deep or too long.
    pub(crate) fn join(left: ListView<'a>, right: ListView<'a>) -> Option<ConcatList<'a>> {
        let depth = left.depth().max(right.depth()) + 1;
        let len = left.len().checked_add(right.len())?;
        (depth <= MAX_CONCAT_DEPTH).then_some(ConcatList { left, right, len, depth })
    }

    /// The two lists.
    pub(crate) fn halves(&self) -> [ListView<'a>; 2] {
        [self.left, self.right]
    }

    fn get(&self, index: usize) -> Option<Value<'a>> {
        let mut list = self;
        let mut index = index;
        loop {
            let split = list.left.len();
            let side = if index < split {
                list.left
            } else {
                index -= split;
                list.right
            };
            match side {
                ListView::Concat(inner) => list = inner,
                other => return other.get(index),
            }
        }
    }
}

/// A constant list in the program. No element is a map, so reading it needs no arena.
#[derive(Clone, Copy)]
pub struct ConstantList<'a>(&'a [Constant]);

impl<'a> ConstantList<'a> {
    pub(crate) fn new(elements: &'a [Constant]) -> Self {
        ConstantList(elements)
    }

    pub(crate) fn elements(self) -> &'a [Constant] {
        self.0
    }

    /// Whether both are the same list in the program.
    pub(crate) fn same(self, other: Self) -> bool {
        std::ptr::eq(self.0, other.0)
    }
}

/// A view of a list, which reads all representations.
#[derive(Clone, Copy)]
pub enum ListView<'a> {
    /// Elements in memory.
    Slice(&'a [Value<'a>]),
    /// Elements in the program.
    Constants(ConstantList<'a>),
    /// Two joined lists.
    Concat(&'a ConcatList<'a>),
    /// Elements in a record.
    Record(RecordRef<'a>),
}

impl<'a> ListView<'a> {
    /// The view of `value`, if it is a list.
    #[inline]
    pub fn of(value: Value<'a>) -> Option<ListView<'a>> {
        match value {
            Value::List(elements) => Some(ListView::Slice(elements)),
            Value::Constants(list) => Some(ListView::Constants(list)),
            Value::Concat(list) => Some(ListView::Concat(list)),
            Value::Record(record) if record.is_list() => Some(ListView::Record(record)),
            _ => None,
        }
    }

    /// The list as a value.
    pub fn value(self) -> Value<'a> {
        match self {
            ListView::Slice(elements) => Value::List(elements),
            ListView::Constants(list) => Value::Constants(list),
            ListView::Concat(list) => Value::Concat(list),
            ListView::Record(record) => Value::Record(record),
        }
    }

    /// The number of elements.
    #[inline]
    pub fn len(&self) -> usize {
        match self {
            ListView::Slice(elements) => elements.len(),
            ListView::Constants(list) => list.0.len(),
            ListView::Concat(list) => list.len,
            ListView::Record(record) => record.len(),
        }
    }

    /// Whether there are no elements.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The element at `index`.
    #[inline]
    pub fn get(&self, index: usize) -> Option<Value<'a>> {
        match self {
            ListView::Slice(elements) => elements.get(index).copied(),
            ListView::Constants(list) => list.0.get(index)?.in_place(),
            ListView::Concat(list) => list.get(index),
            ListView::Record(record) => record.element(index),
        }
    }

    /// The elements in order.
    pub fn iter(&self) -> ListIter<'a> {
        ListIter(match *self {
            ListView::Slice(elements) => Elements::Slice(elements.iter()),
            ListView::Record(record) => Elements::Record(record.elements()),
            list => Elements::Other { list, next: 0, len: list.len() },
        })
    }

    /// Whether upstream reads the list by reflection. Such a list is strict about the types of operands.
    pub fn is_typed(&self) -> bool {
        matches!(self, ListView::Record(record) if record.is_typed())
    }

    /// How many elements of other lists can be read in the time that one of this list takes.
    pub(crate) fn reading_effort(&self) -> usize {
        1 + self.depth() as usize / 2
    }

    fn depth(&self) -> u32 {
        match self {
            ListView::Concat(list) => list.depth,
            _ => 0,
        }
    }
}

/// Iterates over a list's elements.
pub struct ListIter<'a>(Elements<'a>);

enum Elements<'a> {
    Slice(std::slice::Iter<'a, Value<'a>>),
    Record(RecordElements<'a>),
    Other { list: ListView<'a>, next: usize, len: usize },
}

impl<'a> Iterator for ListIter<'a> {
    type Item = Value<'a>;

    #[inline]
    fn next(&mut self) -> Option<Value<'a>> {
        match &mut self.0 {
            Elements::Slice(elements) => elements.next().copied(),
            Elements::Record(elements) => elements.next(),
            Elements::Other { next, len, .. } if *next >= *len => None,
            Elements::Other { list, next, .. } => {
                *next += 1;
                list.get(*next - 1)
            }
        }
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        let left = match &self.0 {
            Elements::Slice(elements) => elements.len(),
            Elements::Record(elements) => elements.size_hint().0,
            Elements::Other { next, len, .. } => len - next,
        };
        (left, Some(left))
    }
}

impl ExactSizeIterator for ListIter<'_> {}
