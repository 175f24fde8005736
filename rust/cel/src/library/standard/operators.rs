//! Operators, `size`, `in`, and helpers of comprehensions (cel-go's `common/stdlib/standard.go`).

use std::cmp::Ordering;

use crate::context::EvalContext;
use crate::cost::Cost;
use crate::function::{Definition, Inspects, Output};
use crate::ops::{self, arithmetic, compare};
use crate::value::{ListView, MapView, Value};

/// The definitions, by function name. Each serves all overloads of its function.
pub(super) const DEFINITIONS: [Definition; 16] = [
    Definition::new("!_", not),
    Definition::new("_+_", |ctx, args| binary(ctx, args, arithmetic::add))
        .overload_costs(&[("add_string", Cost::Sum), ("add_bytes", Cost::Sum)])
        .inspects(Inspects::Sizes)
        .pure(Output::Concatenation),
    Definition::new("_-_", |ctx, args| binary(ctx, args, arithmetic::subtract)).pure(Output::Scalar),
    Definition::new("_*_", |ctx, args| binary(ctx, args, arithmetic::multiply)).pure(Output::Scalar),
    Definition::new("_/_", |ctx, args| binary(ctx, args, arithmetic::divide)).pure(Output::Scalar),
    Definition::new("_%_", |ctx, args| binary(ctx, args, arithmetic::modulo)).pure(Output::Scalar),
    Definition::new("-_", |ctx, args| unary(ctx, args, arithmetic::negate)),
    Definition::new("_<_", |ctx, args| ordered(ctx, args, Ordering::is_lt))
        .overload_costs(&[("less_string", Cost::Smaller), ("less_bytes", Cost::Smaller)]),
    Definition::new("_<=_", |ctx, args| ordered(ctx, args, Ordering::is_le))
        .overload_costs(&[("less_equals_string", Cost::Smaller), ("less_equals_bytes", Cost::Smaller)]),
    Definition::new("_>_", |ctx, args| ordered(ctx, args, Ordering::is_gt))
        .overload_costs(&[("greater_string", Cost::Smaller), ("greater_bytes", Cost::Smaller)]),
    Definition::new("_>=_", |ctx, args| ordered(ctx, args, Ordering::is_ge))
        .overload_costs(&[("greater_equals_string", Cost::Smaller), ("greater_equals_bytes", Cost::Smaller)]),
    Definition::new("@in", |ctx, args| binary(ctx, args, is_in)).overload_costs(&[("in_list", Cost::SizeOfSecond)]),
    Definition::new("size", |ctx, args| unary(ctx, args, size)).inspects(Inspects::Sizes).output(Output::Scalar),
    Definition::new("type", |ctx, args| unary(ctx, args, |_, value| ops::convert::to_type(value))),
    Definition::new("dyn", |ctx, args| unary(ctx, args, |_, value| value))
        .inspects(Inspects::Types)
        .output(Output::Argument),
    Definition::new("not_strictly_false", |ctx, args| unary(ctx, args, |_, value| not_strictly_false(value))),
];

fn unary<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>], op: fn(&EvalContext<'a>, Value<'a>) -> Value<'a>) -> Value<'a> {
    match args {
        [value] => op(ctx, *value),
        _ => ctx.error("no such overload"),
    }
}

fn binary<'a>(
    ctx: &EvalContext<'a>,
    args: &[Value<'a>],
    op: fn(&EvalContext<'a>, Value<'a>, Value<'a>) -> Value<'a>,
) -> Value<'a> {
    match args {
        [left, right] => op(ctx, *left, *right),
        _ => ctx.error("no such overload"),
    }
}

fn ordered<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>], holds: fn(Ordering) -> bool) -> Value<'a> {
    match args {
        [left, right] => match compare::compare(ctx, *left, *right) {
            Ok(ordering) => Value::Bool(holds(ordering)),
            Err(error) => error,
        },
        _ => ctx.error("no such overload"),
    }
}

fn not<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    match args {
        [Value::Bool(b)] => Value::Bool(!b),
        [error @ (Value::Error(_) | Value::Halt)] => *error,
        _ => ctx.error("no such overload"),
    }
}

/// `element in container`: whether a list contains an element, or a map a key.
pub(crate) fn is_in<'a>(ctx: &EvalContext<'a>, element: Value<'a>, container: Value<'a>) -> Value<'a> {
    if let Some(list) = ListView::of(container) {
        return ops::contains(ctx, list, element);
    }
    match MapView::of(container) {
        Some(map @ (MapView::Entries(_) | MapView::Record(_))) => match map.find(ctx, element) {
            // Only Kubernetes' own maps look at the value.
            Some(Value::Error(_)) if matches!(map, MapView::Entries(_)) => Value::Bool(true),
            Some(error @ (Value::Error(_) | Value::Halt)) => error,
            found => Value::Bool(found.is_some()),
        },
        // A lazy map does not support `in`.
        _ if container.is_error_or_halt() => container,
        _ => ctx.error("no such overload"),
    }
}

fn size<'a>(ctx: &EvalContext<'a>, value: Value<'a>) -> Value<'a> {
    match ops::size(value) {
        Some(size) => Value::Int(size as i64),
        None => ctx.error("no such overload"),
    }
}

/// Returns a bool unchanged. Any other value, usually an error, becomes true.
pub(crate) fn not_strictly_false(value: Value<'_>) -> Value<'_> {
    match value {
        Value::Bool(_) | Value::Halt => value,
        _ => Value::Bool(true),
    }
}
