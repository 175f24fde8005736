//! Runs the code of a prefilter for one record.

mod computed;
mod operations;
mod resolve;
mod skip;
mod work;

use std::hint::black_box;
use std::sync::{Mutex, PoisonError};

use bumpalo::Bump;

use super::codegen::{EntryPoint, FALSE, Instruction, Operation, TRUE};
use super::cost_bound::Measurements;
use super::slots::{LEVELS, Slot, SlotSource};
use super::{CompiledPredicate, Prefilter};
use crate::record::{Record, Tag};
use crate::regex::Patterns;
use computed::Computed;
pub(super) use operations::compare;

/// The slots of a [`Session`]. Reuse it for the next record to save allocations.
#[derive(Debug, Default)]
pub struct SlotCache {
    /// The frames of the record and of the param record, then those of list elements in the order of their first loop.
    slots: Vec<u32>,
    measurements: Measurements,
    /// For computed values. The mutex is never locked: it only makes the cache `Sync`.
    arena: Mutex<Bump>,
}

/// Bytes that the arena keeps from one session to the next.
const KEPT_BYTES: usize = 64 << 10;

impl SlotCache {
    /// Frees the values that the last session has computed, unless they take little memory.
    #[inline]
    pub fn trim(&mut self) {
        let arena = self.arena.get_mut().unwrap_or_else(PoisonError::into_inner);
        if arena.allocated_bytes() > KEPT_BYTES {
            *arena = Bump::new();
        }
    }
}

// The states of a slot with a value.

/// Nobody has read the slot yet. Also the state of a slot that caches nothing yet.
const UNRESOLVED: u32 = 0;
/// The parent is a map without this field.
const MISSING: u32 = 1;
/// Evaluating the path is an error.
const ERROR: u32 = 2;
/// This state and those above it: the value is in the cell with the number `state - FIRST_CELL`.
const FIRST_CELL: u32 = 3;
/// Cells with this number and above belong to the param record.
const PARAM_CELLS: u32 = 1 << 30;
/// This state and those above it: the value is computed, and in no cell.
const COMPUTED: u32 = 1 << 31;

/// The state of a slot that caches `false` as the result of a predicate. The next one is that for `true`.
const CACHED_FALSE: u32 = 1;

/// Maximum slots of one record. A loop that would need more has an unknown result.
const MAX_SLOTS: usize = 1 << 16;

/// The progress of a loop.
#[derive(Debug, Clone, Copy, Default)]
struct LoopState {
    /// Where the current element's frame begins, minus the index of the frame's first slot.
    offset: u32,
    frame_len: u16,
    /// Elements left, including the current one.
    remaining: u32,
    /// Elements that `exists_one` has counted.
    counted: u8,
}

/// Evaluates predicates for one record, and optionally a param record beside it.
pub struct Session<'s> {
    prefilter: &'s Prefilter,
    record: &'s Record<'s>,
    param_record: Option<Record<'s>>,
    /// [`CACHED_FALSE`] for results that also depend on the param record. Each param record has another.
    cached_false_with_param: u32,
    slots: &'s mut Vec<u32>,
    /// By level. That of the record and of the param record never changes.
    loops: [LoopState; LEVELS],
    iterations: u64,
    measurements: &'s mut Measurements,
    arena: &'s Bump,
    patterns: Option<&'s Patterns>,
    computed: Option<Box<Computed<'s>>>,
}

impl Prefilter {
    /// Begins to evaluate predicates for a record.
    ///
    /// All records of a prefilter must have the same [shapes](crate::record::Shapes). Param records must have none.
    pub fn session<'s>(&'s self, record: &'s Record<'s>, cache: &'s mut SlotCache) -> Session<'s> {
        cache.slots.clear();
        cache.slots.resize(usize::from(self.slots.record_len) + usize::from(self.slots.param_len), UNRESOLVED);
        cache.measurements.forget();
        cache.trim();
        let arena = cache.arena.get_mut().unwrap_or_else(PoisonError::into_inner);
        arena.reset();
        Session {
            prefilter: self,
            record,
            param_record: None,
            cached_false_with_param: CACHED_FALSE,
            slots: &mut cache.slots,
            loops: [LoopState::default(); LEVELS],
            iterations: 0,
            measurements: &mut cache.measurements,
            arena,
            patterns: None,
            computed: None,
        }
    }
}

impl<'s> Session<'s> {
    /// Keeps computed patterns in `patterns`, so that later sessions need not compile them again.
    #[must_use]
    pub fn keeping(self, patterns: &'s Patterns) -> Self {
        Session { patterns: Some(patterns), ..self }
    }

    /// Replaces the param record. What is known of the record stays known.
    pub fn set_param_record(&mut self, param_record: Record<'s>) {
        self.param_record = Some(param_record);
        self.cached_false_with_param += 2;
        self.measurements.forget_param();
        self.forget_patterns();
        let start = usize::from(self.prefilter.slots.record_len);
        let slots = self.slots.get_mut(start..start + usize::from(self.prefilter.slots.param_len));
        slots.unwrap_or_default().fill(UNRESOLVED);
    }

    /// The result of a predicate, or `None` if it is unknown.
    #[inline]
    pub fn eval(&mut self, predicate: &CompiledPredicate) -> Option<bool> {
        let CompiledPredicate { entry, cost_bound, .. } = predicate;
        let is_small =
            cost_bound.admits(self.record) && self.param_record.as_ref().is_none_or(|it| cost_bound.admits(it));
        if !is_small && self.measure(predicate).is_none_or(|(cost, limit)| cost > limit) {
            return None;
        }
        match entry.start {
            TRUE => Some(true),
            FALSE => Some(false),
            _ => self.run(*entry),
        }
    }

    #[inline(never)]
    fn measure(&mut self, predicate: &CompiledPredicate) -> Option<(u64, u64)> {
        self.prefilter.formulas.measure(predicate.formula, self.record, self.param_record.as_ref(), self.measurements)
    }

    /// What evaluating a predicate's expressions costs at most for the current records. `None` if the prefilter has not
    /// kept the formula.
    pub fn max_cost(&mut self, predicate: &CompiledPredicate) -> Option<u64> {
        self.measure(predicate).map(|(cost, _)| cost)
    }

    /// Loop iterations so far, and as many for the work of functions: a measure of the time spent.
    pub fn iterations(&self) -> u64 {
        self.iterations
    }

    fn run(&mut self, entry: EntryPoint) -> Option<bool> {
        let prefilter = self.prefilter;
        let code = prefilter.code.instructions.get(entry.base as usize..)?;
        let mut next = entry.start;
        while next < FALSE {
            let instruction = code.get(usize::from(next))?;
            let slot = instruction.slot();
            let result = match instruction.operation {
                Operation::Test(test) => self.test(slot, test),
                Operation::NextElement => self.next_element(slot),
                Operation::CallCached(subroutine) => self.call_cached(slot, subroutine, CACHED_FALSE),
                _ => self.control(instruction, code),
            }?;
            // `black_box` forces a branch instead of a conditional move: the processor then runs ahead with the
            // predicted instruction while it still waits for the value that this one tests.
            next = if result { instruction.if_true } else { black_box(instruction.if_false) };
        }
        Some(next == TRUE)
    }

    /// Runs the less frequent instructions, which keeps the loop above small.
    #[inline(never)]
    fn control(&mut self, instruction: &Instruction, code: &[Instruction]) -> Option<bool> {
        let slot = instruction.slot();
        match instruction.operation {
            Operation::BeginLoop(element, instructions) => self.begin_loop(slot, element, instructions),
            Operation::Skip(skipped) => self.skip(slot, code.get(usize::from(instruction.if_true))?, skipped),
            Operation::CallCachedWithParam(subroutine) => {
                self.call_cached(slot, subroutine, self.cached_false_with_param)
            }
            Operation::Count => self.loops.get_mut(usize::from(slot.level)).map(|state| {
                state.counted = state.counted.saturating_add(1);
                true
            }),
            Operation::CountedOne => self.loops.get(usize::from(slot.level)).map(|state| state.counted == 1),
            Operation::GiveUp | Operation::Test(_) | Operation::NextElement | Operation::CallCached(_) => None,
        }
    }

    /// Where a slot is in `self.slots`.
    #[inline(always)]
    fn index(&self, slot: Slot) -> usize {
        let offset = self.loops.get(usize::from(slot.level)).map_or(0, |state| state.offset);
        offset.wrapping_add(slot.index.into()) as usize
    }

    /// The state of a slot, which is resolved first if need be.
    #[inline(always)]
    fn state(&mut self, slot: Slot) -> u32 {
        match self.slots.get(self.index(slot)) {
            Some(&UNRESOLVED) | None => self.resolve(slot),
            Some(&state) => state,
        }
    }

    /// The record and the index of the cell that a state stands for. `None` if it stands for no cell.
    #[inline(always)]
    fn locate(&self, state: u32) -> Option<(&Record<'s>, u32)> {
        let cell = state.checked_sub(FIRST_CELL)?;
        if cell < PARAM_CELLS {
            Some((self.record, cell))
        } else {
            Some((self.param_record.as_ref().filter(|_| state < COMPUTED)?, cell - PARAM_CELLS))
        }
    }

    /// Begins a loop over the elements of a list or the keys of a map. Returns false if there are none.
    fn begin_loop(&mut self, list: Slot, element: Slot, instructions: u16) -> Option<bool> {
        let state = self.state(list);
        let (len, first_cell, over_map) = match self.cell(list) {
            Some((_, cell)) if cell.tag == Tag::LIST => (cell.len, cell.payload as u32, false),
            Some((_, cell)) if cell.tag == Tag::MAP && cell.shape().is_none() => (cell.len, cell.payload as u32, true),
            _ => (u32::try_from(self.computed_list(list)?.len()).ok()?, 0, false),
        };
        if len == 0 {
            return Some(false);
        }
        let Some(SlotSource::Element { frames, frame_len }) =
            self.prefilter.slots.sources.get(usize::from(element.index))
        else {
            return None;
        };
        let frames = self.index(Slot { index: *frames, ..list });
        let first_frame = match *self.slots.get(frames)? {
            UNRESOLVED => {
                let start = self.slots.len();
                let end = start.saturating_add((len as usize).saturating_mul(usize::from(*frame_len)));
                if end > MAX_SLOTS {
                    return None;
                }
                self.slots.resize(end, UNRESOLVED);
                let starts = (start..end).step_by(usize::from(*frame_len));
                if state >= COMPUTED {
                    self.store_elements(list, starts)?;
                } else {
                    let record_offset = if state - FIRST_CELL < PARAM_CELLS { 0 } else { PARAM_CELLS };
                    // The keys and values of a map take turns.
                    let states = (FIRST_CELL + record_offset + first_cell..).step_by(if over_map { 2 } else { 1 });
                    for (start, state) in starts.zip(states) {
                        *self.slots.get_mut(start)? = self.checked_state(state);
                    }
                }
                *self.slots.get_mut(frames)? = start as u32;
                start as u32
            }
            start => start,
        };
        *self.loops.get_mut(usize::from(element.level))? = LoopState {
            offset: first_frame.wrapping_sub(element.index.into()),
            frame_len: *frame_len,
            remaining: len,
            counted: 0,
        };
        self.spend(work::of_loop(len, instructions)).map(|()| true)
    }

    /// Returns false if there is no further element.
    #[inline]
    fn next_element(&mut self, element: Slot) -> Option<bool> {
        let state = self.loops.get_mut(usize::from(element.level))?;
        state.remaining = state.remaining.saturating_sub(1);
        state.offset = state.offset.wrapping_add(state.frame_len.into());
        Some(state.remaining > 0)
    }

    #[inline(always)]
    fn call_cached(&mut self, cache: Slot, subroutine: u32, cached_false: u32) -> Option<bool> {
        match self.slots.get(self.index(cache))?.checked_sub(cached_false) {
            Some(result) => Some(result == 1),
            None => self.call(cache, subroutine, cached_false),
        }
    }

    #[inline(never)]
    fn call(&mut self, cache: Slot, subroutine: u32, cached_false: u32) -> Option<bool> {
        let entry = *self.prefilter.code.subroutines.get(subroutine as usize)?;
        // The subroutine may use the levels of the loops around the call for its own loops.
        let loops = self.loops;
        let result = self.run(entry);
        self.loops = loops;
        let index = self.index(cache);
        *self.slots.get_mut(index)? = cached_false + u32::from(result?);
        result
    }
}
