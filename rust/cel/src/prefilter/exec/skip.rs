//! Skips the elements of a loop that one comparison decides, as in `words.exists(w, name.contains(w))`.
//!
//! Nested loops spend most of their time on such elements. Here each takes no instruction, and the string that they are
//! compared with is read once.

use super::{Session, UNRESOLVED};
use crate::ops::same_bytes;
use crate::prefilter::codegen::{Instruction, Operation};
use crate::prefilter::predicate::Test;
use crate::prefilter::slots::Slot;

impl Session<'_> {
    /// Advances a loop as long as `first`, the first instruction of its body, certainly has the result `skipped`. Returns
    /// false if no element is left.
    #[inline(never)]
    pub(super) fn skip(&mut self, element: Slot, first: &Instruction, skipped: bool) -> Option<bool> {
        let Operation::Test(test) = first.operation else { return None };
        let (left, right) = (first.slot(), test.operand()?);
        let left_varies = left.level == element.level;
        let (varying, invariant) = if left_varies { (left, right) } else { (right, left) };
        // A volatile slot is never resolved.
        let text = self.string(invariant).filter(|_| self.slots.get(self.index(invariant)) != Some(&UNRESOLVED));
        let Some(text) = text else { return Some(true) };
        let bytes = text.as_bytes();
        match test {
            Test::EqualsSlot(_) => {
                self.skip_while(element, |it| Some(same_bytes(it.bytes(varying)?, bytes) == skipped))
            }
            Test::MatchesSlot(search, _) if left_varies => self.skip_while(element, |it| {
                let text = it.bytes(varying)?;
                Some(it.finds(search, text, bytes)? == skipped)
            }),
            Test::MatchesSlot(search, _) => self.skip_while(element, |it| {
                let part = it.bytes(varying)?;
                Some(it.finds(search, bytes, part)? == skipped)
            }),
            Test::MatchesPattern(_) if !left_varies => {
                self.skip_while(element, |it| Some(it.matches_pattern(text, varying)? == skipped))
            }
            _ => Some(true),
        }
    }

    #[inline(always)]
    fn skip_while(&mut self, element: Slot, is_skipped: impl Fn(&mut Self) -> Option<bool>) -> Option<bool> {
        while is_skipped(self) == Some(true) {
            if !self.next_element(element)? {
                return Some(false);
            }
        }
        Some(true)
    }
}
