//! Remembers the values and costs of variables that depend only on the param, such as the prefixes among a list of images.

use std::cell::RefCell;

use bumpalo::Bump;
use celgate_cel::value::{Detached, Value};
use quick_cache::Weighter;
use quick_cache::unsync::Cache;

use super::variables::Evaluated;
use crate::serial::Serial;

/// Maximum bytes of all entries.
const BYTES: u64 = 256 << 10;
/// What an entry takes besides its value, with its share of the table.
const ENTRY_BYTES: u64 = 128;

/// The variables that one scratch has evaluated. It changes no result.
#[derive(Debug, Default)]
pub(crate) struct ParamVariables(RefCell<Option<Box<Cache<Key, Entry, ByBytes>>>>);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
struct Key {
    variable: Serial,
    param: Serial,
    /// A variable that exceeds the limit is an error for those that read it.
    cost_limit: u64,
}

#[derive(Debug)]
struct Entry {
    /// `None` if the value cannot be kept.
    value: Option<Detached>,
    cost: i64,
    steps: u64,
    reads: u64,
}

#[derive(Debug, Clone)]
struct ByBytes;

impl Weighter<Key, Entry> for ByBytes {
    fn weight(&self, _: &Key, entry: &Entry) -> u64 {
        ENTRY_BYTES + entry.value.as_ref().map_or(0, Detached::bytes) as u64
    }
}

/// The remembered variables of one evaluation.
#[derive(Clone, Copy)]
pub(crate) struct Remembered<'a> {
    pub(crate) cache: &'a ParamVariables,
    pub(crate) param: Serial,
    /// The value of `params`.
    pub(crate) root: Value<'a>,
    pub(crate) cost_limit: u64,
}

impl<'a> Remembered<'a> {
    fn key(&self, variable: Serial) -> Key {
        Key { variable, param: self.param, cost_limit: self.cost_limit }
    }

    pub(super) fn get(&self, variable: Serial, arena: &'a Bump) -> Option<Evaluated<'a>> {
        let cache = self.cache.0.borrow();
        let Entry { value, cost, steps, reads } = cache.as_ref()?.get(&self.key(variable))?;
        Some(Evaluated { value: value.as_ref()?.attach(arena, self.root), cost: *cost, steps: *steps, reads: *reads })
    }

    pub(super) fn set(&self, variable: Serial, Evaluated { value, cost, steps, reads }: Evaluated<'a>) {
        let mut cache = self.cache.0.borrow_mut();
        let entries = (BYTES / ENTRY_BYTES / 4) as usize;
        let cache = cache.get_or_insert_with(|| Box::new(Cache::with_weighter(entries, BYTES, ByBytes)));
        if !cache.contains_key(&self.key(variable)) {
            cache.insert(self.key(variable), Entry { value: Detached::new(value, self.root), cost, steps, reads });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The share of `count` variables that a loop over them finds, once it has run a few times.
    fn hit_rate(count: u64) -> f64 {
        let (cache, arena) = (ParamVariables::default(), Bump::new());
        let remembered = Remembered { cache: &cache, param: Serial::NONE, root: Value::Null, cost_limit: 1 };
        let variables: Vec<Serial> = (0..count).map(|_| Serial::next()).collect();
        let is_found = |variable: &&Serial| {
            let found = remembered.get(**variable, &arena).is_some();
            remembered.set(**variable, Evaluated { value: Value::Null, cost: 1, steps: 0, reads: 0 });
            found
        };
        let [.., found] = [(); 4].map(|()| variables.iter().filter(is_found).count());
        found as f64 / count as f64
    }

    #[test]
    fn twice_as_many_variables_as_fit_are_found_in_part() {
        let fitting = BYTES / (ENTRY_BYTES + Detached::new(Value::Null, Value::Null).unwrap().bytes() as u64);
        assert_eq!(hit_rate(fitting * 9 / 10), 1.0);
        let rate = hit_rate(2 * fitting);
        assert!((0.3..=0.5).contains(&rate), "{rate}");
    }
}
