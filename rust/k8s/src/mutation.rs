//! What the expressions of MutatingAdmissionPolicies have besides those of other policies: the types `Object` and
//! `JSONPatch`, and the library `kubernetes.jsonpatch` (`pkg/cel/mutation`, `pkg/cel/library/jsonpatch.go`).

use celgate_cel::context::EvalContext;
use celgate_cel::decls::{FunctionDecl, OverloadDecl, TypeProvider};
use celgate_cel::function::{Implementation, Library};
use celgate_cel::types::Type;
use celgate_cel::value::Value;

use crate::args::mismatch;
use crate::cost;

/// The type of an apply configuration. That of its field `spec` is `Object.spec`, and so on.
pub const OBJECT: &str = "Object";
/// The type of an operation of a JSON patch.
pub const JSON_PATCH: &str = "JSONPatch";

/// The types `Object` and `JSONPatch`.
#[derive(Clone, Copy, Debug, Default)]
pub struct MutationTypes;

impl TypeProvider for MutationTypes {
    fn has_struct(&self, type_name: &str) -> bool {
        is_constructed(type_name)
    }

    fn field_type(&self, type_name: &str, field: &str) -> Option<Type> {
        match (type_name, field) {
            (JSON_PATCH, "op" | "path" | "from") => Some(Type::String),
            (JSON_PATCH, "value") => Some(Type::Dyn),
            (JSON_PATCH, _) => None,
            _ => Some(Type::Dyn),
        }
    }
}

/// Whether expressions can construct a type of this name.
pub fn is_constructed(type_name: &str) -> bool {
    type_name == JSON_PATCH
        || type_name.strip_prefix(OBJECT).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Whether a field of a struct can have a value. The texts of a JSON patch's operation must be strings.
pub fn accepts(type_name: &str, field: &str, value: Value<'_>) -> bool {
    type_name != JSON_PATCH || field == "value" || matches!(value, Value::String(_))
}

/// The library.
pub static LIBRARY: Library = Library {
    name: "kubernetes.jsonpatch",
    functions,
    implementations: &[Implementation {
        id: "string_jsonpatch_escapeKey_string",
        eval: escape_key,
        cost: Some(cost::first_argument),
    }],
};

fn functions() -> Vec<FunctionDecl> {
    let overload = OverloadDecl::global("string_jsonpatch_escapeKey_string", vec![Type::String], Type::String);
    vec![FunctionDecl::new("jsonpatch.escapeKey", vec![overload])]
}

fn escape_key<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let &[Value::String(key)] = args else { return mismatch(ctx, "jsonpatch.escapeKey", args) };
    if !key.contains(['/', '~']) {
        return Value::String(key);
    }
    let mut escaped = bumpalo::collections::String::with_capacity_in(key.len() + 8, ctx.arena);
    for character in key.chars() {
        match character {
            '/' => escaped.push_str("~1"),
            '~' => escaped.push_str("~0"),
            other => escaped.push(other),
        }
    }
    Value::String(escaped.into_bump_str())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{call, show, text, with_context};

    #[test]
    fn keys_are_escaped_once() {
        with_context(|ctx| {
            let escaped = |key| show(call(ctx, &LIBRARY, "string_jsonpatch_escapeKey_string", &[text(ctx, key)]));
            assert_eq!(escaped("k8s.io/my~label"), "\"k8s.io~1my~0label\"");
            assert_eq!(escaped("~1"), "\"~01\"");
            assert_eq!(escaped("app"), "\"app\"");
        });
    }

    #[test]
    fn types_of_fields() {
        let field = |name, field| MutationTypes.field_type(name, field);
        assert_eq!(field("Object.spec.containers", "name"), Some(Type::Dyn));
        assert_eq!((field(JSON_PATCH, "op"), field(JSON_PATCH, "other")), (Some(Type::String), None));
        assert!(is_constructed("Object") && is_constructed("Object.spec") && !is_constructed("Objects"));
    }
}
