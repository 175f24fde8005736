//! Runs a program over a text as Go's `regexp.machine` does: all threads read the text in lockstep, in order of
//! preference. The time is at most proportional to the product of the sizes of program and text.

use std::ops::Range;

use regex_automata::util::prefilter::Prefilter;
use regex_automata::{MatchKind, Span};
use regex_syntax::hir::Look;

use super::program::{Instruction, Program};

/// Minimum length of a text that is searched for the prefix of a match before the machine runs.
const LONG: usize = 256;
/// Bytes that this search skips in the time of one unit of the machine's work.
const SKIPPED_PER_WORK: u64 = 128;

/// The memory to run one program.
#[derive(Default)]
pub(super) struct Machine {
    /// For each instruction, the last round in which a thread reached it.
    seen: Vec<u64>,
    round: u64,
    current: Vec<Thread>,
    next: Vec<Thread>,
    /// Instructions at which the current thread can continue.
    branches: Vec<usize>,
}

#[derive(Clone, Copy)]
struct Thread {
    at: usize,
    /// The start of the thread's match in the text.
    start: usize,
}

/// The allowed work is used up, and no match is known yet.
pub(super) struct Exhausted;

impl Machine {
    /// Finds the leftmost match that begins at or after `from`. If `whether` is set, any match is enough. Each thread
    /// subtracts from `work` for each character.
    pub(super) fn find(
        &mut self,
        program: &Program,
        text: &str,
        from: usize,
        whether: bool,
        work: &mut u64,
    ) -> Result<Option<Range<usize>>, Exhausted> {
        if text.len() - from < program.min_len {
            return Ok(None);
        }
        let prefilter =
            (text.len() - from > LONG).then(|| Prefilter::new(MatchKind::LeftmostFirst, &[&program.prefix])).flatten();
        self.seen.resize(program.instructions.len(), 0);
        self.current.clear();
        self.round += 1;
        // str::ceil_char_boundary needs Rust 1.91.
        let mut at = (from..text.len()).find(|&at| text.is_char_boundary(at)).unwrap_or(text.len());
        let mut found = None;
        let mut rest = text.get(at..).unwrap_or_default().chars();
        loop {
            if let Some(prefilter) = &prefilter
                && self.current.is_empty()
                && found.is_none()
            {
                let rest_of_text = Span { start: at, end: text.len() };
                let Some(next) = prefilter.find(text.as_bytes(), rest_of_text) else { return Ok(None) };
                *work = work.checked_sub((next.start - at) as u64 / SKIPPED_PER_WORK).ok_or(Exhausted)?;
                at = next.start;
                rest = text.get(at..).unwrap_or_default().chars();
            }
            if found.is_none() && (at == 0 || !program.anchored) {
                let start = Thread { at: 0, start: at };
                follow(program, text, at, start, self.round, &mut self.seen, &mut self.branches, &mut self.current);
            }
            if self.current.is_empty() && (found.is_some() || program.anchored) {
                return Ok(found);
            }
            *work = work.checked_sub(1 + self.current.len() as u64).ok_or(Exhausted)?;
            let c = rest.next();
            let after = at + c.map_or(0, char::len_utf8);
            self.round += 1;
            self.next.clear();
            for thread in &self.current {
                let Some(&instruction) = program.instructions.get(thread.at) else { continue };
                if matches!(instruction, Instruction::Match) {
                    found = Some(thread.start..at);
                    if whether {
                        return Ok(found);
                    }
                    // The remaining threads are less preferred.
                    break;
                }
                if c.is_some_and(|c| program.takes(instruction, c)) {
                    let thread = Thread { at: thread.at + 1, start: thread.start };
                    follow(
                        program,
                        text,
                        after,
                        thread,
                        self.round,
                        &mut self.seen,
                        &mut self.branches,
                        &mut self.next,
                    );
                }
            }
            std::mem::swap(&mut self.current, &mut self.next);
            if c.is_none() {
                return Ok(found);
            }
            at = after;
        }
    }
}

/// Follows a thread to all instructions that read a character or match. Skips those that a thread has reached in this
/// round.
#[expect(clippy::too_many_arguments, reason = "parts of the machine, of which another is borrowed")]
#[inline]
fn follow(
    program: &Program,
    text: &str,
    at: usize,
    thread: Thread,
    round: u64,
    seen: &mut [u64],
    branches: &mut Vec<usize>,
    threads: &mut Vec<Thread>,
) {
    let mut next = Some(thread.at);
    while let Some(mut instruction) = next {
        while let (Some(&step), Some(seen)) = (program.instructions.get(instruction), seen.get_mut(instruction)) {
            if std::mem::replace(seen, round) == round {
                break;
            }
            let there = |offset: i32| instruction.wrapping_add_signed(offset as isize);
            instruction = match step {
                Instruction::Jump(offset) => there(offset),
                Instruction::Split(offset) => {
                    branches.push(there(offset));
                    instruction + 1
                }
                Instruction::SplitLazy(offset) => {
                    branches.push(instruction + 1);
                    there(offset)
                }
                Instruction::Look(look) if holds(look, text.as_bytes(), at) => instruction + 1,
                Instruction::Look(_) => break,
                Instruction::Char(_) | Instruction::Class(_) | Instruction::Match => {
                    threads.push(Thread { at: instruction, start: thread.start });
                    break;
                }
            };
        }
        next = branches.pop();
    }
}

/// Whether an assertion is true between two characters of the text.
fn holds(look: Look, text: &[u8], at: usize) -> bool {
    let before = at.checked_sub(1).and_then(|at| text.get(at));
    let after = text.get(at);
    let word = |byte: Option<&u8>| byte.is_some_and(|byte| byte.is_ascii_alphanumeric() || *byte == b'_');
    match look {
        Look::Start => before.is_none(),
        Look::End => after.is_none(),
        Look::StartLF => before.is_none_or(|byte| *byte == b'\n'),
        Look::EndLF => after.is_none_or(|byte| *byte == b'\n'),
        Look::WordAscii => word(before) != word(after),
        Look::WordAsciiNegate => word(before) == word(after),
        // RE2's syntax has no other assertions.
        _ => false,
    }
}
