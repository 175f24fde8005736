//! Values that a prefilter computes with the evaluator's functions, such as `image.split('/')`.

use std::sync::Arc;

use super::slots::Slot;
use crate::context::EvalContext;
use crate::function::{Binding, EvalFn};
use crate::ops::arithmetic;
use crate::plan::{Call, Operation, PATTERN_FUNCTIONS, Program};
use crate::regex::Regex;
use crate::release::Release;
use crate::value::{ListView, MapView, Traits, Value};

/// Maximum arguments of a function.
pub(super) const MAX_ARGUMENTS: usize = 3;

/// A function whose arguments are values.
#[derive(Clone)]
pub(super) enum Function {
    /// `a + b`
    Add,
    /// `a[b]`
    Index,
    /// A function of a library, in a release of cel-go.
    Library(Arc<str>, Implementation, Release),
}

#[derive(Clone)]
pub(super) enum Implementation {
    Bound(Binding),
    /// A function whose second argument is a constant pattern.
    WithPattern(EvalFn, Option<Arc<Regex>>),
}

impl Function {
    /// `None` if a prefilter must not call this function.
    pub(super) fn of(program: &Program, call: &Call) -> Option<Function> {
        let name = call.properties.is_pure.then(|| program.text(call.function).into())?;
        let implementation = match &call.operation {
            Operation::Bound(binding) => Implementation::Bound(binding.clone()),
            Operation::Direct(eval) => {
                let regex = call.regex.and_then(|regex| program.cold().regexes.get(regex as usize));
                Implementation::WithPattern(*eval, regex.cloned())
            }
            _ => return None,
        };
        Some(Function::Library(name, implementation, program.release))
    }

    /// Whether a call can take far longer than a pass over its arguments.
    pub(super) fn has_pattern(&self) -> bool {
        matches!(self, Function::Library(name, ..) if PATTERN_FUNCTIONS.contains(&&**name))
    }

    /// Equal for functions that have the same results.
    pub(super) fn key(&self) -> FunctionKey {
        match self {
            Function::Add => ("_+_".into(), "", None),
            Function::Index => ("_[_]".into(), "", None),
            Function::Library(name, implementation, release) => {
                let overload = match implementation {
                    Implementation::Bound(Binding::Overload(overload)) => overload.id,
                    Implementation::Bound(_) => "",
                    Implementation::WithPattern(..) => "with a pattern",
                };
                (Arc::clone(name), overload, Some(*release))
            }
        }
    }

    /// `None` if the call fails.
    pub(super) fn call<'a>(&'a self, ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Option<Value<'a>> {
        let result = match (self, args) {
            (Function::Add, &[a, b]) if a.traits() & Traits::ADDER != 0 => arithmetic::add(ctx, a, b),
            (Function::Index, &[list, Value::Int(index)]) => ListView::of(list)?.get(index.try_into().ok()?)?,
            (Function::Index, &[map, key @ Value::String(_)]) => MapView::of(map)?.find(ctx, key)?,
            (Function::Library(name, implementation, release), _) => {
                ctx.release.set(*release);
                match implementation {
                    Implementation::Bound(binding) => binding.call(ctx, name, 0, args),
                    Implementation::WithPattern(eval, regex) => ctx.call_with_pattern(*eval, regex.as_deref(), args),
                }
            }
            _ => return None,
        };
        Some(ctx.checked(result)).filter(|result| !result.is_error_or_halt())
    }
}

/// See [`Function::key`].
pub(super) type FunctionKey = (Arc<str>, &'static str, Option<Release>);

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) enum Argument {
    Slot(Slot),
    Int(i64),
    String(Box<str>),
    EmptyList,
}

impl Argument {
    /// The value, unless it is in a slot.
    pub(super) fn constant(&self) -> Result<Value<'_>, Slot> {
        match self {
            Argument::Slot(slot) => Err(*slot),
            Argument::Int(int) => Ok(Value::Int(*int)),
            Argument::String(string) => Ok(Value::String(string)),
            Argument::EmptyList => Ok(Value::List(&[])),
        }
    }
}

/// A call whose result is the value of a slot.
pub(super) struct Computation {
    pub(super) function: Function,
    pub(super) args: Box<[Argument]>,
    /// Set if the arguments are in several frames, so that no frame lives exactly as long as the result. The slot is
    /// then *volatile*: it is computed whenever it is read. This numbers such slots.
    pub(super) volatile: Option<u32>,
}

impl std::fmt::Debug for Computation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}{:?}", self.function.key().0, self.args)
    }
}
