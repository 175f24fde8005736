//! Common subexpression elimination across all expressions of a prefilter: predicates that occur several times run once,
//! and their results are cached.

use foldhash::HashMap;

use super::predicate::{PredicateId, PredicatePool, Validity};
use super::slots::{Slot, SlotTable};

/// The least [`work`](super::predicate::Properties::work) for which a cache saves more than it costs.
const MIN_CACHED_WORK: u32 = 3;

/// For each predicate that `roots` reach, the number of predicates and roots that use it.
fn use_counts(predicates: &PredicatePool, roots: impl Iterator<Item = PredicateId>) -> Vec<u32> {
    let mut counts = vec![0u32; predicates.len()];
    let mut pending: Vec<PredicateId> = roots.collect();
    while let Some(id) = pending.pop() {
        let Some(count) = counts.get_mut(id.0 as usize) else { continue };
        *count += 1;
        // A predicate uses its operands once, however often it is used itself.
        if *count == 1 {
            pending.extend(predicates.get(id).operands());
        }
    }
    counts
}

/// Chooses the predicates whose results are cached, and the slots that cache them: hoisted predicates and, if `share`
/// is set, those that are used several times.
pub(super) fn cache_slots(
    predicates: &PredicatePool,
    roots: impl Iterator<Item = PredicateId>,
    share: bool,
    slots: &mut SlotTable,
) -> HashMap<PredicateId, (Slot, Validity)> {
    let mut caches = HashMap::default();
    for (id, uses) in (0..).map(PredicateId).zip(use_counts(predicates, roots)) {
        let properties = predicates.properties(id);
        let is_shared = share && uses > 1 && properties.work >= MIN_CACHED_WORK;
        if (is_shared || uses > 0 && predicates.is_hoisted(id))
            && let Some((frame, validity)) = properties.dependencies.cache()
        {
            caches.insert(id, (slots.cache(frame), validity));
        }
    }
    caches
}
