//! Checks the types of arguments at run time (cel-go's `Type.IsAssignableRuntimeType`).

use crate::context::EvalContext;
use crate::release::Release;
use crate::types::{Kind, Type};
use crate::value::{ListView, MapView, Value};

/// The values that a parameter accepts.
#[derive(Clone, Debug)]
pub(crate) enum Guard {
    /// Any value. Since cel-go 0.33, that excludes an error in a list or map.
    Any,
    /// A value of this kind.
    Kind(Kind),
    /// A list. Its first element, if any, must pass the guard.
    List(Box<Guard>),
    /// A map. Its first entry, if any, must pass the guards for key and value.
    Map(Box<Guard>, Box<Guard>),
    /// A value whose type has this name.
    Named(Box<str>),
}

impl Guard {
    pub(crate) fn new(ty: &Type) -> Guard {
        match ty {
            Type::Dyn | Type::Any | Type::Param(_) | Type::Var(_) => Guard::Any,
            Type::List(element) => Guard::List(Box::new(Guard::new(element))),
            Type::Map(key, value) => Guard::Map(Box::new(Guard::new(key)), Box::new(Guard::new(value))),
            Type::Object(name) | Type::Opaque(name, _) => Guard::Named(Box::from(&**name)),
            other => Guard::Kind(other.kind()),
        }
    }

    pub(crate) fn passes<'a>(&self, ctx: &EvalContext<'a>, value: Value<'a>) -> bool {
        match self {
            Guard::Any => ctx.release() < Release::V33 || !matches!(value, Value::Error(_)),
            Guard::Kind(kind) => kind_of(value) == Some(*kind),
            Guard::Named(name) => value.type_name() == &**name,
            Guard::List(element) => {
                ListView::of(value).is_some_and(|list| list.get(0).is_none_or(|first| element.passes(ctx, first)))
            }
            Guard::Map(key, element) => Guard::passes_map(ctx, key, element, value),
        }
    }

    /// Whether a value passes the guard of maps with these guards for keys and values.
    pub(crate) fn passes_map<'a>(ctx: &EvalContext<'a>, key: &Guard, element: &Guard, value: Value<'a>) -> bool {
        match (MapView::of(value), key, element) {
            (Some(MapView::Lazy(_)) | None, ..) => false,
            // Its first entry would need a sort, and upstream's is a random one.
            (Some(MapView::Record(map)), Guard::Any, Guard::Any) if map.stored_len() > 1 => true,
            (Some(map), ..) => {
                let first = map.order(ctx).entry(ctx, 0);
                first.is_none_or(|(k, v)| key.passes(ctx, k) && element.passes(ctx, v))
            }
        }
    }
}

fn kind_of(value: Value<'_>) -> Option<Kind> {
    Some(match value {
        Value::Null => Kind::Null,
        Value::Bool(_) => Kind::Bool,
        Value::Int(_) => Kind::Int,
        Value::Uint(_) => Kind::Uint,
        Value::Double(_) => Kind::Double,
        Value::String(_) => Kind::String,
        Value::Bytes(_) => Kind::Bytes,
        Value::Duration(_) => Kind::Duration,
        Value::Timestamp(_) => Kind::Timestamp,
        Value::Type(_) => Kind::Type,
        _ => return None,
    })
}
