//! Lowers comprehensions, and the evaluation of values that nothing reads.

use std::rc::Rc;

use super::super::macros::Macro;
use super::super::predicate::{Predicate, PredicateId, Test};
use super::super::slots::{PARAM_LEVEL, Slot};
use super::value::Collected;
use super::{AbstractValue, Lowering, Scope};

/// Lowers the body of a loop for one element.
pub(super) type Body<'b, 'l, 'p> = &'b dyn Fn(&mut Lowering<'l, 'p>, AbstractValue<'p>) -> Option<PredicateId>;

impl<'l, 'p> Lowering<'l, 'p> {
    /// A comprehension with one variable.
    pub(super) fn comprehension(&mut self, scope: &mut Scope<'p>, fold: u32) -> Option<AbstractValue<'p>> {
        let fold = scope.program.folds.get(fold as usize).filter(|fold| fold.variable2.is_none())?;
        let range = self.value(scope, fold.range)?;
        let scope = &*scope;
        let body = |predicate: u32| {
            move |lowering: &mut Self, element| lowering.predicate(&mut scope.with(fold.variable, element), predicate)
        };
        let result = match Macro::of(scope.program, fold)? {
            Macro::Quantifier { predicate, is_all } => self.quantify(&range, is_all, &body(predicate))?,
            Macro::ExistsOne { predicate } => self.exists_one(&range, &body(predicate))?,
            Macro::Collect { filter, element } => {
                let collected = Collected { range, scope: scope.clone(), variable: fold.variable, filter, element };
                return Some(AbstractValue::Collected(Rc::new(collected)));
            }
        };
        let evaluated = self.elements_evaluated(&range)?;
        Some(AbstractValue::Bool(self.predicates.and(evaluated, result)))
    }

    /// Lowers the body of a loop over the list in a slot. Returns the slot of the element, too.
    fn loop_body(&mut self, list: Slot, body: Body<'_, 'l, 'p>) -> Option<(Slot, PredicateId)> {
        let level = self.loop_level + 1;
        if level >= PARAM_LEVEL || self.predicates.is_volatile(list) {
            return None;
        }
        let element = self.slots.element(list, level);
        self.loop_level = level;
        let body = body(self, AbstractValue::Slot(element));
        self.loop_level = level - 1;
        Some((element, body?))
    }

    /// Whether `body` is true for all elements of a list or, unless `is_all` is set, for any of them.
    pub(super) fn quantify(
        &mut self,
        list: &AbstractValue<'p>,
        is_all: bool,
        body: Body<'_, 'l, 'p>,
    ) -> Option<PredicateId> {
        self.step()?;
        let elements: Vec<AbstractValue<'p>> = match list {
            AbstractValue::Slot(list) => {
                let (element, body) = self.loop_body(*list, body)?;
                // `exists(e, p)` is `!all(e, !p)`.
                let body = if is_all { body } else { self.predicates.not(body) };
                let all = self.predicates.all(*list, element, body);
                return Some(if is_all { all } else { self.predicates.not(all) });
            }
            AbstractValue::Conditional(condition, branches) => {
                let [a, b] = &**branches;
                let (a, b) = (self.quantify(a, is_all, body)?, self.quantify(b, is_all, body)?);
                return Some(self.predicates.conditional(*condition, a, b));
            }
            AbstractValue::Concat(lists) => {
                let [a, b] = &**lists;
                let (a, b) = (self.quantify(a, is_all, body)?, self.quantify(b, is_all, body)?);
                return Some(if is_all { self.predicates.and(a, b) } else { self.predicates.or(a, b) });
            }
            AbstractValue::Collected(list) => return self.quantify_collected(list, is_all, body),
            AbstractValue::EmptyMap => Vec::new(),
            AbstractValue::ConstantList(constants) => {
                constants.iter().map(AbstractValue::constant).collect::<Option<_>>()?
            }
            AbstractValue::List(elements) => elements.clone(),
            _ => return None,
        };
        // The elements are known, so the loop is unrolled.
        let mut result = self.predicates.constant(is_all);
        for element in elements {
            let body = body(self, element)?;
            result = if is_all { self.predicates.and(result, body) } else { self.predicates.or(result, body) };
        }
        Some(result)
    }

    /// As [`Self::quantify`], as a loop over the list that is filtered or mapped.
    fn quantify_collected(
        &mut self,
        list: &Collected<'p>,
        is_all: bool,
        body: Body<'_, 'l, 'p>,
    ) -> Option<PredicateId> {
        let fused = |lowering: &mut Self, element| {
            let mut scope = list.scope.with(list.variable, element);
            let is_kept = match list.filter {
                Some(filter) => lowering.predicate(&mut scope, filter)?,
                None => lowering.predicates.constant(true),
            };
            let element = lowering.value(&mut scope, list.element)?;
            let (kept, dropped) = (body(lowering, element)?, lowering.predicates.constant(is_all));
            Some(lowering.predicates.conditional(is_kept, kept, dropped))
        };
        self.nested(|lowering| lowering.quantify(&list.range, is_all, &fused))
    }

    fn exists_one(&mut self, list: &AbstractValue<'p>, body: Body<'_, 'l, 'p>) -> Option<PredicateId> {
        Some(match list {
            AbstractValue::Slot(list) => {
                let (element, body) = self.loop_body(*list, body)?;
                self.predicates.exists_one(*list, element, body)
            }
            AbstractValue::Conditional(condition, branches) => {
                let [a, b] = &**branches;
                let (a, b) = (self.exists_one(a, body)?, self.exists_one(b, body)?);
                self.predicates.conditional(*condition, a, b)
            }
            AbstractValue::EmptyMap | AbstractValue::ConstantList([]) => self.predicates.constant(false),
            _ => return None,
        })
    }

    /// A predicate that is true if evaluating the value succeeds, and unknown otherwise. CEL evaluates values also
    /// where nothing reads them.
    pub(super) fn evaluated(&mut self, value: &AbstractValue<'p>) -> Option<PredicateId> {
        self.step()?;
        let always = self.predicates.constant(true);
        Some(match value {
            AbstractValue::Slot(slot) => self.predicates.test(*slot, Test::HasValue),
            AbstractValue::Null
            | AbstractValue::Int(_)
            | AbstractValue::String(_)
            | AbstractValue::ConstantList(_)
            | AbstractValue::EmptyMap => always,
            AbstractValue::Bool(predicate) => self.predicates.conditional(*predicate, always, always),
            AbstractValue::List(elements) => self.conjunction(elements, Self::evaluated)?,
            AbstractValue::Concat(lists) => self.conjunction(&**lists, Self::evaluated_to_list)?,
            AbstractValue::Conditional(condition, branches) => {
                let [a, b] = &**branches;
                let (a, b) = (self.evaluated(a)?, self.evaluated(b)?);
                self.predicates.conditional(*condition, a, b)
            }
            AbstractValue::Collected(list) => {
                let (range, elements) = (
                    self.elements_evaluated(&list.range)?,
                    self.quantify_collected(list, true, &|it, e| it.evaluated(&e))?,
                );
                self.predicates.and(range, elements)
            }
            AbstractValue::Fields(_)
            | AbstractValue::StringMap(_)
            | AbstractValue::Optional(..)
            | AbstractValue::SizeOfCollected(_)
            | AbstractValue::Number(..) => return None,
        })
    }

    /// As [`Self::evaluated`], but unknown also if the value is not a list.
    fn evaluated_to_list(&mut self, value: &AbstractValue<'p>) -> Option<PredicateId> {
        match value {
            AbstractValue::Slot(slot) => Some(self.predicates.test(*slot, Test::IsList)),
            AbstractValue::ConstantList(_)
            | AbstractValue::List(_)
            | AbstractValue::Concat(_)
            | AbstractValue::Collected(_) => self.evaluated(value),
            AbstractValue::Conditional(condition, branches) => {
                let [a, b] = &**branches;
                let (a, b) = (self.evaluated_to_list(a)?, self.evaluated_to_list(b)?);
                Some(self.predicates.conditional(*condition, a, b))
            }
            _ => None,
        }
    }

    fn conjunction(
        &mut self,
        values: &[AbstractValue<'p>],
        predicate: fn(&mut Self, &AbstractValue<'p>) -> Option<PredicateId>,
    ) -> Option<PredicateId> {
        let mut result = self.predicates.constant(true);
        for value in values {
            let predicate = predicate(self, value)?;
            result = self.predicates.and(result, predicate);
        }
        Some(result)
    }

    /// As [`Self::evaluated`], but only for the elements of lists that the expression makes. Every use of a list
    /// evaluates the list itself, but not always all of its elements.
    pub(super) fn elements_evaluated(&mut self, list: &AbstractValue<'p>) -> Option<PredicateId> {
        match list {
            AbstractValue::List(_) | AbstractValue::Concat(_) | AbstractValue::Collected(_) => self.evaluated(list),
            AbstractValue::Conditional(condition, branches) => {
                let [a, b] = &**branches;
                let (a, b) = (self.elements_evaluated(a)?, self.elements_evaluated(b)?);
                match (self.predicates.get(a), self.predicates.get(b)) {
                    (Predicate::Constant(true), Predicate::Constant(true)) => Some(a),
                    _ => Some(self.predicates.conditional(*condition, a, b)),
                }
            }
            _ => Some(self.predicates.constant(true)),
        }
    }
}
