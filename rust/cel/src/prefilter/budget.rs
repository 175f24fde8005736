//! Bounds the work of lowering, and with it the time that building a prefilter takes and the size of its code.
//!
//! Nested conditionals, unrolled loops and variables that are lowered at each use can multiply the work for a short expression.

/// The steps that each group of expressions may take, such as the validations of one policy.
const OWN_STEPS: u32 = 8_000;
/// Further steps for all groups of a prefilter together. Chains of filtered lists in variables need them.
const SHARED_STEPS: u32 = 500_000;
/// Maximum steps of one expression.
const MAX_STEPS: u32 = 150_000;

/// The steps that are left.
pub(super) struct Budget {
    own: u32,
    shared: u32,
}

impl Default for Budget {
    fn default() -> Budget {
        Budget { own: 0, shared: SHARED_STEPS }
    }
}

impl Budget {
    pub(super) fn begin_group(&mut self) {
        self.own = OWN_STEPS;
    }

    /// The steps that the group's next expression may take.
    pub(super) fn available(&self) -> u32 {
        MAX_STEPS.min(self.own + self.shared)
    }

    pub(super) fn spend(&mut self, steps: u32) {
        self.shared = self.shared.saturating_sub(steps.saturating_sub(self.own));
        self.own = self.own.saturating_sub(steps);
    }
}
