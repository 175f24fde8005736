//! The interface between function libraries and the evaluator: implementations and their costs.

mod definition;
pub(crate) mod guard;
mod table;

pub use definition::{Definition, Output};
pub(crate) use definition::{Inspects, Properties};
pub use table::FunctionTable;
pub(crate) use table::{Binding, Shape};

use crate::context::EvalContext;
use crate::value::Value;

/// Evaluates an overload. Arguments are never [`Value::Halt`]. Only non-strict functions receive errors.
///
/// The evaluator checks the types of the arguments before, and returns cel-go's `no such overload: f(types)` if they
/// differ from the declaration. As cel-go's type guards, it checks only the first element of a list and one entry of a
/// map.
pub type EvalFn = for<'a> fn(&EvalContext<'a>, &[Value<'a>]) -> Value<'a>;

/// The cost of a call at run time (cel-go's `costCall`, Kubernetes' `CostEstimator.CallCost`). Arguments and result can
/// be errors.
pub type CostFn = for<'a> fn(&EvalContext<'a>, args: &[Value<'a>], result: Value<'a>) -> u64;

/// An implementation of one overload.
#[derive(Clone, Copy)]
pub struct Implementation {
    /// The overload's ID, as in its declaration.
    pub id: &'static str,
    /// Evaluates the overload.
    pub eval: EvalFn,
    /// The cost of a call, or `None` for cel-go's default of 1. If the overload of a call is known only at run time,
    /// the cost is that of the last overload of the function that has one.
    pub cost: Option<CostFn>,
}

/// Functions that can be added to an environment.
pub struct Library {
    /// The name that cel-go's or Kubernetes' `LibraryName` returns.
    pub name: &'static str,
    /// The declarations.
    pub functions: fn() -> Vec<crate::decls::FunctionDecl>,
    /// The implementations.
    pub implementations: &'static [Implementation],
}
