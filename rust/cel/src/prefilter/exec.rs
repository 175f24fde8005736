//! Runs the code of a prefilter for one record.

mod computed;
mod skip;

use std::hint::black_box;
use std::sync::{Mutex, PoisonError};

use bumpalo::Bump;

use super::codegen::{EntryPoint, FALSE, Instruction, Operation, TRUE};
use super::cost_bound::Measurements;
use super::predicate::{Number, Test};
use super::slots::{InlineCache, LEVELS, Slot, SlotSource};
use super::strings::StringRef;
use super::{CompiledPredicate, Prefilter};
use crate::ops::same_bytes;
use crate::ops::size::code_points;
use crate::plan::Comparison;
use crate::record::{Cell, Place, Record, RecordRef, Tag};
use crate::regex::Patterns;
use crate::value::Value;
use computed::Computed;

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

// The states of a slot that caches the result of a predicate.
const CACHED_FALSE: u32 = 1;
const CACHED_TRUE: u32 = 2;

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
    /// Whether the loop is over the keys of a map.
    over_map: bool,
    /// Elements that `exists_one` has counted.
    counted: u8,
}

/// Evaluates predicates for one record, and optionally a param record beside it.
pub struct Session<'s> {
    prefilter: &'s Prefilter,
    record: &'s Record<'s>,
    param_record: Option<Record<'s>>,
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
        let arena = cache.arena.get_mut().unwrap_or_else(PoisonError::into_inner);
        match arena.allocated_bytes() {
            0 => {}
            1..=KEPT_BYTES => arena.reset(),
            _ => *arena = Bump::new(),
        }
        Session {
            prefilter: self,
            record,
            param_record: None,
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

    /// Loop iterations so far: a measure of the time spent.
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
                _ => self.control(instruction, code),
            };
            let result = match result {
                Some(result) => result,
                None => instruction.if_missing.filter(|_| self.state(slot) == MISSING)?,
            };
            // `black_box` forces a branch instead of a conditional move: the processor then runs ahead with the
            // predicted instruction while it still waits for the value that this one tests.
            next = if result { instruction.if_true } else { black_box(instruction.if_false) };
        }
        Some(next == TRUE)
    }

    /// Runs the less frequent instructions. Apart from them, the loop above needs only one jump table.
    #[inline(never)]
    fn control(&mut self, instruction: &Instruction, code: &[Instruction]) -> Option<bool> {
        let slot = instruction.slot();
        match instruction.operation {
            Operation::BeginLoop(element) => self.begin_loop(slot, element),
            Operation::CallCached(subroutine) => self.call_cached(slot, subroutine),
            Operation::Skip(skipped) => self.skip(slot, code.get(usize::from(instruction.if_true))?, skipped),
            Operation::Count => self.loops.get_mut(usize::from(slot.level)).map(|state| {
                state.counted = state.counted.saturating_add(1);
                true
            }),
            Operation::CountedOne => self.loops.get(usize::from(slot.level)).map(|state| state.counted == 1),
            Operation::Test(_) | Operation::NextElement => None,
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

    /// The value in a slot, with its record. `None` if it is missing or an error.
    #[inline(always)]
    fn cell(&mut self, slot: Slot) -> Option<(&Record<'s>, Cell)> {
        let state = self.state(slot);
        let (record, index) = self.locate(state)?;
        Some((record, record.cell(index)?))
    }

    /// The bytes of the string in a slot.
    #[inline(always)]
    fn bytes(&mut self, slot: Slot) -> Option<&'s [u8]> {
        let state = self.state(slot);
        let Some((record, index)) = self.locate(state) else {
            return if let Value::String(string) = self.computed_value(state)? {
                Some(string.as_bytes())
            } else {
                None
            };
        };
        let cell = record.cell(index)?;
        if cell.tag == Tag::STRING { Some(record.bytes(cell)) } else { None }
    }

    fn string(&mut self, slot: Slot) -> Option<&'s str> {
        if let Value::String(string) = self.value(slot)? { Some(string) } else { None }
    }

    /// Scalars of other types are not equal to a string. For lists, maps and structs the result is unknown.
    #[inline(always)]
    fn equals_string(&mut self, slot: Slot, string: &[u8]) -> Option<bool> {
        let Some((record, cell)) = self.cell(slot) else { return Some(same_bytes(self.bytes(slot)?, string)) };
        match cell.tag {
            Tag::STRING => Some(same_bytes(record.bytes(cell), string)),
            Tag::LIST | Tag::MAP | Tag::STRUCT => None,
            _ => Some(false),
        }
    }

    #[inline(always)]
    fn test(&mut self, slot: Slot, test: Test) -> Option<bool> {
        let strings: &'s str = &self.prefilter.code.strings;
        Some(match test {
            Test::IsPresent => match self.state(slot) {
                UNRESOLVED | ERROR => return None,
                state => state != MISSING,
            },
            Test::EqualsString(string) => self.equals_string(slot, string.bytes(strings))?,
            Test::IsTrue => {
                let state = self.state(slot);
                let Some((record, index)) = self.locate(state) else {
                    return if let Value::Bool(value) = self.computed_value(state)? { Some(value) } else { None };
                };
                record.cell(index).filter(|cell| cell.tag == Tag::BOOL)?.payload != 0
            }
            Test::Matches(search, part) => search.finds(self.bytes(slot)?, part.bytes(strings)),
            Test::IsInSet(set) => {
                let set = self.prefilter.code.string_sets.get(set as usize)?;
                let string = self.bytes(slot)?;
                set.iter().any(|member| same_bytes(string, member.bytes(strings)))
            }
            Test::ContainsField(field) => self.contains_field(slot, field)?,
            Test::CompareConstant(number, comparison, int) => {
                self.compare_constant(slot, number, comparison, int.into())?
            }
            Test::IsNull => self.cell(slot)?.1.tag == Tag::NULL,
            Test::CompareSlot(number, comparison, other_number, other) => {
                let (a, b) = (self.number(slot, number)?, self.number(other, other_number)?);
                compare(comparison, a, b)
            }
            Test::EqualsSlot(other) => self.equals_slot(slot, other)?,
            Test::MatchesSlot(search, part) => search.finds(self.bytes(slot)?, self.bytes(part)?),
            Test::MatchesPattern(pattern) => {
                let text = self.string(slot)?;
                self.matches_pattern(text, pattern)?
            }
            Test::ContainsSlot(element) => {
                let string = self.string(element)?;
                self.contains_string(slot, string)?
            }
            Test::HasValue => (self.state(slot) >= FIRST_CELL).then_some(true)?,
            Test::IsList => match self.cell(slot) {
                Some((_, cell)) => (cell.tag == Tag::LIST).then_some(true)?,
                None => self.computed_list(slot).map(|_| true)?,
            },
        })
    }

    fn number(&mut self, slot: Slot, number: Number) -> Option<i64> {
        let state = self.state(slot);
        let Some((record, index)) = self.locate(state) else { return self.computed_number(state, number) };
        let cell = record.cell(index)?;
        match (number, cell.tag) {
            (Number::Int | Number::Parsed, Tag::INT) => Some(cell.payload as i64),
            (Number::Size, Tag::LIST) => Some(cell.len.into()),
            (Number::Size, Tag::MAP) if cell.shape().is_none() => Some(cell.len.into()),
            (Number::Size, Tag::STRING) => Some(code_points(record.text(cell)) as i64),
            (Number::Parsed, Tag::STRING) => record.text(cell).parse().ok(),
            _ => None,
        }
    }

    #[inline]
    fn compare_constant(
        &mut self,
        slot: Slot,
        number: Number,
        comparison: Option<Comparison>,
        constant: i64,
    ) -> Option<bool> {
        match self.number(slot, number) {
            Some(number) => Some(compare(comparison, number, constant)),
            // These types never equal an int. Others may, such as doubles.
            None if comparison.is_none() && number == Number::Int => {
                matches!(self.cell(slot)?.1.tag, Tag::NULL | Tag::BOOL | Tag::STRING).then_some(false)
            }
            None => None,
        }
    }

    fn contains_field(&mut self, container: Slot, field: Slot) -> Option<bool> {
        if self.cell(container).is_some_and(|(_, cell)| cell.tag != Tag::LIST) {
            return self.test(field, Test::IsPresent);
        }
        match self.prefilter.slots.sources.get(usize::from(field.index)) {
            Some(SlotSource::Field(_, name, _)) => {
                self.contains_string(container, name.get(&self.prefilter.code.strings))
            }
            _ => None,
        }
    }

    fn contains_string(&mut self, container: Slot, string: &str) -> Option<bool> {
        let state = self.state(container);
        let Some((record, index)) = self.locate(state) else { return self.computed_contains(state, string) };
        let container = RecordRef::new(record, index);
        match record.tag(index)? {
            Tag::List => Some(container.has_element(string)),
            Tag::Map | Tag::Struct => container.has_key(string),
            _ => None,
        }
    }

    fn equals_slot(&mut self, slot: Slot, other: Slot) -> Option<bool> {
        if let (Some(a), Some(b)) = (self.bytes(slot), self.bytes(other)) {
            return Some(same_bytes(a, b));
        }
        if let (Some(a), Some(b)) = (self.number(slot, Number::Int), self.number(other, Number::Int)) {
            return Some(a == b);
        }
        let (a, b) = (self.cell(slot)?.1, self.cell(other)?.1);
        (a.tag == Tag::BOOL && b.tag == Tag::BOOL).then_some(a.payload == b.payload)
    }

    /// Begins a loop over the elements of a list or the keys of a map. Returns false if there are none.
    fn begin_loop(&mut self, list: Slot, element: Slot) -> Option<bool> {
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
                        *self.slots.get_mut(start)? = state;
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
            over_map,
            counted: 0,
        };
        self.iterations += u64::from(len);
        Some(true)
    }

    /// Returns false if there is no further element.
    #[inline]
    fn next_element(&mut self, element: Slot) -> Option<bool> {
        let state = self.loops.get_mut(usize::from(element.level))?;
        state.remaining = state.remaining.saturating_sub(1);
        state.offset = state.offset.wrapping_add(state.frame_len.into());
        Some(state.remaining > 0)
    }

    fn call_cached(&mut self, cache: Slot, subroutine: u32) -> Option<bool> {
        match *self.slots.get(self.index(cache))? {
            UNRESOLVED => {}
            state => return Some(state == CACHED_TRUE),
        }
        let entry = *self.prefilter.code.subroutines.get(subroutine as usize)?;
        // The subroutine may use the levels of the loops around the call for its own loops.
        let loops = self.loops;
        let result = self.run(entry);
        self.loops = loops;
        let index = self.index(cache);
        *self.slots.get_mut(index)? = if result? { CACHED_TRUE } else { CACHED_FALSE };
        result
    }

    /// Finds the value of a slot and stores its state.
    #[inline(never)]
    fn resolve(&mut self, slot: Slot) -> u32 {
        // Most slots are fields of a resolved value with a shape. This path alone is inlined, so that it stays short.
        let state = match self.resolve_by_shape(slot) {
            Some(state) => state,
            None => match self.prefilter.slots.sources.get(usize::from(slot.index)) {
                Some(SlotSource::Computed(computation)) if computation.volatile.is_some() => {
                    return self.compute(computation).unwrap_or(ERROR);
                }
                _ => self.resolve_slowly(slot),
            },
        };
        let index = self.index(slot);
        if let Some(stored) = self.slots.get_mut(index) {
            *stored = state;
        }
        state
    }

    /// Finds a field by its position in the shape of its parent. `None` if the parent is unresolved or has no shape, or
    /// if the position is not cached.
    #[inline(always)]
    fn resolve_by_shape(&self, slot: Slot) -> Option<u32> {
        let SlotSource::Field(parent, _, cache) = self.prefilter.slots.sources.get(usize::from(slot.index))? else {
            return None;
        };
        let parent = *self.slots.get(self.index(Slot { index: *parent, ..slot }))?;
        // Cells of the param record have no shape, and their numbers are beyond the cells of the record.
        let parent = self.record.cell(parent.checked_sub(FIRST_CELL)?)?;
        let field = parent.value_index(cache.position_in_shape(parent.shape()?)?);
        Some(state_of_field(self.record.cell(field)?.tag, FIRST_CELL + field))
    }

    #[inline(never)]
    fn resolve_slowly(&mut self, slot: Slot) -> u32 {
        match self.prefilter.slots.sources.get(usize::from(slot.index)) {
            Some(SlotSource::Root(root)) => state_of_value(self.record.root_tag(*root), FIRST_CELL.wrapping_add(*root)),
            Some(SlotSource::ParamRoot) => {
                let tag = self.param_record.as_ref().map_or(Tag::Absent, |param| param.root_tag(0));
                state_of_value(tag, FIRST_CELL + PARAM_CELLS)
            }
            Some(SlotSource::Field(parent, name, cache)) => match self.state(Slot { index: *parent, ..slot }) {
                UNRESOLVED | MISSING | ERROR => ERROR,
                parent => self.resolve_by_shape(slot).unwrap_or_else(|| self.find_field(parent, *name, cache)),
            },
            Some(SlotSource::MapValue(key))
                if self.loops.get(usize::from(slot.level)).is_some_and(|state| state.over_map) =>
            {
                // A value follows its key.
                let value = self.state(Slot { index: *key, ..slot }) + 1;
                let tag = self.locate(value).and_then(|(record, index)| record.tag(index));
                state_of_value(tag.unwrap_or(Tag::Absent), value)
            }
            Some(SlotSource::Computed(computation)) => self.compute(computation).unwrap_or(ERROR),
            _ => ERROR,
        }
    }

    /// Finds a field by its name, and caches its position.
    fn find_field(&self, parent: u32, name: StringRef, cache: &InlineCache) -> u32 {
        let Some((record, index)) = self.locate(parent) else { return ERROR };
        let shape = record.cell(index).and_then(Cell::shape);
        let mut place = Place::of(RecordRef::new(record, index));
        if !place.is_map() {
            return ERROR;
        }
        let (expected, deserves_hint) = (cache.position(), place.deserves_hint());
        let mut position = expected;
        if !place.enter(name.get(&self.prefilter.code.strings), &mut position) {
            return MISSING;
        }
        if shape.is_some() || deserves_hint && position != expected {
            cache.set(shape, position);
        }
        record.cell(place.index()).map_or(ERROR, |cell| state_of_field(cell.tag, parent - index + place.index()))
    }
}

/// The state of a field's slot. `state` is that of a slot with the field's cell.
#[inline(always)]
fn state_of_field(tag: u8, state: u32) -> u32 {
    match tag {
        // A field that the struct declares, but that is not set.
        Tag::ABSENT => MISSING,
        Tag::ERROR => ERROR,
        _ => state,
    }
}

/// As [`state_of_field`], for values that are an error when absent.
fn state_of_value(tag: Tag, state: u32) -> u32 {
    if matches!(tag, Tag::Absent | Tag::Error) { ERROR } else { state }
}

/// Compares two ints. `None` tests for equality.
#[inline]
pub(super) fn compare(comparison: Option<Comparison>, a: i64, b: i64) -> bool {
    comparison.map_or(a == b, |comparison| comparison.holds(a.cmp(&b)))
}
