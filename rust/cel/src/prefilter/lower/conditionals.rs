//! Lowers operations on conditional values, branch by branch. A branch that is not supported leaves the other one known.

use std::rc::Rc;

use super::super::predicate::{Predicate, PredicateId};
use super::{AbstractValue, Lowering};

/// The values of `condition ? a : b`.
type Branches<'p> = [AbstractValue<'p>; 2];

impl<'p> Lowering<'_, 'p> {
    /// `condition ? test(a) : test(b)`
    pub(super) fn test_branches(
        &mut self,
        condition: PredicateId,
        branches: &Branches<'p>,
        test: impl Fn(&mut Self, &AbstractValue<'p>) -> Option<PredicateId>,
    ) -> Option<PredicateId> {
        self.step()?;
        let [a, b] = branches.each_ref().map(|branch| test(self, branch).or_else(|| self.unknown_predicate()));
        Some(self.predicates.conditional(condition, a?, b?))
    }

    /// `condition ? map(a) : map(b)`
    pub(super) fn map_branches<T: Clone>(
        &mut self,
        condition: PredicateId,
        [a, b]: &[T; 2],
        map: impl Fn(&mut Self, T) -> Option<AbstractValue<'p>>,
    ) -> Option<AbstractValue<'p>> {
        self.step()?;
        let condition_is = self.predicates.get(condition);
        let mut lower = |branch: &T| map(self, branch.clone()).or_else(|| self.unknown_value());
        Some(match condition_is {
            Predicate::Constant(is_true) => lower(if is_true { a } else { b })?,
            Predicate::Unknown => AbstractValue::Unknown,
            _ => AbstractValue::Conditional(condition, Rc::new([lower(a)?, lower(b)?])),
        })
    }
}
