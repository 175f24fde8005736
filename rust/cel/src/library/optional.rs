//! Functions on optional values (`OptionalTypes` in cel-go's `cel/library.go`). The evaluator implements `or` and
//! `orValue`.

use crate::context::EvalContext;
use crate::function::{Definition, Inspects, Library, Output};
use crate::message::object;
use crate::value::{ListView, MapView, Value};

/// The library of optional values.
pub static LIBRARY: Library = Library {
    name: "cel.lib.optional",
    functions: super::standard::decls::optional_functions,
    implementations: &Definition::implementations(&DEFINITIONS),
};

pub(super) const DEFINITIONS: [Definition; 9] = [
    Definition::new("optional_of", of).inspects(Inspects::Types).output(Output::Argument),
    Definition::new("optional_ofNonZeroValue", of_non_zero),
    Definition::new("optional_none", |_, _| Value::Optional(None)),
    Definition::new("optional_value", value).inspects(Inspects::Types).output(Output::Argument),
    Definition::new("optional_hasValue", has_value).inspects(Inspects::Types).output(Output::Scalar),
    Definition::new("list_first", first),
    Definition::new("list_last", last),
    Definition::new("optional_unwrap", unwrap),
    Definition::new("optional_unwrapOpt", unwrap),
];

/// An optional that contains `value`.
pub(crate) fn some<'a>(ctx: &EvalContext<'a>, value: Value<'a>) -> Value<'a> {
    if matches!(value, Value::Halt) { value } else { Value::Optional(Some(ctx.arena.alloc(value))) }
}

fn of<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    match args {
        [value] => some(ctx, *value),
        _ => ctx.error("no such overload"),
    }
}

fn of_non_zero<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    match args {
        [value] if is_zero(*value) => Value::Optional(None),
        [value] => some(ctx, *value),
        _ => ctx.error("no such overload"),
    }
}

/// cel-go's `traits.Zeroer`. Values that upstream reads by reflection do not implement it, nor do most library types.
/// They are never zero.
fn is_zero(value: Value<'_>) -> bool {
    match value {
        Value::Null => true,
        Value::Bool(b) => !b,
        Value::Int(i) => i == 0,
        Value::Uint(u) => u == 0,
        Value::Double(d) => d == 0.0,
        Value::String(text) => text.is_empty(),
        Value::Bytes(bytes) => bytes.is_empty(),
        Value::Duration(duration) => duration.nanos == 0,
        // Go's zero time is the start of year 1.
        Value::Timestamp(time) => time.seconds == crate::time::MIN_SECONDS && time.nanos == 0,
        Value::Record(record) => !record.is_typed() && record.is_empty(),
        Value::List(_) | Value::Constants(_) | Value::Concat(_) => {
            ListView::of(value).is_some_and(|list| list.is_empty())
        }
        Value::Map(map) => MapView::Entries(map).is_empty(),
        Value::Opaque(opaque) => object::is_zero(opaque),
        _ => false,
    }
}

fn value<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    match args {
        [Value::Optional(Some(value))] => **value,
        [Value::Optional(None)] => ctx.error("optional.none() dereference"),
        _ => ctx.error("no such overload"),
    }
}

fn has_value<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    match args {
        [Value::Optional(value)] => Value::Bool(value.is_some()),
        _ => ctx.error("no such overload"),
    }
}

fn first<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    element(ctx, args, |_| 0)
}

fn last<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    element(ctx, args, |len| len.wrapping_sub(1))
}

fn element<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>], index: fn(usize) -> usize) -> Value<'a> {
    match args {
        [list] => match ListView::of(*list) {
            Some(list) => list.get(index(list.len())).map_or(Value::Optional(None), |value| some(ctx, value)),
            None => ctx.error("no such overload"),
        },
        _ => ctx.error("no such overload"),
    }
}

fn unwrap<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let list = match args {
        [list] => ListView::of(*list),
        _ => None,
    };
    let Some(list) = list else {
        return ctx.error("no such overload");
    };
    let mut count = 0;
    for element in ctx.traversed(list) {
        match element {
            Value::Optional(value) => count += usize::from(value.is_some()),
            other => return ctx.errorf(format_args!("value {} is not optional", ctx.go_value(other))),
        }
    }
    if ctx.halted() || ctx.no_room(count * size_of::<Value<'a>>()).is_some() {
        return Value::Halt;
    }
    let mut values = bumpalo::collections::Vec::with_capacity_in(count, ctx.arena);
    values.extend(
        list.iter().filter_map(|element| if let Value::Optional(value) = element { value.copied() } else { None }),
    );
    Value::List(values.into_bump_slice())
}
