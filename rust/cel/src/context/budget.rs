//! Limits of an evaluation: cost as cel-go counts it, and steps, which cel-go does not limit.

use std::cell::Cell;

use super::{EvalContext, Halt};
use crate::value::{ListView, Value};

/// Maximum steps without cost for the evaluations of one context. Comparing, formatting or traversing lists that share
/// their elements can take practically forever, and does in cel-go.
pub const STEP_LIMIT: u64 = 1 << 26;

/// Elements that count as one step if each takes only a few instructions. cel-go scans some hundred millions of them in
/// a second, which must not exceed [`STEP_LIMIT`].
pub(crate) const SCANNED_PER_STEP: u64 = 8;

/// What the evaluations of one context have used.
pub(super) struct Budget {
    cost: Cell<u64>,
    cost_limit: u64,
    /// The highest cost of an evaluation that has ended.
    highest: Cell<u64>,
    /// Steps of work without cost that are left.
    steps: Cell<u64>,
    /// Steps that lazy values have taken.
    lazy_steps: Cell<u64>,
    /// Iterations of comprehensions so far.
    rounds: Cell<u64>,
}

impl Budget {
    pub(super) fn new(cost_limit: u64) -> Budget {
        Budget {
            cost: Cell::new(0),
            cost_limit,
            highest: Cell::new(0),
            steps: Cell::new(STEP_LIMIT),
            lazy_steps: Cell::new(0),
            rounds: Cell::new(0),
        }
    }

    pub(super) fn renew(&self) {
        self.cost.set(0);
        self.highest.set(0);
        self.steps.set(STEP_LIMIT);
        self.lazy_steps.set(0);
        self.rounds.set(0);
    }
}

/// The state of a [`Budget`], for another context.
#[derive(Clone, Copy)]
pub(super) struct Spent {
    cost: u64,
    highest: u64,
    steps_left: u64,
    lazy_steps: u64,
}

impl Spent {
    /// The state for work that is done again. It is charged only once, but takes its steps twice.
    pub(super) fn at_cost_of(self, earlier: Spent) -> Spent {
        Spent { cost: earlier.cost, ..self }
    }
}

impl<'a> EvalContext<'a> {
    pub(super) fn spent(&self) -> Spent {
        Spent {
            cost: self.cost(),
            highest: self.highest_cost(),
            steps_left: self.budget.steps.get(),
            lazy_steps: self.budget.lazy_steps.get(),
        }
    }

    pub(super) fn set_spent(&self, spent: Spent) {
        self.budget.cost.set(spent.cost);
        self.budget.highest.set(spent.highest);
        self.budget.steps.set(spent.steps_left);
        self.budget.lazy_steps.set(spent.lazy_steps);
    }

    /// Takes back the cost and the steps since an earlier state, except for the steps of lazy values, which are kept.
    pub(super) fn refund(&self, earlier: Spent) {
        let Budget { cost, steps, lazy_steps, .. } = &self.budget;
        cost.set(earlier.cost);
        steps.set(earlier.steps_left.saturating_sub(lazy_steps.get().saturating_sub(earlier.lazy_steps)));
    }

    /// Computes a value of a [`LazyMap`](crate::value::LazyMap). Its steps are not those of the reader.
    #[inline]
    pub fn lazily<T>(&self, compute: impl FnOnce() -> T) -> T {
        let own = self.own_steps();
        let value = compute();
        self.budget.lazy_steps.set(self.steps().saturating_sub(own));
        value
    }

    /// As [`Self::steps`], without those of the lazy values that are finished.
    fn own_steps(&self) -> u64 {
        self.steps().saturating_sub(self.budget.lazy_steps.get())
    }

    pub(super) fn cost_limit(&self) -> u64 {
        self.budget.cost_limit
    }

    /// Counts steps without cost. Halts and returns false if they exceed [`STEP_LIMIT`]. All expressions of the context
    /// share the limit.
    #[inline]
    pub fn step(&self, steps: u64) -> bool {
        match self.budget.steps.get().checked_sub(steps) {
            Some(left) => {
                self.budget.steps.set(left);
                true
            }
            None => {
                self.budget.steps.set(0);
                self.set_halt(Halt::CostLimit);
                false
            }
        }
    }

    /// As [`Self::step`], for elements that take only a few instructions each.
    #[inline]
    pub(crate) fn scan(&self, elements: usize) -> bool {
        self.step(1 + elements as u64 / SCANNED_PER_STEP)
    }

    /// Counts the steps of reading all elements of a list. Call this first: `+` makes huge lists in no time.
    #[inline]
    pub fn traverse(&self, list: ListView<'a>) -> bool {
        self.scan(list.len().saturating_mul(list.reading_effort()))
    }

    /// The elements of a list, for a function that may stop early. Their steps are counted as they are read. The iterator ends
    /// if that halts the evaluation.
    pub(crate) fn traversed(&self, list: ListView<'a>) -> impl Iterator<Item = Value<'a>> {
        const BATCH: usize = 64;
        let batch = move |first: usize| self.scan((list.len() - first).min(BATCH) * list.reading_effort());
        list.iter().enumerate().map_while(move |(i, element)| (i % BATCH != 0 || batch(i)).then_some(element))
    }

    /// The steps without cost since the context was renewed.
    pub fn steps(&self) -> u64 {
        STEP_LIMIT - self.budget.steps.get()
    }

    /// The cost of the expression so far (cel-go `ActualCost`).
    pub fn cost(&self) -> u64 {
        self.budget.cost.get()
    }

    /// Adds to the cost. Halts and returns false if it exceeds the limit.
    #[inline]
    pub fn charge(&self, cost: u64) -> bool {
        let total = self.budget.cost.get().saturating_add(cost);
        self.budget.cost.set(total);
        if total > self.budget.cost_limit {
            return self.past_limit();
        }
        true
    }

    /// Charges a cost only if that does not exceed the limit, and reports whether it did.
    #[inline]
    pub(crate) fn charge_within_limit(&self, cost: u64) -> bool {
        let total = self.budget.cost.get().saturating_add(cost);
        if total <= self.budget.cost_limit {
            self.budget.cost.set(total);
        }
        total <= self.budget.cost_limit
    }

    pub(super) fn is_past_cost_limit(&self) -> bool {
        self.budget.cost.get() > self.budget.cost_limit
    }

    #[cold]
    fn past_limit(&self) -> bool {
        self.set_halt(Halt::CostLimit);
        false
    }

    /// Halts if `cost` more would exceed the limit. Call this before expensive work, which is then not needed.
    pub fn unaffordable(&self, cost: u64) -> Option<Value<'a>> {
        if self.budget.cost.get().saturating_add(cost) <= self.budget.cost_limit {
            return None;
        }
        self.charge(cost);
        Some(Value::Halt)
    }

    /// Charges steps that cost 1 each. If they exceed the limit, the cost stops at the first step that does.
    #[inline]
    pub(crate) fn charge_units(&self, steps: u64) -> bool {
        self.charge_within_limit(steps)
            || self.charge(self.budget.cost_limit.saturating_sub(self.budget.cost.get()).saturating_add(1))
    }

    /// Refunds a cost. Below 0 the counter wraps around, as cel-go's does, and so exceeds the limit.
    pub(crate) fn uncharge(&self, cost: u64) -> bool {
        self.budget.cost.set(self.budget.cost.get().wrapping_sub(cost));
        self.charge(0)
    }

    /// Begins an iteration of a comprehension. Halts and returns false if no memory or no steps are left.
    #[inline]
    pub(crate) fn round(&self) -> bool {
        let rounds = self.budget.rounds.get().wrapping_add(1);
        self.budget.rounds.set(rounds);
        // Calls and literals check the memory themselves. Without them, an iteration takes little, and can be free.
        rounds & 63 != 0 || self.no_room(0).is_none() && self.scan(64)
    }

    /// Starts a nested evaluation, such as that of a lazy variable, at cost 0. Returns the outer cost for
    /// [`Self::leave`].
    pub fn enter(&self) -> u64 {
        self.budget.cost.replace(0)
    }

    /// Ends a nested evaluation and restores the outer cost. Returns the nested cost.
    pub fn leave(&self, outer: u64) -> u64 {
        let cost = self.budget.cost.replace(outer);
        self.budget.highest.set(self.budget.highest.get().max(cost));
        cost
    }

    /// The highest cost that [`Self::leave`] has returned since the context was renewed.
    pub fn highest_cost(&self) -> u64 {
        self.budget.highest.get()
    }
}
