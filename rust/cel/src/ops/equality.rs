//! Equality of values, as cel-go's value types define it. There is no recursion into elements, so deeply nested values
//! cannot exhaust the stack.

use crate::context::{EvalContext, SCANNED_PER_STEP};
use crate::ops::{number, same_bytes, semantic};
use crate::value::{ListView, MapOrder, MapView, Value};

/// cel-go's `types.Equal`. `null` equals only `null` and never causes an error. Otherwise the type of the left value
/// decides. The result is a bool, or an error where cel-go returns one (`no such overload` from values read by
/// reflection).
#[inline]
pub fn equal<'a>(ctx: &EvalContext<'a>, left: Value<'a>, right: Value<'a>) -> Value<'a> {
    match (left, right) {
        (Value::String(a), Value::String(b)) => Value::Bool(same_bytes(a.as_bytes(), b.as_bytes())),
        (Value::Int(a), Value::Int(b)) => Value::Bool(a == b),
        (Value::Bool(a), Value::Bool(b)) => Value::Bool(a == b),
        (Value::Null, Value::Null) => Value::Bool(true),
        (Value::Null, _) | (_, Value::Null) => Value::Bool(false),
        _ => equal_values(ctx, left, right),
    }
}

/// The `Equal` method of the left value.
pub fn equal_values<'a>(ctx: &EvalContext<'a>, left: Value<'a>, right: Value<'a>) -> Value<'a> {
    match start(ctx, left, right) {
        Step::Done(result) => result,
        Step::Open(frame) => run(ctx, frame),
    }
}

/// `element in list`: `traits.Container.Contains` of cel-go's lists, and of upstream's lists read by reflection.
pub fn contains<'a>(ctx: &EvalContext<'a>, list: ListView<'a>, element: Value<'a>) -> Value<'a> {
    if let ListView::Concat(joined) = list {
        // The depth of joined lists is limited.
        let [first, second] = joined.halves();
        return match contains(ctx, first, element) {
            Value::Bool(false) => contains(ctx, second, element),
            found => found,
        };
    }
    let typed = list.is_typed();
    let position = list.iter().position(|item| {
        let (left, right) = if typed { (item, element) } else { (element, item) };
        equal_scalars(left, right)
            .unwrap_or_else(|| matches!(equal_values(ctx, left, right), Value::Bool(true) | Value::Halt))
    });
    if !ctx.scan(position.map_or_else(|| list.len(), |position| position + 1)) || ctx.halted() {
        return Value::Halt;
    }
    Value::Bool(position.is_some())
}

/// Compares the most frequent elements of long lists. `None` for others.
#[inline(always)]
fn equal_scalars(left: Value<'_>, right: Value<'_>) -> Option<bool> {
    match (left, right) {
        (Value::String(a), Value::String(b)) => Some(same_bytes(a.as_bytes(), b.as_bytes())),
        (Value::Int(a), Value::Int(b)) => Some(a == b),
        _ => None,
    }
}

/// How the results for the parts of a container are combined.
#[derive(Clone, Copy, PartialEq)]
enum Rule {
    /// For cel-go's own lists and maps: only `false` matters, and errors count as equal.
    Lenient,
    /// For lists joined by `+`: as `Lenient`, but if no part differs, the first error is the result.
    KeepError,
    /// For lists and maps read by reflection: everything except `true` counts as `false`.
    Strict,
    /// For a struct read by reflection and another map: the first result that is not `true` is the result.
    Struct,
}

enum Parts<'a> {
    Lists(ListView<'a>, ListView<'a>, usize),
    Maps(MapView<'a>, MapOrder<'a>, MapView<'a>),
}

struct Frame<'a> {
    rule: Rule,
    parts: Parts<'a>,
    /// The steps that one pair of parts takes.
    steps: u64,
    next: usize,
    error: Option<Value<'a>>,
}

enum Step<'a> {
    Done(Value<'a>),
    Open(Frame<'a>),
}

fn done<'a>(equal: bool) -> Step<'a> {
    Step::Done(Value::Bool(equal))
}

/// Compares scalars at once. For containers of the same size, returns a frame to compare their parts.
fn start<'a>(ctx: &EvalContext<'a>, left: Value<'a>, right: Value<'a>) -> Step<'a> {
    let (mut left, mut right) = (left, right);
    loop {
        return match (left, right) {
            (Value::Error(_) | Value::Halt, _) => Step::Done(left),
            (Value::Null, _) => done(matches!(right, Value::Null)),
            (Value::Bool(a), Value::Bool(b)) => done(a == b),
            (Value::Int(_) | Value::Uint(_) | Value::Double(_), _) => done(numbers_equal(left, right)),
            (Value::String(a), Value::String(b)) => done(same_bytes(a.as_bytes(), b.as_bytes())),
            (Value::Bytes(a), Value::Bytes(b)) => done(a == b),
            (Value::Duration(a), Value::Duration(b)) => done(a == b),
            (Value::Timestamp(a), Value::Timestamp(b)) => done(a == b),
            (Value::Type(a), Value::Type(b)) => done(a == b),
            (Value::Optional(None), Value::Optional(other)) => done(other.is_none()),
            (Value::Optional(Some(a)), Value::Optional(Some(b))) => {
                (left, right) = (*a, *b);
                continue;
            }
            (Value::Opaque(opaque), _) => Step::Done((opaque.ty.equal)(ctx, opaque, right)),
            (Value::Lazy(a), Value::Lazy(b)) => done(std::ptr::addr_eq(a, b)),
            (Value::Lazy(_), _) => Step::Done(no_such_overload(ctx, right)),
            // `list.indexOf(element)` is how policies number the elements of a loop.
            (Value::Record(a), Value::Record(b)) if a.is_identical(&b) && !ctx.takes_no_shortcuts => done(true),
            (Value::List(_) | Value::Constants(_) | Value::Concat(_) | Value::Map(_) | Value::Record(_), _) => {
                containers(ctx, left, right)
            }
            _ => done(false),
        };
    }
}

fn no_such_overload<'a>(ctx: &EvalContext<'a>, other: Value<'a>) -> Value<'a> {
    if other.is_error_or_halt() { other } else { ctx.error("no such overload") }
}

fn containers<'a>(ctx: &EvalContext<'a>, left: Value<'a>, right: Value<'a>) -> Step<'a> {
    let typed = matches!(left, Value::Record(record) if record.is_typed());
    let mismatch = || if typed { Step::Done(no_such_overload(ctx, right)) } else { done(false) };
    let mut rule = if typed { Rule::Strict } else { Rule::Lenient };
    let parts = if let Some(list) = ListView::of(left) {
        let Some(other) = ListView::of(right) else {
            return mismatch();
        };
        if list.len() != other.len() {
            return done(false);
        }
        if matches!(left, Value::Concat(_)) {
            rule = Rule::KeepError;
        }
        Parts::Lists(list, other, list.len())
    } else {
        let (Some(map), Some(other)) = (MapView::of(left), MapView::of(right)) else {
            return mismatch();
        };
        if let Value::Record(a) = left
            && a.is_struct()
        {
            if let Value::Record(b) = right
                && b.is_struct()
            {
                let equal = semantic::deep_equal(ctx, a, b);
                return if ctx.halted() { Step::Done(Value::Halt) } else { done(equal) };
            }
            rule = Rule::Struct;
        }
        if map.len() != other.len() {
            return done(false);
        }
        Parts::Maps(map, map.order(ctx), other)
    };
    let effort = match parts {
        Parts::Lists(a, b, _) => a.reading_effort() + b.reading_effort(),
        Parts::Maps(_, _, MapView::Record(other)) => other.searched_entries(),
        Parts::Maps(..) => 0,
    };
    Step::Open(Frame { rule, parts, steps: 1 + effort as u64 / SCANNED_PER_STEP, next: 0, error: None })
}

enum Pair<'a> {
    Next(Value<'a>, Value<'a>),
    Differ,
    End,
}

impl<'a> Frame<'a> {
    fn pair(&mut self, ctx: &EvalContext<'a>) -> Pair<'a> {
        let index = self.next;
        self.next += 1;
        match &self.parts {
            Parts::Lists(a, b, len) if index < *len => match (a.get(index), b.get(index)) {
                (Some(a), Some(b)) => Pair::Next(a, b),
                _ => Pair::Differ,
            },
            Parts::Maps(map, order, other) if index < order.len() => {
                let Some((key, value)) = order.entry(ctx, index) else {
                    return Pair::Differ;
                };
                // cel-go looks up the key in both maps, and so does not find NaN. Keys that were not UTF-8 can have become
                // equal, and then both look-ups must find the same one.
                let is_unique = matches!(key, Value::String(key) if key.is_ascii());
                let own = if is_unique { Some(value) } else { map.find(ctx, key) };
                match (own, other.find(ctx, key)) {
                    _ if other.refuses(key) => Pair::Differ,
                    (Some(a), Some(b)) => Pair::Next(a, b),
                    _ => Pair::Differ,
                }
            }
            _ => Pair::End,
        }
    }

    /// Takes the result for a pair of parts. Returns `Some` if it decides the result for the container.
    fn absorb(&mut self, part: Value<'a>) -> Option<Value<'a>> {
        match (self.rule, part) {
            (_, Value::Halt) => Some(Value::Halt),
            (_, Value::Bool(true)) => None,
            (Rule::Lenient | Rule::KeepError, Value::Bool(false)) => Some(part),
            (Rule::Lenient, _) => None,
            (Rule::KeepError, _) => {
                self.error.get_or_insert(part);
                None
            }
            (Rule::Strict, _) => Some(Value::Bool(false)),
            (Rule::Struct, _) => Some(part),
        }
    }
}

/// Compares containers with an explicit stack. The steps are limited: lists can share their parts, and upstream does
/// not finish for some small lists.
fn run<'a>(ctx: &EvalContext<'a>, first: Frame<'a>) -> Value<'a> {
    let mut outer: bumpalo::collections::Vec<'a, Frame<'a>> = bumpalo::collections::Vec::new_in(ctx.arena);
    let mut frame = first;
    while ctx.step(frame.steps) {
        // The result of `frame`, if known. It is then a part of the enclosing frame.
        let mut result = match frame.pair(ctx) {
            Pair::End => Some(frame.error.unwrap_or(Value::Bool(true))),
            Pair::Differ => Some(Value::Bool(false)),
            Pair::Next(a, b) => {
                let strict = matches!(frame.rule, Rule::Strict | Rule::Struct);
                let null = matches!(a, Value::Null) || matches!(b, Value::Null);
                let step =
                    if null && !strict { done(matches!((a, b), (Value::Null, Value::Null))) } else { start(ctx, a, b) };
                match step {
                    Step::Done(part) => frame.absorb(part),
                    Step::Open(inner) => {
                        outer.push(std::mem::replace(&mut frame, inner));
                        None
                    }
                }
            }
        };
        while let Some(part) = result {
            let Some(parent) = outer.pop() else {
                return part;
            };
            frame = parent;
            result = frame.absorb(part);
        }
    }
    Value::Halt
}

fn numbers_equal(a: Value<'_>, b: Value<'_>) -> bool {
    use std::cmp::Ordering::Equal;
    match (a, b) {
        (Value::Int(a), Value::Int(b)) => a == b,
        (Value::Uint(a), Value::Uint(b)) => a == b,
        (Value::Double(a), Value::Double(b)) => a == b,
        (Value::Int(i), Value::Uint(u)) | (Value::Uint(u), Value::Int(i)) => number::compare_int_uint(i, u) == Equal,
        (Value::Int(i), Value::Double(d)) | (Value::Double(d), Value::Int(i)) => {
            !d.is_nan() && number::compare_double_int(d, i) == Equal
        }
        (Value::Uint(u), Value::Double(d)) | (Value::Double(d), Value::Uint(u)) => {
            !d.is_nan() && number::compare_double_uint(d, u) == Equal
        }
        _ => false,
    }
}
