//! The runtime cost of operations, as cel-go counts it with Kubernetes' estimator (`interpreter/runtimecost.go`).

mod tracker;

pub(crate) use tracker::Tracker;

use crate::context::EvalContext;
use crate::function::{CostFn, FunctionTable};
use crate::ops::{cost_size, size::code_points};
use crate::release::Release;
use crate::value::Value;

/// The cost of each variable and each selection.
pub(crate) const SELECT_AND_IDENT: u64 = 1;
/// The cost of a list literal.
pub(crate) const LIST_CREATE: u64 = 10;
/// The cost of a map literal.
pub(crate) const MAP_CREATE: u64 = 30;
/// The cost of a message literal.
pub(crate) const STRUCT_CREATE: u64 = 40;

const STRING_TRAVERSAL: f64 = 0.1;
const REGEX_LENGTH: f64 = 0.25;

/// The cost of a call.
#[derive(Clone, Copy)]
pub(crate) enum Cost {
    /// 1
    One,
    /// `⌈0.1 · size⌉` of one argument.
    Traversal(u8),
    /// The size of the second argument
    SizeOfSecond,
    /// `⌈0.1 · size⌉` of the smaller argument.
    Smaller,
    /// `⌈0.1 · sum of sizes⌉`
    Sum,
    /// [`regex`] of the text and the pattern
    Matches,
    /// `⌈0.1 · text⌉ · ⌈0.1 · part⌉`
    Contains,
    /// A library computes the cost.
    Custom(CostFn),
}

impl Cost {
    /// The cost of calls of `function`. `overload` is the one that the checker found, or empty if there are several.
    pub(crate) fn of(functions: &FunctionTable, function: &str, overload: &str) -> Cost {
        if let Some(custom) = functions.cost(function, overload) {
            return Cost::Custom(custom);
        }
        let is_old = functions.release == Release::V26;
        match overload {
            "starts_with_string" | "ends_with_string" if is_old => Cost::Traversal(0),
            "matches" if is_old => Cost::One,
            "starts_with_string" | "ends_with_string" => Cost::Traversal(1),
            "string_to_bytes" | "bytes_to_string" | "strings_quote" | "string_format" => Cost::Traversal(0),
            "in_list" => Cost::SizeOfSecond,
            "less_string"
            | "greater_string"
            | "less_equals_string"
            | "greater_equals_string"
            | "less_bytes"
            | "greater_bytes"
            | "less_equals_bytes"
            | "greater_equals_bytes" => Cost::Smaller,
            "add_string" | "add_bytes" => Cost::Sum,
            "matches" | "matches_string" => Cost::Matches,
            "contains_string" => Cost::Contains,
            _ => Cost::One,
        }
    }

    /// The cost of one call.
    pub(crate) fn count<'a>(self, ctx: &EvalContext<'a>, args: &[Value<'a>], result: Value<'a>) -> u64 {
        let size = |index: usize| args.get(index).map_or(1, |arg| size_in(ctx.release.get(), *arg));
        match self {
            Cost::One => 1,
            Cost::Traversal(index) => traversal(size(usize::from(index))),
            Cost::SizeOfSecond => size(1),
            Cost::Smaller => traversal(size(0).min(size(1))),
            Cost::Sum => traversal(size(0).saturating_add(size(1))),
            Cost::Matches => regex(size(0), size(1)),
            Cost::Contains => traversal(size(0)).saturating_mul(traversal(size(1))),
            Cost::Custom(cost) => cost(ctx, args, result),
        }
    }
}

/// The cost of matching a string against a regular expression: `⌈0.1 · (1 + text)⌉ · ⌈0.25 · pattern⌉`. Both lengths are
/// in characters.
pub fn regex(text: u64, pattern: u64) -> u64 {
    let text = ceiling((1.0 + text as f64) * STRING_TRAVERSAL);
    text.saturating_mul(ceiling(pattern as f64 * REGEX_LENGTH))
}

/// `⌈0.1 · size⌉` in floating point, as Go computes it.
pub fn traversal(size: u64) -> u64 {
    match size {
        0 => 0,
        1..=10 => 1,
        _ => ceiling(size as f64 * STRING_TRAVERSAL),
    }
}

/// `⌈0.1 · size⌉` of a string.
#[inline]
pub(crate) fn tenth_of_text(text: &str) -> u64 {
    match text.len() {
        0 => 0,
        1..=10 => 1,
        _ => traversal(code_points(text)),
    }
}

/// Rounds up a number that is not negative.
#[inline]
fn ceiling(number: f64) -> u64 {
    let whole = number as u64;
    whole.saturating_add(u64::from(number > whole as f64))
}

/// The size of a value in a release of cel-go. Since 0.33, an optional is not as large as its value.
fn size_in(release: Release, value: Value<'_>) -> u64 {
    match value {
        Value::Optional(_) if release >= Release::V33 => 1,
        _ => cost_size(value),
    }
}

/// `⌈0.1 · size⌉` of the smaller of two values.
#[inline]
pub(crate) fn smaller(release: Release, a: Value<'_>, b: Value<'_>) -> u64 {
    match (a, b) {
        (Value::String(a), Value::String(b)) => smaller_text(a, b),
        _ => traversal(size_in(release, a).min(size_in(release, b))),
    }
}

/// `⌈0.1 · size⌉` of the smaller of two strings. Sizes are in code points, which the length in bytes bounds.
#[inline]
pub(crate) fn smaller_text(a: &str, b: &str) -> u64 {
    match a.len().min(b.len()) {
        0 => 0,
        1..=10 => 1,
        _ => traversal(code_points(a).min(code_points(b))),
    }
}
