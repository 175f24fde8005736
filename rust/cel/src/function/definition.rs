//! Defines a function in one place: its implementation, its cost, and what analyses of programs may assume about it.

use super::{EvalFn, Implementation};
use crate::cost::Cost;

/// An [`Implementation`] with its cost as a formula, and with properties that the prefilter, the cost bound and the
/// analysis of reads derive their rules from. They assume nothing about a function without a definition.
#[derive(Clone, Copy)]
pub struct Definition {
    pub(super) id: &'static str,
    pub(super) eval: EvalFn,
    pub(super) properties: Properties,
    pub(super) overload_costs: &'static [(&'static str, Cost)],
}

/// What is known of a call before it is evaluated.
#[derive(Clone, Copy)]
pub(crate) struct Properties {
    pub(crate) cost: Cost,
    pub(crate) output: Output,
    pub(crate) inspects: Inspects,
    pub(crate) is_pure: bool,
}

impl Properties {
    pub(crate) const UNKNOWN: Properties =
        Properties { cost: Cost::One, output: Output::Unknown, inspects: Inspects::Everything, is_pure: false };

    /// What holds for both, apart from the cost.
    pub(super) fn common(self, other: Properties) -> Properties {
        let is_same = self.output == other.output && self.inspects == other.inspects;
        Properties { is_pure: self.is_pure && other.is_pure, ..if is_same { self } else { Properties::UNKNOWN } }
    }
}

/// How the result of a function derives from its arguments.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Output {
    /// Any value, of any size.
    Unknown,
    /// A value without a size or parts, such as a bool, a number or a quantity.
    Scalar,
    /// The argument itself. It may be put into an optional, or taken out of one.
    Argument,
    /// The contents of both arguments, or a scalar.
    Concatenation,
    /// The argument as a string.
    Formatted,
    /// A string that is not longer than the first argument.
    Substring,
    /// A list of parts of the first argument that do not overlap.
    Substrings,
    /// The first argument, with the third one at most once before each character and at the end.
    Replaced,
    /// The strings of the first argument, with the second one between them.
    Joined,
}

/// What the result of a function and its errors can depend on, apart from what its [`Output`] passes on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Inspects {
    /// The types of the arguments.
    Types,
    /// Their types and sizes.
    Sizes,
    Everything,
}

impl Definition {
    /// Defines the overload with this ID, or a function that has one implementation for all overloads by its name. It
    /// costs 1.
    pub const fn new(id: &'static str, eval: EvalFn) -> Definition {
        Definition { id, eval, properties: Properties::UNKNOWN, overload_costs: &[] }
    }

    /// Sets the cost of a call.
    #[must_use]
    pub const fn cost(mut self, cost: Cost) -> Definition {
        self.properties.cost = cost;
        self
    }

    /// Sets the costs of some overloads of a function that has one implementation for all.
    pub(crate) const fn overload_costs(mut self, costs: &'static [(&'static str, Cost)]) -> Definition {
        self.overload_costs = costs;
        self
    }

    /// Describes the result, so that costs that depend on its size have a bound.
    #[must_use]
    pub const fn output(mut self, output: Output) -> Definition {
        self.properties.output = output;
        self
    }

    /// Lets the caller leave out the parts of arguments that the function does not look at.
    pub(crate) const fn inspects(mut self, inspects: Inspects) -> Definition {
        self.properties.inspects = inspects;
        self
    }

    /// Lets a prefilter call the function. Its result must depend on nothing but its arguments. Neither the call nor an
    /// operation on its result may make Go panic, so that the entries of a map can be tested in any order.
    #[must_use]
    pub const fn pure(mut self, output: Output) -> Definition {
        self.properties.is_pure = true;
        self.output(output)
    }

    /// The implementations for a [`Library`](super::Library).
    pub const fn implementations<const N: usize>(definitions: &[Definition; N]) -> [Implementation; N] {
        let mut all = [definitions[0].implementation(); N];
        let mut index = 1;
        while index < N {
            all[index] = definitions[index].implementation();
            index += 1;
        }
        all
    }

    pub(crate) const fn implementation(&self) -> Implementation {
        Implementation { id: self.id, eval: self.eval, cost: self.properties.cost.by_function() }
    }
}
