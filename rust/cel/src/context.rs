//! The context of an evaluation: its arena, its budgets, and the host that answers questions.

mod budget;
mod caches;
mod copy;
mod interrupt;
mod memory;
mod temporary;

use std::cell::Cell;
use std::fmt::Write as _;

use bumpalo::Bump;

use crate::ops::format::GoValueIn;
use crate::release::Release;
use crate::time::zone::{self, ZoneOffset, Zones};
use crate::value::{EvalError, Value};
use budget::{Budget, Spent};
use caches::Caches;
use interrupt::Interrupt;
use memory::Memory;

pub(crate) use budget::SCANNED_PER_STEP;
pub use budget::STEP_LIMIT;
pub(crate) use caches::Traversal;
pub use memory::{MEMORY_LIMIT, used};
pub(crate) use temporary::Bridge;

/// Why an evaluation stopped. No operator absorbs a halt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The cost of the expression exceeded the limit.
    CostLimit,
    /// The host has no answer yet. It knows the question.
    NeedsInput,
    /// Upstream's Go code panics here. The text is what it prints after recovering (`internal error: ...`).
    Panic(&'static str),
}

/// Answers questions that evaluation cannot compute. The caller of the engine implements it.
pub trait Host<'a> {
    /// Answers a question, or returns `None` if the answer must be fetched first. Within one evaluation, the same
    /// question always gets the same answer.
    fn ask(&self, ctx: &EvalContext<'a>, question: &Question<'a>) -> Option<Value<'a>>;
}

/// A question of a CEL library to the host.
pub struct Question<'a> {
    /// The kind of question, such as `authorize`. The library defines it.
    pub kind: &'static str,
    /// The parts of the question. The library defines them.
    pub parts: &'a [Value<'a>],
}

/// A host without answers.
pub struct NoHost;

impl<'a> Host<'a> for NoHost {
    fn ask(&self, _: &EvalContext<'a>, _: &Question<'a>) -> Option<Value<'a>> {
        None
    }
}

/// The state of one evaluation. Values and functions share it, so its fields have interior mutability.
pub struct EvalContext<'a> {
    /// Contains all values of the evaluation.
    pub arena: &'a Bump,
    /// Answers questions.
    pub host: &'a dyn Host<'a>,
    budget: Budget,
    memory: Memory,
    halt: Cell<Option<Halt>>,
    /// Whether a limit has ended a part of the evaluation.
    limited: Cell<bool>,
    /// The same for the limits that cel-go does not have, since the context was renewed.
    hit_own_limit: Cell<bool>,
    /// The release of cel-go that the running program follows.
    pub(crate) release: Cell<Release>,
    /// Whether the current call costs 1. It does, whatever its function's cost is, if that belongs to an overload and the
    /// checker has found several.
    pub(crate) call_costs_one: Cell<bool>,
    /// Whether the running program is ending for a rerun with the simulation of cel-go's cost tracker.
    pub(crate) needs_tracker: Cell<bool>,
    /// See [`Self::without_shortcuts`].
    pub(crate) takes_no_shortcuts: bool,
    interrupt: Interrupt<'a>,
    pub(crate) caches: Caches<'a>,
    /// The time zones of the caller's machine.
    zones: Option<&'a dyn Zones<'a>>,
    /// Lookups of data that must be fetched first. If there are any, the result of the evaluation is void.
    missing: Cell<u32>,
}

/// See [`EvalContext::checkpoint`].
#[derive(Clone, Copy)]
pub(crate) struct Checkpoint {
    spent: Spent,
    iterations: (u64, bool),
}

/// Maximum lookups of missing data. Until then the evaluation goes on, to find out what else is missing.
const MAX_MISSING: u32 = 256;

/// Maximum bytes of an error text. The text of a value that shares its elements can exceed all memory.
const MAX_ERROR_BYTES: usize = 16 << 20;

impl<'a> EvalContext<'a> {
    /// A context without any cost so far. `cost_limit` applies to each expression.
    pub fn new(arena: &'a Bump, host: &'a dyn Host<'a>, cost_limit: u64) -> Self {
        EvalContext {
            arena,
            host,
            budget: Budget::new(cost_limit),
            memory: Memory::new(arena),
            halt: Cell::new(None),
            limited: Cell::new(false),
            hit_own_limit: Cell::new(false),
            release: Cell::new(Release::default()),
            call_costs_one: Cell::new(false),
            needs_tracker: Cell::new(false),
            takes_no_shortcuts: false,
            interrupt: Interrupt::default(),
            caches: Caches::default(),
            zones: None,
            missing: Cell::new(0),
        }
    }

    /// Evaluates programs node by node, as cel-go does. That is slower, and has the same values, errors and costs.
    #[must_use]
    pub fn without_shortcuts(mut self) -> Self {
        self.takes_no_shortcuts = true;
        self
    }

    /// Resets cost, halt and budgets, for expressions that share no budget with the earlier ones.
    pub fn renew(&self) {
        self.budget.renew();
        self.memory.renew(self.arena);
        self.halt.set(None);
        self.needs_tracker.set(false);
        self.hit_own_limit.set(false);
        self.caches.prepared.set(None);
        self.missing.set(0);
    }

    /// The state before a program runs.
    pub(crate) fn checkpoint(&self) -> Checkpoint {
        Checkpoint { spent: self.spent(), iterations: self.interrupt.progress.get() }
    }

    /// Prepares to run a program again. Its cost and steps count only once, its memory twice. Lookups of missing data
    /// count twice, too: a lazy value that misses data is computed again, and only their limit ends that.
    pub(crate) fn rewind(&self, to: Checkpoint) {
        self.refund(to.spent);
        self.interrupt.progress.set(to.iterations);
    }

    /// The result of a call. That is a halt if the call halted the evaluation or exceeded the memory limit.
    #[inline]
    pub(crate) fn checked(&self, value: Value<'a>) -> Value<'a> {
        match self.halt.get() {
            None => self.no_room(0).unwrap_or(value),
            Some(_) => Value::Halt,
        }
    }

    /// Uses the time zones of the caller's machine.
    #[must_use]
    pub fn in_zones_of(mut self, zones: Option<&'a dyn Zones<'a>>) -> Self {
        self.zones = zones;
        self
    }

    /// The offset of a time zone at `seconds` since the epoch, or the error of Go's `time.LoadLocation`.
    pub(crate) fn in_zone(&self, name: &str, seconds: i64) -> Result<ZoneOffset<'a>, Value<'a>> {
        let Some(zones) = self.zones else { return zone::bundled(self, name, seconds) };
        match zones.at(name, seconds) {
            Some(known) => known.map_err(|message| Value::Error(EvalError { message })),
            None => {
                self.missing.set(self.missing.get().saturating_add(1));
                Err(if self.missing.get() < MAX_MISSING {
                    self.error("a time zone is missing")
                } else {
                    self.set_halt(Halt::NeedsInput)
                })
            }
        }
    }

    /// Whether data was missing. The evaluation then only goes on to find out what else is.
    pub fn is_void(&self) -> bool {
        self.missing.get() > 0
    }

    /// Formats a value as Go's `%v` formats upstream's.
    pub(crate) fn go_value<'e>(&'e self, value: Value<'a>) -> GoValueIn<'e, 'a> {
        GoValueIn { ctx: self, value }
    }

    /// Why the evaluation stopped, if it did.
    pub fn halt(&self) -> Option<Halt> {
        if self.is_void() { Some(Halt::NeedsInput) } else { self.halt.get() }
    }

    /// Whether the evaluation has been stopped.
    #[inline]
    pub(crate) fn halted(&self) -> bool {
        self.halt.get().is_some()
    }

    /// The release of cel-go that the last program has followed.
    pub fn release(&self) -> Release {
        self.release.get()
    }

    /// Stops the evaluation. The first reason is kept. Returns [`Value::Halt`] for the caller to return.
    pub fn set_halt(&self, reason: Halt) -> Value<'a> {
        if self.halt.get().is_none() {
            self.halt.set(Some(reason));
        }
        match reason {
            Halt::CostLimit if self.is_past_cost_limit() => self.limited.set(true),
            Halt::CostLimit => self.note_limit(),
            _ => {}
        }
        Value::Halt
    }

    /// Notes that a limit which cel-go does not have has ended a part of the evaluation, by a halt or by an error value.
    pub fn note_limit(&self) {
        self.limited.set(true);
        self.hit_own_limit.set(true);
    }

    /// Whether a limit which cel-go does not have has ended a part of an evaluation since the context was renewed.
    pub fn has_hit_own_limit(&self) -> bool {
        self.hit_own_limit.get()
    }

    /// Whether a limit has been noted since the last call. An evaluator without these limits may not finish then.
    pub fn take_limit(&self) -> bool {
        self.limited.take()
    }

    /// Removes and returns the halt, so that the next expression can run.
    pub fn clear_halt(&self) -> Option<Halt> {
        let halt = self.halt();
        self.halt.set(None);
        self.missing.set(0);
        halt
    }

    /// Go's panic on a map key that is not hashable.
    pub(crate) fn unhashable(&self, key: Value<'a>) -> Value<'a> {
        self.set_halt(Halt::Panic(key.unhashable().unwrap_or("internal error: unhashable key")))
    }

    /// An error with a constant message.
    pub fn error(&self, message: &'static str) -> Value<'a> {
        Value::Error(EvalError { message })
    }

    /// An error whose message has two parts.
    pub(crate) fn error_with(&self, prefix: &str, text: &str) -> Value<'a> {
        let mut message = bumpalo::collections::String::with_capacity_in(prefix.len() + text.len(), self.arena);
        message.push_str(prefix);
        message.push_str(text);
        Value::Error(EvalError { message: message.into_bump_str() })
    }

    /// An error with a formatted message.
    pub fn errorf(&self, message: std::fmt::Arguments<'_>) -> Value<'a> {
        if let Some(halt) = self.no_room(0) {
            return halt;
        }
        let mut text = ErrorText(bumpalo::collections::String::new_in(self.arena));
        // Writing fails only when the text reaches its maximum length.
        let _ = text.write_fmt(message);
        let message = text.0.into_bump_str();
        self.no_room(0).unwrap_or(Value::Error(EvalError { message }))
    }
}

/// A string with a maximum length of [`MAX_ERROR_BYTES`].
struct ErrorText<'a>(bumpalo::collections::String<'a>);

impl std::fmt::Write for ErrorText<'_> {
    fn write_str(&mut self, text: &str) -> std::fmt::Result {
        if self.0.len() + text.len() > MAX_ERROR_BYTES {
            return Err(std::fmt::Error);
        }
        self.0.push_str(text);
        Ok(())
    }
}
