//! Serial numbers, which caches use in place of addresses: an address can be used again.

use std::sync::atomic::{AtomicU64, Ordering};

/// A number that nothing else in the process has had. It is never 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Serial(u64);

impl Default for Serial {
    fn default() -> Serial {
        Serial::NONE
    }
}

impl Serial {
    /// Stands for the absence of an object.
    pub(crate) const NONE: Serial = Serial(1);

    pub(crate) fn next() -> Serial {
        static NEXT: AtomicU64 = AtomicU64::new(2);
        Serial(NEXT.fetch_add(1, Ordering::Relaxed))
    }

    pub(crate) fn get(self) -> u64 {
        self.0
    }
}
