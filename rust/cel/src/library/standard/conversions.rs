//! Type conversions and string functions (cel-go's `common/stdlib/standard.go`).

use crate::context::EvalContext;
use crate::cost::Cost;
use crate::function::{Definition, Output};
use crate::ops::convert;
use crate::regex;
use crate::value::Value;

/// The definitions, by overload ID.
pub(super) const DEFINITIONS: [Definition; 37] = [
    Definition::new("bool_to_bool", |ctx, args| one(ctx, args, convert::to_bool)),
    Definition::new("string_to_bool", |ctx, args| one(ctx, args, convert::to_bool)),
    Definition::new("bytes_to_bytes", |ctx, args| one(ctx, args, convert::to_bytes)),
    Definition::new("string_to_bytes", |ctx, args| one(ctx, args, convert::to_bytes)).cost(Cost::Traversal(0)),
    Definition::new("double_to_double", |ctx, args| one(ctx, args, convert::to_double)),
    Definition::new("int64_to_double", |ctx, args| one(ctx, args, convert::to_double)),
    Definition::new("string_to_double", |ctx, args| one(ctx, args, convert::to_double)),
    Definition::new("uint64_to_double", |ctx, args| one(ctx, args, convert::to_double)),
    Definition::new("duration_to_duration", |ctx, args| one(ctx, args, convert::to_duration)),
    Definition::new("string_to_duration", |ctx, args| one(ctx, args, convert::to_duration)),
    to_int("int64_to_int64"),
    to_int("double_to_int64"),
    to_int("duration_to_int64"),
    to_int("string_to_int64"),
    to_int("timestamp_to_int64"),
    to_int("uint64_to_int64"),
    to_string("string_to_string"),
    to_string("bool_to_string"),
    to_string("bytes_to_string").cost(Cost::Traversal(0)),
    to_string("double_to_string"),
    to_string("duration_to_string"),
    to_string("int64_to_string"),
    to_string("timestamp_to_string"),
    to_string("uint64_to_string"),
    Definition::new("timestamp_to_timestamp", |ctx, args| one(ctx, args, convert::to_timestamp)),
    Definition::new("int64_to_timestamp", |ctx, args| one(ctx, args, convert::to_timestamp)),
    Definition::new("string_to_timestamp", |ctx, args| one(ctx, args, convert::to_timestamp)),
    Definition::new("uint64_to_uint64", |ctx, args| one(ctx, args, convert::to_uint)),
    Definition::new("double_to_uint64", |ctx, args| one(ctx, args, convert::to_uint)),
    Definition::new("int64_to_uint64", |ctx, args| one(ctx, args, convert::to_uint)),
    Definition::new("string_to_uint64", |ctx, args| one(ctx, args, convert::to_uint)),
    Definition::new("contains_string", |ctx, args| two_strings(ctx, args, |text, part| text.contains(part)))
        .cost(Cost::Contains),
    ENDS_WITH.cost(Cost::Traversal(1)),
    STARTS_WITH.cost(Cost::Traversal(1)),
    MATCHES.cost(Cost::Matches),
    Definition::new("matches_string", matches).cost(Cost::Matches).pure(Output::Scalar),
    Definition::new("to_dyn", |ctx, args| one(ctx, args, |_, value| value)),
];

/// The definitions whose cost is another one in cel-go 0.26.
pub(crate) const DEFINITIONS_V26: [Definition; 3] =
    [ENDS_WITH.cost(Cost::Traversal(0)), STARTS_WITH.cost(Cost::Traversal(0)), MATCHES.cost(Cost::One)];

const ENDS_WITH: Definition =
    Definition::new("ends_with_string", |ctx, args| two_strings(ctx, args, |text, suffix| text.ends_with(suffix)));
const STARTS_WITH: Definition =
    Definition::new("starts_with_string", |ctx, args| two_strings(ctx, args, |text, prefix| text.starts_with(prefix)));
const MATCHES: Definition = Definition::new("matches", matches).pure(Output::Scalar);

const fn to_int(id: &'static str) -> Definition {
    Definition::new(id, |ctx, args| one(ctx, args, convert::to_int)).pure(Output::Scalar)
}

const fn to_string(id: &'static str) -> Definition {
    Definition::new(id, |ctx, args| one(ctx, args, convert::to_string)).pure(Output::Formatted)
}

pub(super) const INT_TO_DURATION: Definition =
    Definition::new("int64_to_duration", |ctx, args| one(ctx, args, convert::to_duration));

fn one<'a>(
    ctx: &EvalContext<'a>,
    args: &[Value<'a>],
    convert: fn(&EvalContext<'a>, Value<'a>) -> Value<'a>,
) -> Value<'a> {
    match args {
        [value] => convert(ctx, *value),
        _ => ctx.error("no such overload"),
    }
}

fn two_strings<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>], holds: fn(&str, &str) -> bool) -> Value<'a> {
    match args {
        [Value::String(text), Value::String(part)] => Value::Bool(holds(text, part)),
        _ => ctx.error("no such overload"),
    }
}

/// `text.matches(pattern)`. If the pattern is constant, cel-go accepts every receiver that is a Go string inside.
fn matches<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let [text, Value::String(pattern)] = args else {
        return ctx.error("no such overload");
    };
    let Some(text) = text.go_string() else {
        return ctx.error("no such overload");
    };
    match regex::get(ctx, pattern) {
        Ok(regex) => Value::Bool(regex.is_match(text)),
        Err(message) => ctx.errorf(format_args!("{message}")),
    }
}
