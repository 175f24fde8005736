//! The time that one request spends on each policy, if its caller asks for that.

/// A time in nanoseconds that a call has spent on a policy or webhook.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Lap {
    /// The index in the engine. `None` stands for no work at all, and so shows what reading the clock takes.
    pub hook: Option<u32>,
    /// It includes one reading of the clock.
    pub nanoseconds: u64,
}

/// Times the work on policies. No decision depends on it.
#[derive(Debug, Default)]
pub(crate) struct Profile {
    /// `None` unless the request is profiled.
    clock: Option<fn() -> u64>,
    /// The clock's last reading.
    last: u64,
    laps: Vec<Lap>,
}

impl Profile {
    /// Begins a request, which is profiled if there is a clock.
    pub(crate) fn reset(&mut self, clock: Option<fn() -> u64>) {
        self.clock = clock;
        self.laps.clear();
    }

    pub(crate) fn is_on(&self) -> bool {
        self.clock.is_some()
    }

    /// Begins the next lap now.
    #[inline]
    pub(crate) fn start(&mut self) {
        if let Some(clock) = self.clock {
            self.last = clock();
            self.lap(None);
        }
    }

    /// Gives the time since the last lap to a hook.
    #[cold]
    pub(crate) fn lap(&mut self, hook: Option<u32>) {
        let Some(clock) = self.clock else { return };
        let now = clock();
        self.laps.push(Lap { hook, nanoseconds: now.saturating_sub(self.last) });
        self.last = now;
    }

    /// Removes and returns the oldest laps, at most `most` of them.
    pub(crate) fn take(&mut self, most: usize) -> impl Iterator<Item = Lap> {
        self.laps.drain(..most.min(self.laps.len()))
    }
}
