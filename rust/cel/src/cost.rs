//! The runtime cost of operations, as cel-go counts it with Kubernetes' estimator (`interpreter/runtimecost.go`).

mod tracker;

pub(crate) use tracker::Tracker;

use crate::context::EvalContext;
use crate::function::CostFn;
use crate::ops::size::{code_points, cost_size, size};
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

/// The cost of a call, as a formula over the sizes of its arguments and its result.
#[derive(Clone, Copy)]
#[non_exhaustive]
pub enum Cost {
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
    /// Kubernetes' `⌈0.1 · size⌉` of the first argument.
    Receiver,
    /// Kubernetes' `⌈0.2 · size⌉` of the first argument.
    ReceiverTwice,
    /// Kubernetes' `⌈0.2 · size⌉` of the result.
    ResultTwice,
    /// Kubernetes' [`regex`] of the text and the pattern.
    Find,
    /// A library computes the cost. It has no bound.
    Custom(CostFn),
}

/// A value whose size a cost depends on.
#[derive(Clone, Copy)]
pub(crate) enum Operand {
    /// An argument, whose size is cel-go's: see [`size_in`].
    CelGo(u8),
    /// An argument, whose size is Kubernetes': that of an optional is 1.
    Kubernetes(u8),
    /// The result, whose size is Kubernetes'.
    Result,
}

/// The numbers that a formula is computed with: those of one call, or upper bounds for all calls.
pub(crate) trait Arithmetic {
    type Number;

    fn one(&mut self) -> Self::Number;
    fn size(&mut self, operand: Operand) -> Self::Number;
    fn sum(&mut self, a: Self::Number, b: Self::Number) -> Self::Number;
    fn product(&mut self, a: Self::Number, b: Self::Number) -> Self::Number;
    fn min(&mut self, a: Self::Number, b: Self::Number) -> Self::Number;
    fn fraction(&mut self, number: Self::Number, fraction: Fraction) -> Self::Number;
    fn custom(&mut self, cost: CostFn) -> Self::Number;
}

/// A multiplication in floating point, rounded up. The value is the divisor.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Fraction {
    Quarter = 4,
    Fifth = 5,
    Tenth = 10,
}

impl Cost {
    /// The formula. The evaluator and the prefilter's cost bound both compute it.
    #[inline(always)]
    pub(crate) fn formula<A: Arithmetic>(self, a: &mut A) -> A::Number {
        use Operand::{CelGo, Kubernetes};
        let fraction_of = |a: &mut A, operand, fraction| {
            let size = a.size(operand);
            a.fraction(size, fraction)
        };
        let pattern = |a: &mut A, text, pattern| {
            let (text, one) = (a.size(text), a.one());
            let text = a.sum(text, one);
            let (text, pattern) = (a.fraction(text, Fraction::Tenth), fraction_of(a, pattern, Fraction::Quarter));
            a.product(text, pattern)
        };
        match self {
            Cost::One => a.one(),
            Cost::Traversal(index) => fraction_of(a, CelGo(index), Fraction::Tenth),
            Cost::SizeOfSecond => a.size(CelGo(1)),
            Cost::Smaller | Cost::Sum => {
                let (first, second) = (a.size(CelGo(0)), a.size(CelGo(1)));
                let size = if let Cost::Sum = self { a.sum(first, second) } else { a.min(first, second) };
                a.fraction(size, Fraction::Tenth)
            }
            Cost::Matches => pattern(a, CelGo(0), CelGo(1)),
            Cost::Contains => {
                let text = fraction_of(a, CelGo(0), Fraction::Tenth);
                let part = fraction_of(a, CelGo(1), Fraction::Tenth);
                a.product(text, part)
            }
            Cost::Receiver => fraction_of(a, Kubernetes(0), Fraction::Tenth),
            Cost::ReceiverTwice => fraction_of(a, Kubernetes(0), Fraction::Fifth),
            Cost::ResultTwice => fraction_of(a, Operand::Result, Fraction::Fifth),
            Cost::Find => pattern(a, Kubernetes(0), Kubernetes(1)),
            Cost::Custom(cost) => a.custom(cost),
        }
    }

    /// The cost of one call.
    pub(crate) fn count<'a>(self, ctx: &EvalContext<'a>, args: &[Value<'a>], result: Value<'a>) -> u64 {
        self.formula(&mut ActualCall { ctx, args, result })
    }

    /// The cost, if it applies also to calls whose overload is known only at run time. Kubernetes charges functions by
    /// their names, cel-go by the overload that the checker has found.
    pub(crate) const fn by_function(self) -> Option<CostFn> {
        Some(match self {
            Cost::Receiver => |ctx, args, result| Cost::Receiver.count(ctx, args, result),
            Cost::ReceiverTwice => |ctx, args, result| Cost::ReceiverTwice.count(ctx, args, result),
            Cost::ResultTwice => |ctx, args, result| Cost::ResultTwice.count(ctx, args, result),
            Cost::Find => |ctx, args, result| Cost::Find.count(ctx, args, result),
            Cost::Custom(cost) => cost,
            _ => return None,
        })
    }
}

/// The values of one call.
struct ActualCall<'c, 'a> {
    ctx: &'c EvalContext<'a>,
    args: &'c [Value<'a>],
    result: Value<'a>,
}

impl Arithmetic for ActualCall<'_, '_> {
    type Number = u64;

    fn one(&mut self) -> u64 {
        1
    }

    #[inline]
    fn size(&mut self, operand: Operand) -> u64 {
        let argument = |index: u8| self.args.get(usize::from(index)).copied();
        match operand {
            Operand::CelGo(index) => argument(index).map(|value| size_in(self.ctx.release.get(), value)),
            Operand::Kubernetes(index) => argument(index).and_then(size),
            Operand::Result => size(self.result),
        }
        .unwrap_or(1)
    }

    fn sum(&mut self, a: u64, b: u64) -> u64 {
        a.saturating_add(b)
    }

    fn product(&mut self, a: u64, b: u64) -> u64 {
        a.saturating_mul(b)
    }

    fn min(&mut self, a: u64, b: u64) -> u64 {
        a.min(b)
    }

    #[inline]
    fn fraction(&mut self, number: u64, fraction: Fraction) -> u64 {
        match fraction {
            Fraction::Quarter => ceiling(number as f64 * REGEX_LENGTH),
            Fraction::Fifth => double_traversal(number),
            Fraction::Tenth => traversal(number),
        }
    }

    fn custom(&mut self, cost: CostFn) -> u64 {
        cost(self.ctx, self.args, self.result)
    }
}

/// The cost of matching a string against a regular expression: `⌈0.1 · (1 + text)⌉ · ⌈0.25 · pattern⌉`. Both lengths are
/// in characters.
pub fn regex(text: u64, pattern: u64) -> u64 {
    let text = ceiling((1.0 + text as f64) * STRING_TRAVERSAL);
    text.saturating_mul(ceiling(pattern as f64 * REGEX_LENGTH))
}

/// The cost of reading a string of `size` characters twice. As Kubernetes, it rounds up once, after the multiplication.
pub fn double_traversal(size: u64) -> u64 {
    ceiling(size as f64 * 2.0 * STRING_TRAVERSAL)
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
