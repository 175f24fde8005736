//! What cel-go 0.26 does to an optional that is the base of an attribute: a variable, a branch of a conditional, or the
//! operand of a selection (`applyQualifiers`). It takes the Go value out of it, and converts that back to CEL.

use crate::context::{EvalContext, Halt};
use crate::library::optional::some;
use crate::message::open::{OpenStruct, UNSUPPORTED};
use crate::value::{ListView, Value};

/// The Go types of library values, and those of what their method `Value` returns. cel-go cannot convert the latter.
const NATIVE_TYPES: [(&str, &str); 6] = [
    ("cel.Quantity", "*resource.Quantity"),
    ("*cel.Quantity", "*resource.Quantity"),
    ("cel.URL", "*url.URL"),
    ("cel.IP", "netip.Addr"),
    ("cel.CIDR", "netip.Prefix"),
    ("cel.Semver", "semver.Version"),
];

/// The value that an attribute sees in place of its base.
#[inline]
pub(super) fn base<'a>(ctx: &EvalContext<'a>, base: Value<'a>) -> Value<'a> {
    match base {
        Value::Optional(Some(inner)) => some(ctx, round_trip(ctx, *inner, false)),
        _ => base,
    }
}

/// `NativeToValue(value.Value())`. Joined lists within joined lists stay as they are, which bounds the recursion.
#[inline(never)]
fn round_trip<'a>(ctx: &EvalContext<'a>, mut value: Value<'a>, is_element: bool) -> Value<'a> {
    while let Value::Optional(Some(inner)) = value {
        value = *inner;
    }
    let unsupported = |go_type: &str| {
        ctx.errorf(format_args!("unsupported conversion to ref.Val: ({go_type}){}", ctx.go_value(value)))
    };
    match value {
        Value::Optional(_) => Value::Null,
        Value::Type(name) => Value::String(name),
        Value::Error(_) => unsupported("*errors.errorString"),
        Value::Lazy(_) => ctx.error("no such overload"),
        // A struct becomes a map of Go values. An operation of a JSON patch stays what it is.
        Value::Opaque(_) if OpenStruct::of(value).is_some_and(|open| open.type_name != "JSONPatch") => {
            ctx.set_halt(Halt::Panic(UNSUPPORTED))
        }
        Value::Opaque(opaque) if opaque.ty.go_name.starts_with("library.") => ctx.error("no such overload"),
        Value::Opaque(opaque) => match NATIVE_TYPES.iter().find(|(own, _)| *own == opaque.ty.go_name) {
            Some((_, native)) => unsupported(native),
            None => value,
        },
        Value::Concat(_) if !is_element => ListView::of(value).map_or(value, |list| elements(ctx, list)),
        _ => value,
    }
}

fn elements<'a>(ctx: &EvalContext<'a>, list: ListView<'a>) -> Value<'a> {
    if !ctx.traverse(list) {
        return Value::Halt;
    }
    ctx.no_room(list.len().saturating_mul(size_of::<Value<'a>>())).unwrap_or_else(|| {
        let elements = list.iter().map(|element| round_trip(ctx, element, true));
        let elements = bumpalo::collections::Vec::from_iter_in(elements, ctx.arena);
        if ctx.halted() { Value::Halt } else { Value::List(elements.into_bump_slice()) }
    })
}
