//! Counts the work of a session, which gives up when it has done too much. Unlike an evaluation, it cannot pause.
//!
//! The cost bound does not limit a session's time: it counts a variable once, but the variable's code runs at each use. So all
//! work that grows with the record or with the code is counted, in units that take about as long as an iteration of a loop.

use super::Session;
use crate::context::{EvalContext, SCANNED_PER_STEP};
use crate::plan::Search;
use crate::regex::Regex;
use crate::value::Value;

/// Iterations after which a session begins no loop and calls no function.
const MAX_ITERATIONS: u64 = 1 << 22;
/// The instructions of a loop's body that count as one more iteration.
const INSTRUCTIONS_PER_ITERATION: u64 = 16;
/// The bytes of a string that count as an iteration.
const BYTES_PER_ITERATION: usize = 64;
/// The bytes of both arguments of `contains` that count as an iteration. Its search is slow if the text almost matches everywhere.
const SEARCHED_BYTES_PER_ITERATION: usize = 8;

/// Up to this number of instructions, a search with a pattern counts an iteration for each byte of the text.
const SMALL_PATTERN: usize = 16;
const PATTERN_INSTRUCTIONS_PER_ITERATION: usize = 4;
const COMPILED_BYTES_PER_ITERATION: u64 = 32;

/// The iterations that a loop over `len` elements counts as, whose body has this many instructions.
#[inline]
pub(super) fn of_loop(len: u32, instructions: u16) -> u64 {
    u64::from(len) * (1 + u64::from(instructions) / INSTRUCTIONS_PER_ITERATION)
}

/// The work that a context has done, in iterations: its steps, and the compilation of patterns that were not in the cache.
pub(super) fn of_context(ctx: &EvalContext<'_>) -> u64 {
    ctx.steps() + ctx.patterns().compiled_bytes() / COMPILED_BYTES_PER_ITERATION
}

/// The iterations that a search counts as. It can run each instruction for each byte, and for the end of the text.
pub(super) fn of_search(text: &str, regex: &Regex) -> u64 {
    let per_byte = 1 + regex.instructions().saturating_sub(SMALL_PATTERN) / PATTERN_INSTRUCTIONS_PER_ITERATION;
    (text.len() as u64 + 1) * per_byte as u64
}

/// The iterations that an argument counts as. Pure functions read all of a string or of a library's value, such as the digits
/// of a quantity. They do not traverse other values.
pub(super) fn of_reading(argument: &Value<'_>) -> u64 {
    let of_field = |field: &Value<'_>| match field {
        Value::List(parts) => parts.iter().map(of_reading).sum(),
        _ => of_reading(field),
    };
    match argument {
        Value::String(string) => string.len() as u64,
        Value::Bytes(bytes) => bytes.len() as u64,
        Value::Opaque(opaque) => opaque.fields.iter().map(of_field).sum(),
        _ => 1,
    }
}

impl Session<'_> {
    /// Counts iterations, or work that takes as long. `None` if there are too many.
    #[inline]
    pub(super) fn spend(&mut self, iterations: u64) -> Option<()> {
        self.iterations = self.iterations.saturating_add(iterations);
        (self.iterations <= MAX_ITERATIONS).then_some(())
    }

    /// Counts a pass over a string. Short ones are part of their instruction.
    #[inline(always)]
    pub(super) fn spend_on_bytes(&mut self, len: usize) -> Option<()> {
        if len < 4 * BYTES_PER_ITERATION { Some(()) } else { self.spend((len / BYTES_PER_ITERATION) as u64) }
    }

    /// Runs a search, and counts what it takes beyond a pass over the text.
    #[inline(always)]
    pub(super) fn finds(&mut self, search: Search, text: &[u8], part: &[u8]) -> Option<bool> {
        if search == Search::Contains && part.len() <= text.len() {
            self.spend(((text.len() + part.len()) / SEARCHED_BYTES_PER_ITERATION) as u64)?;
        }
        Some(search.finds(text, part))
    }

    /// Counts the search for a string of `bytes` in a list of `len` elements, and returns whether it has found a position.
    #[inline]
    pub(super) fn spend_on_search(&mut self, bytes: usize, position: Option<usize>, len: usize) -> Option<bool> {
        let compared = position.unwrap_or(len) as u64 * (1 + bytes / BYTES_PER_ITERATION) as u64;
        self.spend(compared / SCANNED_PER_STEP).map(|()| position.is_some())
    }
}
