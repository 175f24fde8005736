//! String constants of a prefilter.

use foldhash::HashMap;

use crate::plan::{Names, Span};

/// A string constant: a range of the buffer that all constants of a prefilter share.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[repr(C, packed(2))]
pub(super) struct StringRef {
    start: u32,
    len: u16,
}

impl StringRef {
    #[inline]
    pub(super) fn bytes(self, buffer: &str) -> &[u8] {
        let start = self.start as usize;
        buffer.as_bytes().get(start..start + usize::from(self.len)).unwrap_or_default()
    }

    #[inline]
    pub(super) fn get(self, buffer: &str) -> &str {
        let start = self.start as usize;
        buffer.get(start..start + usize::from(self.len)).unwrap_or_default()
    }
}

/// Sorted, without duplicates.
pub(super) type StringSet = Box<[StringRef]>;

/// Collects constants. Equal ones are stored once.
#[derive(Default)]
pub(super) struct StringPool {
    strings: Names,
    sets: Vec<StringSet>,
    set_indexes: HashMap<StringSet, u32>,
}

impl StringPool {
    /// `None` if the string is longer than a [`StringRef`] can describe.
    pub(super) fn add(&mut self, string: &str) -> Option<StringRef> {
        let Span { first, len } = self.strings.add(string).range();
        Some(StringRef { start: first, len: u16::try_from(len).ok()? })
    }

    /// Returns the index of the set.
    pub(super) fn add_set<'t>(&mut self, strings: impl IntoIterator<Item = &'t str>) -> Option<u32> {
        let mut strings: Vec<&str> = strings.into_iter().collect();
        strings.sort_unstable();
        strings.dedup();
        let set = strings.into_iter().map(|string| self.add(string)).collect::<Option<StringSet>>()?;
        let sets = &mut self.sets;
        Some(*self.set_indexes.entry(set).or_insert_with_key(|set| {
            sets.push(set.clone());
            sets.len() as u32 - 1
        }))
    }

    /// Returns the buffer and the sets.
    pub(super) fn finish(self) -> (Box<str>, Box<[StringSet]>) {
        (self.strings.finish(), self.sets.into())
    }
}
