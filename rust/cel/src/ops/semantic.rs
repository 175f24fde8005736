//! Equality of two Go structs. Upstream compares the Go values with `apiequality.Semantic.DeepEqual`, not the CEL
//! values.

use std::collections::VecDeque;

use crate::context::{EvalContext, SCANNED_PER_STEP};
use crate::record::{Child, RecordRef, Tag, flags};
use crate::time;
use crate::value::Value;

/// Whether two structs are equal. Quantities are compared by amount, times by instant, and raw JSON by its bytes. A nil
/// slice or map equals an empty one. The result means nothing if the context has halted.
pub(crate) fn deep_equal<'a>(ctx: &EvalContext<'a>, left: RecordRef<'a>, right: RecordRef<'a>) -> bool {
    let (left_type, right_type) = (left.go_type(), right.go_type());
    if left_type != right_type && left_type != 0 && right_type != 0 {
        return false;
    }
    let mut pending = Pending::with_capacity(2 * TURN);
    let mut next = Some(Containers { a: left, b: right, from: 0 });
    while let Some(containers) = next {
        if !containers.a.same(&containers.b) && !compare_some(ctx, &mut pending, containers) {
            return false;
        }
        next = pending.pop_front();
    }
    true
}

/// Two lists, maps or structs whose children are equal before the position `from`.
struct Containers<'a> {
    a: RecordRef<'a>,
    b: RecordRef<'a>,
    from: usize,
}

/// Containers take turns. Upstream stops at the first field that differs, in an order that records do not have. So a
/// large equal part must not delay the search in the others.
type Pending<'a> = VecDeque<Containers<'a>>;

/// The children that are compared in one turn.
const TURN: usize = 16;

/// Compares the next children. The others are added to `pending`.
fn compare_some<'a>(ctx: &EvalContext<'a>, pending: &mut Pending<'a>, containers: Containers<'a>) -> bool {
    let Containers { a, b, from } = containers;
    // Counting fields takes longer, and is needed only if some are not set.
    let same_len = || a.len() == b.len();
    if a.is_list() != b.is_list() || a.stored_len() != b.stored_len() && !same_len() {
        return false;
    }
    let to = a.stored_len().min(from + TURN);
    let steps_of_child = if a.is_list() { 1 } else { 1 + b.searched_entries() as u64 / SCANNED_PER_STEP };
    let equal = ctx.step(1 + (to - from) as u64 * steps_of_child)
        && (from..to).all(|i| {
            if a.is_list() {
                return part(pending, a.child(i), b.child(i));
            }
            a.entry(i).map_or_else(same_len, |(key, _)| part(pending, a.child(i), b.child_named(key, i)))
        });
    if to < a.stored_len() {
        pending.push_back(Containers { a, b, from: to });
    }
    equal
}

/// Compares two parts. Containers are added to `pending`.
fn part<'a>(pending: &mut Pending<'a>, a: Option<Child<'a>>, b: Option<Child<'a>>) -> bool {
    let (Some(a), Some(b)) = (a, b) else {
        return false;
    };
    if let Some(same) = a.has_raw_json_of(&b) {
        return same;
    }
    let mark = a.flags();
    match (a.value(), b.value()) {
        (Value::Record(a), Value::Record(b)) => {
            pending.push_back(Containers { a, b, from: 0 });
            true
        }
        // A nil slice or map is null and equals an empty one. A nil pointer to a struct equals only nil. So does
        // the null of JSON, whose lists and maps are not typed.
        (Value::Null, Value::Record(other)) | (Value::Record(other), Value::Null) => {
            other.is_typed() && other.tag() != Tag::Struct && other.is_empty()
        }
        (Value::Null, Value::String("")) | (Value::String(""), Value::Null) => mark & flags::BYTES != 0,
        (Value::Null, Value::Null) => true,
        (Value::Bool(a), Value::Bool(b)) => a == b,
        (Value::Int(a), Value::Int(b)) => a == b,
        (Value::Uint(a), Value::Uint(b)) => a == b,
        (Value::Double(a), Value::Double(b)) => a == b,
        (Value::String(x), Value::String(y)) => (x == y || strings(x, y, mark)) && a.nanoseconds() == b.nanoseconds(),
        _ => false,
    }
}

fn strings(a: &str, b: &str, mark: u8) -> bool {
    if mark & flags::QUANTITY != 0 {
        return matches!((Amount::parse(a), Amount::parse(b)), (Some(a), Some(b)) if a == b);
    }
    if mark & flags::TIME != 0 {
        return matches!((time::parse_rfc3339(a), time::parse_rfc3339(b)), (Ok(a), Ok(b)) if a == b);
    }
    false
}

/// A quantity as `sign * odd * 2^twos * 5^fives`, where neither 2 nor 5 divides `odd`. Equal amounts thus have equal
/// fields.
#[derive(PartialEq)]
struct Amount {
    negative: bool,
    odd: u128,
    twos: i64,
    fives: i64,
}

impl Amount {
    /// Parses the text of a `resource.Quantity`. `None` if it has too many digits.
    fn parse(text: &str) -> Option<Amount> {
        let (negative, text) = match text.strip_prefix('-') {
            Some(rest) => (true, rest),
            None => (false, text.strip_prefix('+').unwrap_or(text)),
        };
        let end = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
        let (digits, suffix) = text.split_at_checked(end)?;
        let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
        let mut number: u128 = 0;
        for digit in whole.bytes().chain(fraction.bytes()) {
            number = number.checked_mul(10)?.checked_add(u128::from(digit.wrapping_sub(b'0')))?;
        }
        let (twos, tens) = suffix_exponents(suffix)?;
        let tens = tens - fraction.len() as i64;
        Some(Amount::normal(negative, number, twos + tens, tens))
    }

    fn normal(negative: bool, number: u128, twos: i64, fives: i64) -> Amount {
        if number == 0 {
            return Amount { negative: false, odd: 0, twos: 0, fives: 0 };
        }
        let mut amount = Amount { negative, odd: number, twos, fives };
        while amount.odd.is_multiple_of(2) {
            amount.odd /= 2;
            amount.twos += 1;
        }
        while amount.odd.is_multiple_of(5) {
            amount.odd /= 5;
            amount.fives += 1;
        }
        amount
    }
}

/// The powers of 2 and 10 of a quantity's suffix (`resource/suffix.go` of apimachinery).
fn suffix_exponents(suffix: &str) -> Option<(i64, i64)> {
    Some(match suffix {
        "" => (0, 0),
        "Ki" => (10, 0),
        "Mi" => (20, 0),
        "Gi" => (30, 0),
        "Ti" => (40, 0),
        "Pi" => (50, 0),
        "Ei" => (60, 0),
        "n" => (0, -9),
        "u" => (0, -6),
        "m" => (0, -3),
        "k" => (0, 3),
        "M" => (0, 6),
        "G" => (0, 9),
        "T" => (0, 12),
        "P" => (0, 15),
        "E" => (0, 18),
        _ => (0, i64::from(suffix.strip_prefix(['e', 'E'])?.parse::<i32>().ok()?)),
    })
}
