//! Simulates the stack on which cel-go's cost tracker finds the arguments of calls.
//!
//! Each node pushes its value with its expression id, and its parent pops it. An entry that nobody pops stays on the
//! stack. If a comprehension evaluates the node again, the old entry is dropped with everything above it. A call whose
//! arguments are lost in this way is not charged.
//!
//! cel-go searches the stack from the top in linear time. Here each id knows its topmost entry.

use bumpalo::Bump;

use crate::value::Value;

struct Entry<'a> {
    value: Value<'a>,
    id: u32,
    /// The next lower entry of the same id, counted from 1. 0 if there is none.
    below: u32,
}

/// The stack. Entries are counted from 1, so that 0 means "none".
pub(crate) struct Tracker<'a> {
    stack: bumpalo::collections::Vec<'a, Entry<'a>>,
    /// For each id, its topmost entry.
    top: &'a mut [u32],
}

impl<'a> Tracker<'a> {
    /// A stack for a program whose ids are less than `ids`.
    pub(crate) fn new(arena: &'a Bump, ids: u32) -> Tracker<'a> {
        Tracker { stack: bumpalo::collections::Vec::new_in(arena), top: arena.alloc_slice_fill_copy(ids as usize, 0) }
    }

    pub(crate) fn push(&mut self, id: u32, value: Value<'a>) {
        if let Some(top) = self.top.get_mut(id as usize) {
            self.stack.push(Entry { value, id, below: *top });
            *top = self.stack.len() as u32;
        }
    }

    /// The ids and values, from the bottom.
    pub(crate) fn entries(&self) -> impl Iterator<Item = (u32, Value<'a>)> {
        self.stack.iter().map(|entry| (entry.id, entry.value))
    }

    pub(crate) fn clear(&mut self) {
        self.stack.clear();
        self.top.fill(0);
    }

    /// Removes the topmost entry of an id, with everything above it (cel-go `refValStack.drop` with one id).
    pub(crate) fn drop(&mut self, id: u32) -> Option<Value<'a>> {
        let position = self.top.get(id as usize).copied().filter(|&position| position != 0)?;
        let value = self.stack.get(position as usize - 1).map(|entry| entry.value);
        while self.stack.len() >= position as usize {
            let Some(entry) = self.stack.pop() else { break };
            if let Some(top) = self.top.get_mut(entry.id as usize) {
                *top = entry.below;
            }
        }
        value
    }
}
