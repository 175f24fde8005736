//! Lowers operators and functions that return a bool.

use super::super::exec::compare;
use super::super::predicate::{Number, Predicate, PredicateId, Test};
use super::{AbstractValue, Lowering};
use crate::plan::{Comparison, Constant, Search};

impl<'p> Lowering<'_, 'p> {
    /// `a == b`
    pub(super) fn equals(&mut self, a: &AbstractValue<'p>, b: &AbstractValue<'p>) -> Option<PredicateId> {
        use AbstractValue::{Bool, Concat, Conditional, Null, Optional, Slot, String};
        self.step_with(&[a, b])?;
        Some(match (a, b) {
            (Conditional(condition, branches), other) | (other, Conditional(condition, branches)) => {
                self.test_branches(*condition, branches, |lowering, branch| lowering.equals(branch, other))?
            }
            (sum @ Concat(_), other) | (other, sum @ Concat(_)) => {
                let sum = self.whole(sum.clone())?;
                self.equals(&sum, other)?
            }
            // Only `==` itself compares everything with null. Within optionals, that is an error for a Go struct.
            (Optional(has_a, a), Optional(has_b, b)) if !self.may_be_null(a)? && !self.may_be_null(b)? => {
                let (equal, lacks_b) = (self.equals(a, b)?, self.predicates.not(*has_b));
                let has_equal_b = self.predicates.and(*has_b, equal);
                self.predicates.conditional(*has_a, has_equal_b, lacks_b)
            }
            (Slot(slot), String(string)) | (String(string), Slot(slot)) => {
                let string = self.add_string(string)?;
                self.predicates.test(*slot, Test::EqualsString(string))
            }
            (Slot(slot), Null) | (Null, Slot(slot)) => self.predicates.test(*slot, Test::IsNull),
            (Slot(a), Slot(b)) => self.predicates.test(*a, Test::EqualsSlot(*b)),
            (Slot(_) | Bool(_), Bool(_)) | (Bool(_), Slot(_)) => {
                let (a, b) = (self.is_true(a)?, self.is_true(b)?);
                match self.predicates.get(b) {
                    Predicate::Constant(true) => a,
                    Predicate::Constant(false) => self.predicates.not(a),
                    _ => {
                        let not_b = self.predicates.not(b);
                        self.predicates.conditional(a, b, not_b)
                    }
                }
            }
            (String(a), String(b)) => self.predicates.constant(a == b),
            (Null, Null) => self.predicates.constant(true),
            _ => self.compare_numbers(None, a, b)?,
        })
    }

    /// Whether a value is the constant `null` in any branch.
    fn may_be_null(&mut self, value: &AbstractValue<'p>) -> Option<bool> {
        self.step()?;
        let AbstractValue::Conditional(_, branches) = value else { return Some(matches!(value, AbstractValue::Null)) };
        let [a, b] = &**branches;
        Some(self.may_be_null(a)? || self.may_be_null(b)?)
    }

    /// Compares two numbers. `None` as the comparison tests for equality.
    pub(super) fn compare_numbers(
        &mut self,
        comparison: Option<Comparison>,
        a: &AbstractValue<'p>,
        b: &AbstractValue<'p>,
    ) -> Option<PredicateId> {
        let number = |value: &AbstractValue<'p>| match value {
            AbstractValue::Slot(slot) => Some((Number::Int, *slot)),
            AbstractValue::Number(number, slot) => Some((*number, *slot)),
            _ => None,
        };
        let constant = |int: &i64| i32::try_from(*int).ok();
        self.step()?;
        Some(match (a, b) {
            (AbstractValue::Conditional(condition, branches), _) => {
                self.test_branches(*condition, branches, |lowering, a| lowering.compare_numbers(comparison, a, b))?
            }
            (AbstractValue::SizeOfCollected(list), AbstractValue::Int(int)) => {
                // Only whether the list is empty is known.
                let [if_empty, otherwise] = [0, 1].map(|size| compare(comparison, size, *int));
                (*int <= 0 || *int == 1 && compare(comparison, 2, 1) == otherwise).then_some(())?;
                let is_empty = self.is_empty(list)?;
                let (if_empty, otherwise) = (self.predicates.constant(if_empty), self.predicates.constant(otherwise));
                self.predicates.conditional(is_empty, if_empty, otherwise)
            }
            (AbstractValue::Int(a), AbstractValue::Int(b)) => self.predicates.constant(compare(comparison, *a, *b)),
            (AbstractValue::Int(_), _) | (_, AbstractValue::Conditional(..)) => {
                self.compare_numbers(comparison.map(Comparison::flipped), b, a)?
            }
            (a, AbstractValue::Int(b)) => {
                let (number, slot) = number(a)?;
                self.predicates.test(slot, Test::CompareConstant(number, comparison, constant(b)?))
            }
            (a, b) => {
                let ((number_a, slot_a), (number_b, slot_b)) = (number(a)?, number(b)?);
                self.predicates.test(slot_a, Test::CompareSlot(number_a, comparison, number_b, slot_b))
            }
        })
    }

    /// `contains`, `startsWith` and `endsWith`.
    pub(super) fn matches(
        &mut self,
        search: Search,
        string: &AbstractValue<'p>,
        part: &AbstractValue<'p>,
    ) -> Option<PredicateId> {
        self.step_with(&[string, part])?;
        Some(match (string, part) {
            (AbstractValue::Slot(slot), AbstractValue::String(part)) => {
                let part = self.add_string(part)?;
                self.predicates.test(*slot, Test::Matches(search, part))
            }
            (AbstractValue::String(string), AbstractValue::String(part)) => {
                self.predicates.constant(search.finds(string.as_bytes(), part.as_bytes()))
            }
            (AbstractValue::Slot(slot), AbstractValue::Slot(part)) => {
                self.predicates.test(*slot, Test::MatchesSlot(search, *part))
            }
            (AbstractValue::Conditional(condition, branches), part) => {
                self.test_branches(*condition, branches, |lowering, string| lowering.matches(search, string, part))?
            }
            (_, AbstractValue::Conditional(condition, branches)) => {
                self.test_branches(*condition, branches, |lowering, part| lowering.matches(search, string, part))?
            }
            _ => return None,
        })
    }

    /// `element in container`
    pub(super) fn contains(
        &mut self,
        container: &AbstractValue<'p>,
        element: &AbstractValue<'p>,
    ) -> Option<PredicateId> {
        self.step_with(&[element, container])?;
        Some(match (element, container) {
            (AbstractValue::Conditional(condition, branches), _) => {
                self.test_branches(*condition, branches, |lowering, element| lowering.contains(container, element))?
            }
            (_, AbstractValue::Collected(_) | AbstractValue::Concat(_)) => {
                self.hoist(element)?;
                let evaluated = self.evaluated(element)?;
                let found = self.quantify(container, false, &|lowering, other| lowering.equals(element, &other))?;
                self.predicates.and(evaluated, found)
            }
            (AbstractValue::String(string), AbstractValue::Slot(container)) => {
                let field = self.field_slot(*container, string)?;
                self.predicates.test(*container, Test::ContainsField(field))
            }
            (AbstractValue::Slot(element), AbstractValue::Slot(container)) => {
                self.predicates.test(*container, Test::ContainsSlot(*element))
            }
            (_, AbstractValue::ConstantList(constants)) => {
                let strings = constants.iter().map(|constant| match constant {
                    Constant::String(string) => Some(&**string),
                    _ => None,
                });
                self.is_one_of(element, &strings.collect::<Option<Vec<_>>>()?)?
            }
            (AbstractValue::String(_), AbstractValue::EmptyMap) => self.predicates.constant(false),
            (_, AbstractValue::Conditional(condition, branches)) => {
                self.test_branches(*condition, branches, |lowering, container| lowering.contains(container, element))?
            }
            _ => return None,
        })
    }

    /// `element in ['a', 'b']`
    pub(super) fn is_one_of(&mut self, element: &AbstractValue<'p>, strings: &[&str]) -> Option<PredicateId> {
        self.spend(size_of_val(strings) + strings.iter().map(|string| string.len()).sum::<usize>())?;
        self.step()?;
        Some(match element {
            AbstractValue::Slot(slot) => match strings {
                [string] => {
                    let string = self.add_string(string)?;
                    self.predicates.test(*slot, Test::EqualsString(string))
                }
                _ => {
                    let set = self.strings.add_set(strings.iter().copied())?;
                    self.predicates.test(*slot, Test::IsInSet(set))
                }
            },
            AbstractValue::String(string) => self.predicates.constant(strings.contains(string)),
            AbstractValue::Conditional(condition, branches) => {
                self.test_branches(*condition, branches, |lowering, element| lowering.is_one_of(element, strings))?
            }
            _ => return None,
        })
    }
}
