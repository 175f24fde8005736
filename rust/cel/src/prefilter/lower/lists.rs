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
    pub(super) fn comprehension(&mut self, scope: &mut Scope<'p>, index: u32) -> Option<AbstractValue<'p>> {
        let fold = scope.program.folds.get(index as usize).filter(|fold| fold.variable2.is_none())?;
        let range = self.value(scope, fold.range)?;
        let scope = &*scope;
        let body = |predicate: u32| {
            move |lowering: &mut Self, element| lowering.predicate(&mut scope.with(fold.variable, element), predicate)
        };
        let result = match Macro::of(scope.program, fold)? {
            Macro::Quantifier { predicate, is_all } => self.quantify(&range, is_all, &body(predicate))?,
            Macro::ExistsOne { predicate } => self.exists_one(&range, &body(predicate))?,
            Macro::Collect { filter, element } => {
                let collected =
                    Collected { range, scope: scope.clone(), fold: index, variable: fold.variable, filter, element };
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
        self.step_with(&[list])?;
        let elements: Rc<[AbstractValue<'p>]> = match list {
            AbstractValue::Slot(list) => {
                let (element, body) = self.loop_body(*list, body)?;
                // `exists(e, p)` is `!all(e, !p)`.
                let body = if is_all { body } else { self.predicates.not(body) };
                let mut all = self.predicates.all(*list, element, body);
                if self.predicates.properties(body).has_unknown {
                    // The evaluator sorts the keys of a map, and a prefilter does not.
                    let is_list = self.predicates.test(*list, Test::IsList);
                    all = self.predicates.and(is_list, all);
                }
                return Some(if is_all { all } else { self.predicates.not(all) });
            }
            AbstractValue::Conditional(condition, branches) => {
                return self
                    .test_branches(*condition, branches, |lowering, list| lowering.quantify(list, is_all, body));
            }
            AbstractValue::Concat(lists) => {
                let [a, b] = &**lists;
                let (a, b) = (self.quantify(a, is_all, body)?, self.quantify(b, is_all, body)?);
                return Some(if is_all { self.predicates.and(a, b) } else { self.predicates.or(a, b) });
            }
            AbstractValue::Collected(list) => return self.quantify_collected(list, is_all, body),
            AbstractValue::EmptyMap => Rc::default(),
            AbstractValue::ConstantList(constants) => {
                constants.iter().map(AbstractValue::constant).collect::<Option<_>>()?
            }
            AbstractValue::List(elements) => elements.clone(),
            _ => return None,
        };
        // The elements are known, so the loop is unrolled.
        let mut result = self.predicates.constant(is_all);
        for element in elements.iter() {
            let body = body(self, element.clone())?;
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
                Some(filter) => lowering.filter(&mut scope, filter)?,
                None => lowering.predicates.constant(true),
            };
            let element = lowering.value(&mut scope, list.element)?;
            let kept = body(lowering, element).or_else(|| lowering.unknown_predicate())?;
            let dropped = lowering.predicates.constant(is_all);
            Some(lowering.predicates.conditional(is_kept, kept, dropped))
        };
        self.nested(|lowering| lowering.quantify(&list.range, is_all, &fused))
    }

    /// Lowers the filter of a comprehension, only once if it reads no variable but an element in a slot.
    fn filter(&mut self, scope: &mut Scope<'p>, node: u32) -> Option<PredicateId> {
        let [(_, AbstractValue::Slot(element))] = scope.locals[..] else { return self.predicate(scope, node) };
        let key = (std::ptr::from_ref(scope.program), node, element, self.loop_level);
        if let Some(filter) = self.filters.get(&key) {
            return Some(*filter);
        }
        let filter = self.predicate(scope, node)?;
        self.filters.insert(key, filter);
        Some(filter)
    }

    /// Whether a list has no elements. Unknown if its evaluation fails.
    pub(super) fn is_empty(&mut self, list: &Rc<Collected<'p>>) -> Option<PredicateId> {
        // A mapped list is as long as its range, and nothing is mapped if that is empty.
        let mut filtered = &**list;
        while let (None, AbstractValue::Collected(range)) = (filtered.filter, &filtered.range) {
            filtered = range;
        }
        let range = self.elements_evaluated(&filtered.range)?;
        let keeps_none = self.quantify_collected(filtered, true, &|it, _| Some(it.predicates.constant(false)))?;
        // The loop ends at the first element that is kept. Only then is anything left to evaluate.
        let rest = self.evaluated(&AbstractValue::Collected(list.clone())).or_else(|| self.unknown_predicate())?;
        let fails = self.predicates.not(rest);
        let is_empty = self.predicates.or(keeps_none, fails);
        Some(self.predicates.and(range, is_empty))
    }

    fn exists_one(&mut self, list: &AbstractValue<'p>, body: Body<'_, 'l, 'p>) -> Option<PredicateId> {
        Some(match list {
            AbstractValue::Slot(list) => {
                let (element, body) = self.loop_body(*list, body)?;
                self.predicates.exists_one(*list, element, body)
            }
            AbstractValue::Conditional(condition, branches) => {
                self.test_branches(*condition, branches, |lowering, list| lowering.exists_one(list, body))?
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
            | AbstractValue::EmptyMap
            | AbstractValue::Map(_) => always,
            AbstractValue::Bool(predicate) => self.predicates.conditional(*predicate, always, always),
            AbstractValue::List(elements) => self.conjunction(elements, Self::evaluated)?,
            AbstractValue::Concat(_) => self.evaluated_to_list(value).or_else(|| {
                let sum = self.whole(value.clone())?;
                self.evaluated(&sum)
            })?,
            AbstractValue::Conditional(condition, branches) => {
                self.test_branches(*condition, branches, Self::evaluated)?
            }
            AbstractValue::Collected(list) => self.collected_evaluated(list)?,
            AbstractValue::Unknown
            | AbstractValue::Fields(_)
            | AbstractValue::StringMap(_)
            | AbstractValue::Optional(..)
            | AbstractValue::SizeOfCollected(_)
            | AbstractValue::Number(..) => return None,
        })
    }

    fn collected_evaluated(&mut self, list: &Collected<'p>) -> Option<PredicateId> {
        let key = list.scope.locals.is_empty().then_some((list.scope.program as _, list.fold, self.loop_level));
        if let Some(known) = key.and_then(|key| self.evaluated.get(&key)) {
            return Some(*known);
        }
        let range = self.elements_evaluated(&list.range)?;
        let elements = self.quantify_collected(list, true, &|it, element| it.evaluated(&element))?;
        let evaluated = self.predicates.and(range, elements);
        self.evaluated.extend(key.map(|key| (key, evaluated)));
        Some(evaluated)
    }

    /// As [`Self::evaluated`], but unknown also if the value is not a list.
    fn evaluated_to_list(&mut self, value: &AbstractValue<'p>) -> Option<PredicateId> {
        match value {
            AbstractValue::Slot(slot) => Some(self.predicates.test(*slot, Test::IsList)),
            AbstractValue::Concat(lists) => self.nested(|it| it.conjunction(&**lists, Self::evaluated_to_list)),
            AbstractValue::ConstantList(_) | AbstractValue::List(_) | AbstractValue::Collected(_) => {
                self.evaluated(value)
            }
            AbstractValue::Conditional(condition, branches) => {
                self.test_branches(*condition, branches, Self::evaluated_to_list)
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
                let (evaluated, always) = (
                    self.test_branches(*condition, branches, Self::elements_evaluated)?,
                    self.predicates.constant(true),
                );
                let has_elements = self.predicates.get(evaluated) != Predicate::Conditional(*condition, always, always);
                Some(if has_elements { evaluated } else { always })
            }
            _ => Some(self.predicates.constant(true)),
        }
    }
}
