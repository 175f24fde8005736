//! Values as far as they are known when a prefilter is compiled.

use std::rc::Rc;

use super::super::predicate::{Number, PredicateId};
use super::super::slots::Slot;
use super::Scope;
use crate::plan::Constant;

/// A copy shares its parts, and so takes no step.
#[derive(Clone)]
pub(super) enum AbstractValue<'p> {
    /// A value whose evaluation fails or is not supported. Whatever needs it is unknown, too.
    Unknown,
    /// The value in a slot.
    Slot(Slot),
    /// The variable in this slot of the program, which is [`Input::Fields`](super::Input::Fields).
    Fields(u32),
    StringMap(Vec<(&'static str, &'p str)>),
    Null,
    Int(i64),
    String(&'p str),
    Bool(PredicateId),
    ConstantList(&'p [Constant]),
    List(Rc<[AbstractValue<'p>]>),
    /// `a + b`. Loops take it for two lists. Everything else [computes](super::Lowering::whole) it.
    Concat(Rc<[AbstractValue<'p>; 2]>),
    /// `condition ? a : b`
    Conditional(PredicateId, Rc<[AbstractValue<'p>; 2]>),
    /// An optional that has a value if the predicate is true.
    Optional(PredicateId, Rc<AbstractValue<'p>>),
    EmptyMap,
    /// A literal whose values have been evaluated without an error.
    Map(Rc<[(&'p str, AbstractValue<'p>)]>),
    /// The result of `filter` or `map`. The list is never built.
    Collected(Rc<Collected<'p>>),
    /// `size()` of such a list.
    SizeOfCollected(Rc<Collected<'p>>),
    /// A number read from a slot.
    Number(Number, Slot),
}

/// `range.map(variable, filter, element)`
pub(super) struct Collected<'p> {
    pub(super) range: AbstractValue<'p>,
    /// Where the comprehension stands.
    pub(super) scope: Scope<'p>,
    /// Its index in the program.
    pub(super) fold: u32,
    pub(super) variable: u32,
    pub(super) filter: Option<u32>,
    pub(super) element: u32,
}

impl<'p> AbstractValue<'p> {
    /// Its size without that of the values in it.
    pub(super) fn bytes(&self) -> usize {
        match self {
            AbstractValue::String(string) => string.len(),
            AbstractValue::ConstantList(elements) => size_of_val(*elements),
            AbstractValue::Map(entries) => size_of_val(&**entries),
            _ => 0,
        }
    }

    /// `None` if no predicate supports constants of this type.
    pub(super) fn constant(constant: &'p Constant) -> Option<AbstractValue<'p>> {
        Some(match constant {
            Constant::Null => AbstractValue::Null,
            Constant::Int(int) => AbstractValue::Int(*int),
            Constant::String(string) => AbstractValue::String(string),
            Constant::List(elements) => AbstractValue::ConstantList(elements),
            Constant::Map(entries) if entries.is_empty() => AbstractValue::EmptyMap,
            _ => return None,
        })
    }
}
