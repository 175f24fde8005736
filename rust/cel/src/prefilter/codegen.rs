//! Generates branching code from predicates. Each instruction names the next one for both results, so that `&&`, `||`,
//! `!` and `?:` need no instructions of their own.

use foldhash::HashMap;

use super::predicate::{Predicate, PredicateId, PredicatePool, Test, Validity};
use super::slots::{FinalIndexes, Slot};
use super::strings::StringSet;

/// A jump target that ends the code with `true`.
pub(super) const TRUE: u16 = u16::MAX;
/// A jump target that ends the code with `false`. All targets below it are instructions.
pub(super) const FALSE: u16 = u16::MAX - 1;

/// Maximum instructions of one predicate or subroutine.
const MAX_INSTRUCTIONS: usize = 4096;

#[derive(Debug, Clone, Copy)]
pub(super) struct Instruction {
    pub(super) operation: Operation,
    slot_index: u16,
    slot_level: u8,
    /// The next instruction if the result is true.
    pub(super) if_true: u16,
    /// The next instruction if the result is false.
    pub(super) if_false: u16,
}

const _: () = assert!(size_of::<Instruction>() <= 16, "four instructions fit in a cache line");

impl Instruction {
    fn new(operation: Operation, slot: Slot, if_true: u16, if_false: u16) -> Instruction {
        Instruction { operation, slot_index: slot.index, slot_level: slot.level, if_true, if_false }
    }

    /// If this compares a loop's element with a value from outside the loop: the result that leads to `next` at once.
    fn skipped_result(&self, element: Slot, next: u16) -> Option<bool> {
        let Operation::Test(Test::EqualsSlot(other) | Test::MatchesSlot(_, other) | Test::MatchesPattern(other)) =
            self.operation
        else {
            return None;
        };
        let one_varies = (self.slot_level == element.level) != (other.level == element.level);
        (one_varies && (self.if_true == next || self.if_false == next)).then_some(self.if_true == next)
    }

    #[inline(always)]
    pub(super) fn slot(&self) -> Slot {
        Slot { index: self.slot_index, level: self.slot_level }
    }
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Operation {
    Test(Test),
    /// Begins a loop over the list in the instruction's slot. The element is in this slot, and the body has this many
    /// instructions. True if there is an element.
    BeginLoop(Slot, u16),
    /// Advances the loop whose element is in the instruction's slot. True if there is another element.
    NextElement,
    /// Advances that loop as long as the test at `if_true` has this result. True if there is an element left.
    Skip(bool),
    /// Counts the current element of the loop whose element is in the instruction's slot. Always true.
    Count,
    /// Whether that loop has counted exactly one element.
    CountedOne,
    /// Runs a subroutine, unless the instruction's slot already caches its result.
    CallCached(u32),
    /// The same for a result of [`Validity::Param`].
    CallCachedWithParam(u32),
    /// Ends the code with an unknown result.
    GiveUp,
}

/// Where code begins.
#[derive(Debug, Clone, Copy)]
pub(super) struct EntryPoint {
    /// The first instruction of the code. Jump targets are relative to it.
    pub(super) base: u32,
    /// The instruction that runs first, or [`TRUE`] or [`FALSE`].
    pub(super) start: u16,
}

#[derive(Debug)]
pub(super) struct Code {
    pub(super) instructions: Box<[Instruction]>,
    pub(super) subroutines: Box<[EntryPoint]>,
    pub(super) strings: Box<str>,
    pub(super) string_sets: Box<[StringSet]>,
}

pub(super) struct Codegen<'p> {
    predicates: &'p PredicatePool,
    slots: &'p FinalIndexes,
    /// The predicates that become subroutines, with the slots that cache their results.
    caches: &'p HashMap<PredicateId, (Slot, Validity)>,
    subroutine_indexes: HashMap<PredicateId, u32>,
    subroutines: Vec<EntryPoint>,
    instructions: Vec<Instruction>,
    /// The instructions that the current predicate may still add.
    allowed: u32,
}

impl<'p> Codegen<'p> {
    pub(super) fn new(
        predicates: &'p PredicatePool,
        slots: &'p FinalIndexes,
        caches: &'p HashMap<PredicateId, (Slot, Validity)>,
    ) -> Codegen<'p> {
        let (subroutines, instructions) = (Vec::new(), Vec::new());
        Codegen {
            predicates,
            slots,
            caches,
            subroutine_indexes: HashMap::default(),
            subroutines,
            instructions,
            allowed: 0,
        }
    }

    /// `None` if the code is too long, or has more than `max_instructions` with its new subroutines.
    pub(super) fn compile(&mut self, predicate: PredicateId, max_instructions: u32) -> Option<EntryPoint> {
        self.allowed = max_instructions;
        let mut code = Vec::new();
        let start = self.emit(&mut code, predicate, TRUE, FALSE)?;
        Some(self.append(code, start))
    }

    /// Returns the instructions and the subroutines.
    pub(super) fn finish(self) -> (Box<[Instruction]>, Box<[EntryPoint]>) {
        (self.instructions.into(), self.subroutines.into())
    }

    fn append(&mut self, code: Vec<Instruction>, start: u16) -> EntryPoint {
        let base = self.instructions.len() as u32;
        self.instructions.extend(code);
        EntryPoint { base, start }
    }

    /// Emits a predicate after the code that follows it, so that both jump targets are known. Returns the start.
    fn emit(&mut self, code: &mut Vec<Instruction>, id: PredicateId, if_true: u16, if_false: u16) -> Option<u16> {
        let Some(&(cache, validity)) = self.caches.get(&id) else {
            return self.emit_inline(code, id, if_true, if_false);
        };
        let operation = match validity {
            Validity::Frame => Operation::CallCached(self.subroutine(id)?),
            Validity::Param => Operation::CallCachedWithParam(self.subroutine(id)?),
        };
        self.push(code, Instruction::new(operation, self.slots.slot(cache), if_true, if_false))
    }

    /// As [`Self::emit`], but does not call a subroutine for the predicate itself, only for its operands.
    fn emit_inline(
        &mut self,
        code: &mut Vec<Instruction>,
        mut id: PredicateId,
        mut if_true: u16,
        mut if_false: u16,
    ) -> Option<u16> {
        // The first operand is emitted last, by the next round. Chains of `&&` and `||` nest on that side, so that they
        // take no recursion.
        loop {
            (id, if_true, if_false) = match self.predicates.get(id) {
                Predicate::Constant(value) => return Some(if value { if_true } else { if_false }),
                Predicate::Unknown => {
                    return self.push(
                        code,
                        Instruction::new(Operation::GiveUp, Slot { index: 0, level: 0 }, if_true, if_false),
                    );
                }
                Predicate::Test(slot, test) => {
                    let operation = Operation::Test(test.map_operand(|slot| self.slots.slot(slot)));
                    return self.push(code, Instruction::new(operation, self.slots.slot(slot), if_true, if_false));
                }
                Predicate::Not(a) => (a, if_false, if_true),
                Predicate::And(a, b) => (a, self.emit(code, b, if_true, if_false)?, if_false),
                Predicate::Or(a, b) => (a, if_true, self.emit(code, b, if_true, if_false)?),
                Predicate::Conditional(condition, a, b) => {
                    (condition, self.emit(code, a, if_true, if_false)?, self.emit(code, b, if_true, if_false)?)
                }
                Predicate::All(list, element, body) => {
                    let element = self.slots.slot(element);
                    let next = self.push(code, Instruction::new(Operation::NextElement, element, FALSE, if_true))?;
                    let body = self.emit(code, body, next, if_false)?;
                    return self.close_loop(code, list, next, body, if_true);
                }
                Predicate::ExistsOne(list, element, body) => {
                    let element = self.slots.slot(element);
                    let end = self.push(code, Instruction::new(Operation::CountedOne, element, if_true, if_false))?;
                    let next = self.push(code, Instruction::new(Operation::NextElement, element, FALSE, end))?;
                    let count = self.push(code, Instruction::new(Operation::Count, element, next, next))?;
                    let body = self.emit(code, body, count, next)?;
                    return self.close_loop(code, list, next, body, if_false);
                }
            };
            if self.caches.contains_key(&id) {
                return self.emit(code, id, if_true, if_false);
            }
        }
    }

    /// Emits the beginning of a loop. The body and the instruction `next`, which advances the loop, jump to each other.
    fn close_loop(
        &mut self,
        code: &mut Vec<Instruction>,
        list: Slot,
        next: u16,
        body: u16,
        if_empty: u16,
    ) -> Option<u16> {
        let (element, end) = code.get(usize::from(next)).map(|next| (next.slot(), next.if_false))?;
        let body = match code.get(usize::from(body)).and_then(|first| first.skipped_result(element, next)) {
            Some(skipped) => self.push(code, Instruction::new(Operation::Skip(skipped), element, body, end))?,
            None => body,
        };
        code.get_mut(usize::from(next))?.if_true = body;
        let begin = Operation::BeginLoop(element, code.len() as u16 - next);
        self.push(code, Instruction::new(begin, self.slots.slot(list), body, if_empty))
    }

    fn subroutine(&mut self, id: PredicateId) -> Option<u32> {
        if let Some(&index) = self.subroutine_indexes.get(&id) {
            return Some(index);
        }
        let mut code = Vec::new();
        let start = self.emit_inline(&mut code, id, TRUE, FALSE)?;
        let entry = self.append(code, start);
        self.subroutines.push(entry);
        let index = self.subroutines.len() as u32 - 1;
        self.subroutine_indexes.insert(id, index);
        Some(index)
    }

    fn push(&mut self, code: &mut Vec<Instruction>, instruction: Instruction) -> Option<u16> {
        self.allowed = self.allowed.checked_sub(1)?;
        if code.len() >= MAX_INSTRUCTIONS {
            return None;
        }
        code.push(instruction);
        Some(code.len() as u16 - 1)
    }
}
