//! Lowers calls of functions.

use std::rc::Rc;

use super::super::computation::{Argument, Function, MAX_ARGUMENTS};
use super::super::predicate::{Number, Test};
use super::{AbstractValue, Lowering, Scope};
use crate::ops::size::code_points;
use crate::plan::Operation;

impl<'p> Lowering<'_, 'p> {
    pub(super) fn call(&mut self, scope: &mut Scope<'p>, call: u32) -> Option<AbstractValue<'p>> {
        let program = scope.program;
        let call = program.calls.get(call as usize)?;
        let args = call.args.of(&program.operands).iter().map(|arg| self.value(scope, *arg));
        let args = args.collect::<Option<Vec<_>>>()?;
        Some(match (program.text(call.function), args.as_slice(), &call.operation) {
            ("_+_", [a, b], Operation::Add) => AbstractValue::Concat(Rc::new([a.clone(), b.clone()])),
            ("size", [a], _) => self.size(a.clone())?,
            ("matches", [AbstractValue::Slot(text), AbstractValue::Slot(pattern)], _)
                if !self.predicates.is_volatile(*pattern) =>
            {
                AbstractValue::Bool(self.predicates.test(*text, Test::MatchesPattern(*pattern)))
            }
            ("dyn", [a], _) => a.clone(),
            ("optional.of", [a], _) => AbstractValue::Optional(self.evaluated(a)?, Rc::new(a.clone())),
            ("hasValue", [AbstractValue::Optional(is_present, _)], _) => AbstractValue::Bool(*is_present),
            _ => self.compute(&Function::of(program, call)?, args)?,
        })
    }

    fn size(&mut self, value: AbstractValue<'p>) -> Option<AbstractValue<'p>> {
        self.spend(value.bytes())?;
        Some(match self.whole(value)? {
            AbstractValue::Slot(slot) => AbstractValue::Number(Number::Size, slot),
            AbstractValue::Collected(list) => AbstractValue::SizeOfCollected(list),
            AbstractValue::ConstantList(elements) => AbstractValue::Int(elements.len() as i64),
            AbstractValue::String(string) => AbstractValue::Int(code_points(string) as i64),
            AbstractValue::EmptyMap => AbstractValue::Int(0),
            AbstractValue::Conditional(condition, branches) => self.map_branches(condition, &branches, Self::size)?,
            _ => return None,
        })
    }

    /// Computes a sum, for operations that cannot look at its operands one after the other.
    pub(super) fn whole(&mut self, value: AbstractValue<'p>) -> Option<AbstractValue<'p>> {
        match value {
            AbstractValue::Concat(operands) => self.compute(&Function::Add, operands.to_vec()),
            AbstractValue::Conditional(condition, branches) => self.map_branches(condition, &branches, Self::whole),
            other => Some(other),
        }
    }

    /// The result of a function: a slot, or one for each branch of conditional arguments.
    pub(super) fn compute(&mut self, function: &Function, args: Vec<AbstractValue<'p>>) -> Option<AbstractValue<'p>> {
        self.nested(|lowering| {
            let args = args.into_iter().map(|arg| lowering.whole(arg)).collect::<Option<Vec<_>>>()?;
            lowering.compute_whole(function, &args)
        })
    }

    fn compute_whole(&mut self, function: &Function, args: &[AbstractValue<'p>]) -> Option<AbstractValue<'p>> {
        self.spend(args.iter().map(AbstractValue::bytes).sum())?;
        let mut arguments = Vec::new();
        for (index, arg) in args.iter().enumerate() {
            arguments.push(match arg {
                _ if index >= MAX_ARGUMENTS => return None,
                AbstractValue::Slot(slot) => Argument::Slot(*slot),
                AbstractValue::Int(int) => Argument::Int(*int),
                AbstractValue::String(string) => Argument::String((*string).into()),
                AbstractValue::ConstantList([]) => Argument::EmptyList,
                AbstractValue::Conditional(condition, branches) => {
                    return self.map_branches(*condition, branches, |lowering, branch| {
                        let mut args = args.to_vec();
                        *args.get_mut(index)? = branch;
                        lowering.compute(function, args)
                    });
                }
                _ => return None,
            });
        }
        let slots = arguments.iter().filter_map(|argument| argument.constant().err());
        let dependencies = self.predicates.dependencies_of(slots);
        // A volatile slot is computed at each read, and the session cannot tell how long a search will take.
        if dependencies.frame().is_none() && function.has_pattern() {
            return None;
        }
        let slot = self.slots.computed(function, arguments.into(), dependencies.frame());
        if dependencies.frame().is_none() {
            self.predicates.add_volatile(slot, dependencies);
        }
        Some(AbstractValue::Slot(slot))
    }
}
