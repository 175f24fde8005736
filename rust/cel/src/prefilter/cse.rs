//! Common subexpression elimination across all expressions of a prefilter.
//!
//! Predicates that occur several times run once and are cached: see [`cache_slots`]. Loops that only resemble each
//! other share a guard: see [`share_loop_guards`].

use std::collections::HashMap;

use super::predicate::{Predicate, PredicateId, PredicatePool};
use super::slots::{Slot, SlotTable};

/// The least [`work`](super::predicate::Properties::work) for which a cache saves more than it costs.
const MIN_CACHED_WORK: u32 = 3;

/// Maximum depth searched for shared subexpressions.
const MAX_GUARD_DEPTH: u32 = 8;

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
) -> HashMap<PredicateId, Slot> {
    let mut caches = HashMap::new();
    for (id, uses) in (0..).map(PredicateId).zip(use_counts(predicates, roots)) {
        let properties = predicates.properties(id);
        let is_shared = share && uses > 1 && properties.work >= MIN_CACHED_WORK;
        if (is_shared || uses > 0 && predicates.is_hoisted(id))
            && let Some(frame) = properties.dependencies.frame()
        {
            caches.insert(id, slots.cache(frame));
        }
    }
    caches
}

/// Gives loops with a similar body a common guard, which runs once for all of them.
///
/// Many policies differ only in a constant, as in `ports.all(p, !has(p.hostPort) || p.hostPort < 1024)`. If no port has
/// a host port, that is true for every constant. So each of these loops becomes
///
/// ```text
/// ports.all(p, !has(p.hostPort)) || ports.all(p, !has(p.hostPort) || p.hostPort < 1024)
/// ```
///
/// A loop that was true stays true. One that was false may become unknown, as a later element can fail first.
pub(super) fn share_loop_guards(predicates: &mut PredicatePool, roots: impl Iterator<Item = PredicateId>) {
    let use_counts = use_counts(predicates, roots);
    // A loop that is used several times is shared as it is.
    let used_once = (0..).map(PredicateId).zip(&use_counts).filter_map(|(id, &uses)| (uses == 1).then_some(id));
    let used_once: Vec<PredicateId> = used_once.collect();
    let mut guards = LoopGuards { predicates, use_counts, guarded_loops: HashMap::new() };
    let loops: Vec<(PredicateId, Vec<Conjunct>)> =
        used_once.into_iter().filter_map(|id| Some((id, guards.conjuncts(id)?))).collect();
    for (id, conjuncts) in loops {
        guards.add_guards(id, &conjuncts);
    }
}

/// An operand of the `&&` chain that is the body of a loop.
struct Conjunct {
    body: PredicateId,
    /// A loop over the same list that implies the loop with this body, and that other loops may have, too.
    guard: Option<PredicateId>,
}

struct LoopGuards<'p> {
    predicates: &'p mut PredicatePool,
    use_counts: Vec<u32>,
    /// For each guard, the number of loops that it could guard.
    guarded_loops: HashMap<PredicateId, u32>,
}

impl LoopGuards<'_> {
    fn is_shared(&self, id: PredicateId) -> bool {
        self.use_counts.get(id.0 as usize).is_some_and(|&uses| uses > 1)
    }

    /// `None` for what is no loop, and for inner loops: the results of their guards would have to be cached for each
    /// element of the outer list, which takes too much room.
    fn conjuncts(&mut self, id: PredicateId) -> Option<Vec<Conjunct>> {
        let Predicate::All(list, element, mut rest) = self.predicates.get(id) else { return None };
        if element.level > 1 || self.predicates.is_hoisted(id) || self.predicates.properties(id).has_unknown {
            return None;
        }
        let mut bodies = Vec::new();
        while let Predicate::And(first, second) = self.predicates.get(rest)
            && !self.is_shared(rest)
            && !self.predicates.is_hoisted(rest)
        {
            bodies.push(second);
            rest = first;
        }
        bodies.push(rest);
        let conjuncts = bodies.into_iter().rev().map(|body| {
            let guard = self.shared_part(body, MAX_GUARD_DEPTH).map(|part| self.predicates.all(list, element, part));
            if let Some(guard) = guard {
                *self.guarded_loops.entry(guard).or_default() += 1;
            }
            Conjunct { body, guard }
        });
        Some(conjuncts.collect())
    }

    /// A predicate that implies the given one, consists of shared predicates, and reads no other slots.
    fn shared_part(&mut self, id: PredicateId, depth: u32) -> Option<PredicateId> {
        if self.is_shared(id) {
            return Some(id);
        }
        if depth == 0 || self.predicates.is_hoisted(id) {
            return None;
        }
        match self.predicates.get(id) {
            Predicate::And(a, b) => {
                let (a, b) = (self.shared_part(a, depth - 1)?, self.shared_part(b, depth - 1)?);
                Some(self.predicates.and(a, b))
            }
            Predicate::Or(a, b) => {
                let first = self.shared_part(a, depth - 1)?;
                // `b` runs only where `a` is false. That a mere part of `a` is false does not imply it.
                let second = if first == a { self.shared_part(b, depth - 1) } else { None };
                Some(second.map_or(first, |second| self.predicates.or(first, second)))
            }
            Predicate::All(list, element, body) => {
                let body = self.shared_part(body, depth - 1)?;
                Some(self.predicates.all(list, element, body))
            }
            _ => None,
        }
    }

    /// Splits a loop: one loop for each conjunct with a guard, and one for each run of conjuncts without. Their order
    /// stays, as a conjunct may fail where an earlier one is false.
    fn add_guards(&mut self, id: PredicateId, conjuncts: &[Conjunct]) {
        let Predicate::All(list, element, _) = self.predicates.get(id) else { return };
        let always = self.predicates.constant(true);
        let (mut result, mut unguarded) = (always, always);
        for Conjunct { body, guard } in conjuncts {
            let is_common = |guard: &PredicateId| *guard != id && self.guarded_loops.get(guard).is_some_and(|&n| n > 1);
            let Some(guard) = guard.filter(is_common) else {
                unguarded = self.predicates.and(unguarded, *body);
                continue;
            };
            if unguarded != always {
                let unguarded = self.predicates.all(list, element, std::mem::replace(&mut unguarded, always));
                result = self.predicates.and(result, unguarded);
            }
            let exact = self.predicates.all(list, element, *body);
            // `id` is about to be replaced by what contains this loop.
            let exact = if exact == id { self.predicates.duplicate(id) } else { exact };
            let guarded = if exact == guard { exact } else { self.predicates.or(guard, exact) };
            result = self.predicates.and(result, guarded);
        }
        if result == always {
            return;
        }
        if unguarded != always {
            let unguarded = self.predicates.all(list, element, unguarded);
            result = self.predicates.and(result, unguarded);
        }
        self.predicates.replace(id, result);
    }
}
