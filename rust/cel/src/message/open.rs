//! Structs that a program's caller declares, with fields of any name (Kubernetes' `dynamic.ObjectVal`). An expression can
//! construct them and pass them on. A program that compares one with anything but null is halted.

use crate::context::{EvalContext, Halt};
use crate::value::{GoKey, MapBuilder, MapValue, Native, Opaque, OpaqueType, Value};

/// The reason with which a program is halted if it uses a struct in an unsupported way.
pub const UNSUPPORTED: &str = "unsupported use of a struct";

/// Reports whether a field can have a value. The arguments are the names of the type and of the field, and the value.
pub type FieldCheck = fn(&str, &str, Value<'_>) -> bool;

/// State: the name of the type, and a map of the fields.
static OPEN: OpaqueType = OpaqueType {
    name: "struct",
    go_name: "*dynamic.ObjectVal",
    go_key: GoKey::Identity,
    equal: |ctx, _, _| ctx.set_halt(Halt::Panic(UNSUPPORTED)),
    size: None,
    native: Native::Named("struct"),
};

/// A struct that an expression has constructed.
pub struct OpenStruct<'a> {
    /// The name of its type.
    pub type_name: &'a str,
    /// Its fields.
    pub fields: &'a MapValue<'a>,
}

impl<'a> OpenStruct<'a> {
    /// The struct that a value is, if it is one.
    pub fn of(value: Value<'a>) -> Option<OpenStruct<'a>> {
        match value {
            Value::Opaque(Opaque { ty, fields: [Value::String(type_name), Value::Map(fields)] })
                if std::ptr::eq(*ty, &OPEN) =>
            {
                Some(OpenStruct { type_name, fields })
            }
            _ => None,
        }
    }
}

/// Evaluates a literal. A field without a value is left out.
pub(crate) fn literal<'a>(
    ctx: &EvalContext<'a>,
    type_name: &'a str,
    accepts: FieldCheck,
    given: impl Iterator<Item = (&'a str, Option<Value<'a>>)>,
) -> Value<'a> {
    let mut fields = MapBuilder::new(ctx.arena);
    for (name, value) in given {
        match value {
            Some(value) if accepts(type_name, name, value) => fields.put(Value::String(name), value),
            Some(_) => return ctx.set_halt(Halt::Panic(UNSUPPORTED)),
            None => {}
        }
    }
    let state = ctx.arena.alloc([Value::String(type_name), Value::Map(fields.finish())]);
    Value::Opaque(ctx.arena.alloc(Opaque { ty: &OPEN, fields: state }))
}
