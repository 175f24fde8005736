//! The limit of memory, and when an evaluation should go on in a temporary arena.

use std::cell::Cell;

use bumpalo::Bump;

use super::{EvalContext, Halt};
use crate::value::Value;

/// Maximum bytes of the arenas for the evaluations of one context. cel-go has no such limit: results without cost, such
/// as those of `replace` and `format` and error texts, can fill its memory. It takes more than a second to fill as much.
pub const MEMORY_LIMIT: usize = 2 << 30;

/// Bytes from which an arena is crowded. Ordinary policies need a few thousand.
const CROWDED: usize = 16 << 20;

/// Temporary arenas that can exist at a time. Each needs stack, and copies what it reads.
const MAX_TEMPORARY: u8 = 8;

/// The memory that a context uses.
pub(super) struct Memory {
    limit: usize,
    /// Bytes of the arena in use when the context was created or renewed.
    before: Cell<usize>,
    /// Bytes of the arena in use up to which it is neither crowded nor full.
    watermark: Cell<usize>,
    /// Bytes that the context takes before it is crowded.
    crowded_from: Cell<usize>,
    /// Bytes that the same evaluation has outside of the arena.
    elsewhere: Cell<usize>,
    is_crowded: Cell<bool>,
    pub(super) is_exhausted: Cell<bool>,
    /// How many further temporary arenas can be nested.
    pub(super) temporary_left: Cell<u8>,
}

impl Memory {
    pub(super) fn new(arena: &Bump) -> Memory {
        let before = used(arena);
        Memory {
            limit: MEMORY_LIMIT,
            before: Cell::new(before),
            watermark: Cell::new(before + CROWDED),
            crowded_from: Cell::new(CROWDED),
            elsewhere: Cell::new(0),
            is_crowded: Cell::new(false),
            is_exhausted: Cell::new(false),
            temporary_left: Cell::new(MAX_TEMPORARY),
        }
    }

    pub(super) fn renew(&self, arena: &Bump) {
        self.before.set(used(arena));
        self.watermark.set(self.before.get() + CROWDED);
        self.elsewhere.set(0);
        self.is_crowded.set(false);
        self.temporary_left.set(MAX_TEMPORARY);
    }
}

impl<'a> EvalContext<'a> {
    /// The same context with a limit of memory below [`MEMORY_LIMIT`], which then takes less to reach. The limit is at least
    /// 16 MiB.
    #[must_use]
    pub fn with_memory_limit(mut self, bytes: usize) -> Self {
        self.memory.limit = bytes.clamp(CROWDED, MEMORY_LIMIT);
        self
    }

    pub(crate) fn memory_limit(&self) -> usize {
        self.memory.limit
    }

    /// Halts if `bytes` more of the arena would exceed the limit of memory. All expressions of the context share the
    /// limit.
    #[inline]
    pub fn no_room(&self, bytes: usize) -> Option<Value<'a>> {
        if used(self.arena).saturating_add(bytes) <= self.memory.watermark.get() {
            return None;
        }
        self.past_watermark(bytes)
    }

    #[cold]
    fn past_watermark(&self, bytes: usize) -> Option<Value<'a>> {
        if self.taken().saturating_add(bytes) > self.memory.crowded_from.get() {
            self.memory.is_crowded.set(true);
        }
        if self.has_room(bytes) { None } else { Some(self.out_of_memory()) }
    }

    pub(super) fn has_room(&self, bytes: usize) -> bool {
        (self.taken() + self.memory.elsewhere.get()).saturating_add(bytes) <= self.memory.limit
    }

    pub(super) fn out_of_memory(&self) -> Value<'a> {
        self.memory.is_exhausted.set(true);
        self.set_halt(Halt::CostLimit)
    }

    /// Whether the arena has grown so much that further garbage must go to a temporary one.
    #[inline]
    pub(crate) fn is_crowded(&self) -> bool {
        self.memory.is_crowded.get()
    }

    /// Bytes that the context has taken from its arena.
    pub(super) fn taken(&self) -> usize {
        used(self.arena).saturating_sub(self.memory.before.get())
    }

    /// Bytes that the evaluation has outside of this context's arena.
    pub(super) fn elsewhere(&self) -> usize {
        self.memory.elsewhere.get()
    }

    pub(super) fn set_elsewhere(&self, bytes: usize) {
        let memory = &self.memory;
        memory.elsewhere.set(bytes);
        memory.watermark.set(memory.before.get() + memory.crowded_from.get().min(memory.limit.saturating_sub(bytes)));
    }

    /// Notes that nothing in the arena is garbage so far.
    pub(crate) fn discount_all(&self) {
        self.memory.crowded_from.set(self.taken() + CROWDED);
        self.set_elsewhere(self.elsewhere());
    }

    /// Notes bytes that are no garbage, and that another temporary arena would need again.
    pub(super) fn discount(&self, bytes: usize) {
        self.memory.crowded_from.set(self.memory.crowded_from.get() + bytes);
        self.set_elsewhere(self.elsewhere());
    }
}

/// Bytes of an arena that are in use. They depend only on the state in which it began and on the allocations since
/// then.
pub fn used(arena: &Bump) -> usize {
    arena.allocated_bytes().saturating_sub(arena.chunk_capacity())
}
