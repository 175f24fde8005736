//! Costs in the units of Kubernetes' `CostEstimator.CallCost`.

use celgate_cel::context::EvalContext;
use celgate_cel::ops::size::{size, walk};
use celgate_cel::value::Value;

pub(crate) use celgate_cel::cost::{double_traversal, regex, traversal};

/// Upstream's `actualSize`: the size of a value that has one, otherwise 1. Optionals have no size here, unlike in
/// cel-go's own function.
pub(crate) fn actual_size(value: &Value<'_>) -> u64 {
    size(*value).unwrap_or(1)
}

/// The size of the argument at `index`, or 1 if there is none.
pub(crate) fn size_at(args: &[Value<'_>], index: usize) -> u64 {
    args.get(index).map_or(1, actual_size)
}

/// The cost of functions that read their first argument once (`quantity`, `url`, `cidr`, `isIP`, ...).
pub(crate) fn first_argument<'a>(_: &EvalContext<'a>, args: &[Value<'a>], _: Value<'a>) -> u64 {
    traversal(size_at(args, 0))
}

/// The cost of functions that traverse their first argument once (`sum`, `min`, `indexOf`, `includes`, ...).
pub(crate) fn first_argument_tree<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>], _: Value<'a>) -> u64 {
    args.first().map_or(0, |value| walk(ctx, *value))
}
