//! The table in which a plan remembers outcomes of match conditions.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, OnceLock};

use quick_cache::sync::{Cache, DefaultLifecycle};
use quick_cache::{DefaultHashBuilder, OptionsBuilder, Weighter};

use crate::serial::Serial;

/// Maximum bytes of all rows and their keys.
const BYTES: u64 = 1 << 20;
/// What a row takes besides the bytes of its key, with its share of the table.
const ROW_BYTES: u64 = size_of::<Row>() as u64 + 128;
/// Each shard has a lock.
const SHARDS: usize = 4;

/// Rows by the values that conditions have read. No request waits for it: a shard that is being written counts as a miss.
#[derive(Debug, Default)]
pub(super) struct Outcomes(OnceLock<Option<Box<Rows>>>);

type Rows = Cache<Box<[u8]>, Arc<Row>, ByBytes>;

#[derive(Clone)]
struct ByBytes;

impl Weighter<Box<[u8]>, Arc<Row>> for ByBytes {
    fn weight(&self, key: &Box<[u8]>, _: &Arc<Row>) -> u64 {
        ROW_BYTES + key.len() as u64
    }
}

impl Outcomes {
    /// The row with this key. A missing one is added, without outcomes.
    pub(super) fn row(&self, key: &[u8]) -> Option<Arc<Row>> {
        let rows = self.0.get_or_init(new_rows).as_ref()?;
        if let Some(known) = rows.try_get(key).ok()? {
            return Some(known);
        }
        let row = Arc::new(Row::default());
        rows.try_insert(key.into(), Arc::clone(&row)).ok().map(|()| row)
    }
}

fn new_rows() -> Option<Box<Rows>> {
    let rows = (BYTES / ROW_BYTES) as usize;
    let options = OptionsBuilder::new().shards(SHARDS).estimated_items_capacity(rows).weight_capacity(BYTES).build();
    Some(Box::new(Cache::with_options(
        options.ok()?,
        ByBytes,
        DefaultHashBuilder::default(),
        DefaultLifecycle::default(),
    )))
}

/// The outcomes of neighbouring bindings for the same values, so that one lookup serves them all.
#[derive(Debug, Default)]
pub(super) struct Row {
    /// The serial number of each binding's param, and in the lowest bit whether the conditions hold.
    by_param: [AtomicU64; Row::CELLS],
    /// The serial number of a param set with which a condition is false. Comparing it is faster than finding the param.
    excluding_sets: [AtomicU64; Row::CELLS],
}

impl Row {
    pub(super) const CELLS: usize = 16;

    /// Whether the conditions hold with this param. `None` if the cell is empty or was set with another param.
    pub(super) fn get(&self, cell: usize, param: Serial) -> Option<bool> {
        let content = self.by_param.get(cell)?.load(Relaxed);
        (content >> 1 == param.get()).then_some(content & 1 == 1)
    }

    pub(super) fn set(&self, cell: usize, param: Serial, hold: bool) {
        if let Some(cell) = self.by_param.get(cell) {
            cell.store(param.get() << 1 | u64::from(hold), Relaxed);
        }
    }

    pub(super) fn is_excluded_with(&self, cell: usize, set: Serial) -> bool {
        self.excluding_sets.get(cell).is_some_and(|cell| cell.load(Relaxed) == set.get())
    }

    pub(super) fn exclude_with(&self, cell: usize, set: Serial) {
        if let Some(cell) = self.excluding_sets.get(cell) {
            cell.store(set.get(), Relaxed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The share of `count` keys that a loop over them finds, once it has run a few times.
    fn hit_rate(count: u64) -> f64 {
        let outcomes = Outcomes::default();
        let is_found = |key: &u64| {
            let row = outcomes.row(&key.to_le_bytes()).unwrap();
            let found = row.get(0, Serial::NONE).is_some();
            row.set(0, Serial::NONE, true);
            found
        };
        let [.., found] = [(); 4].map(|()| (0..count).filter(is_found).count());
        found as f64 / count as f64
    }

    #[test]
    fn twice_as_many_keys_as_fit_are_found_in_part() {
        let fitting = BYTES / (ROW_BYTES + 8);
        assert_eq!(hit_rate(fitting * 3 / 4), 1.0);
        let rate = hit_rate(2 * fitting);
        assert!((0.3..=0.5).contains(&rate), "{rate}");
    }
}
