//! `kubernetes.quantity`: `resource.Quantity` in CEL (`pkg/cel/library/quantity.go`, `pkg/cel/quantity.go`).
//!
//! One CEL type has two Go types upstream: `quantity()` returns a `Quantity`, `add` and `sub` return a `*Quantity`.
//! Equality accepts only a `Quantity` on its right side. So `quantity('2') == quantity('1').add(1)` fails with "no such
//! overload", while the swapped comparison is true. The two [`OpaqueType`]s with the same name reproduce this.
//!
//! Kubernetes 1.38 rounds what 1.37 keeps exactly, so there is an [`Arithmetic`] for each.

mod amount;
mod arithmetic;
mod decimal;
mod exact;
mod parse;
mod rounded;
#[cfg(test)]
mod tests;

use celgate_cel::context::EvalContext;
use celgate_cel::cost::Cost;
use celgate_cel::decls::{FunctionDecl, OverloadDecl};
use celgate_cel::function::{Definition, Library, Output};
use celgate_cel::types::Type;
use celgate_cel::value::{GoKey, Native, Opaque, OpaqueType, Value};

use crate::args::{fields, mismatch, no_such_overload, opaque};
use amount::Amount;
use arithmetic::Arithmetic;
use decimal::{Decimal, Limb, Limbs};
use exact::Exact;
use rounded::Rounded;

/// The type's name.
pub const TYPE_NAME: &str = "kubernetes.Quantity";

/// The type of what `quantity()` returns. State: `[value, scale]`, or `[limbs, scale]`, where limbs is a flat list of
/// positions and digits.
static QUANTITY: OpaqueType = OpaqueType {
    name: TYPE_NAME,
    go_name: "cel.Quantity",
    go_key: GoKey::Identity,
    equal,
    size: None,
    native: Native::Named("Quantity"),
};
/// The type of what `add` and `sub` return. Its state is that of [`QUANTITY`].
static QUANTITY_POINTER: OpaqueType = OpaqueType {
    name: TYPE_NAME,
    go_name: "*cel.Quantity",
    go_key: GoKey::Identity,
    equal,
    size: None,
    native: Native::Named("Quantity"),
};

/// The quantity library.
pub static LIBRARY: Library =
    Library { name: NAME, functions, implementations: &Definition::implementations(&DEFINITIONS) };

/// The library until Kubernetes 1.37, which calculates exactly.
pub static LIBRARY_0: Library =
    Library { name: NAME, functions, implementations: &Definition::implementations(&definitions::<Exact>()) };

const NAME: &str = "kubernetes.quantity";

/// Those of [`LIBRARY_0`] have the same properties.
pub(crate) const DEFINITIONS: [Definition; 13] = definitions::<Rounded>();

const fn definitions<A: Arithmetic>() -> [Definition; 13] {
    [
        Definition::new("string_to_quantity", string_to_quantity::<A>).cost(Cost::Receiver).pure(Output::Scalar),
        Definition::new("is_quantity_string", is_quantity::<A>).cost(Cost::Receiver).pure(Output::Scalar),
        Definition::new("quantity_sign", sign),
        Definition::new("quantity_is_greater_than", is_greater_than).pure(Output::Scalar),
        Definition::new("quantity_is_less_than", is_less_than).pure(Output::Scalar),
        Definition::new("quantity_compare_to", compare_to).pure(Output::Scalar),
        Definition::new("quantity_get_float", as_approximate_float::<A>),
        Definition::new("quantity_get_int", as_integer).pure(Output::Scalar),
        Definition::new("quantity_is_integer", is_integer).pure(Output::Scalar),
        Definition::new("quantity_add", add::<A>),
        Definition::new("quantity_add_int", add_int::<A>),
        Definition::new("quantity_sub", sub::<A>),
        Definition::new("quantity_sub_int", sub_int::<A>),
    ]
}

fn functions() -> Vec<FunctionDecl> {
    let quantity = || Type::object(TYPE_NAME);
    let one = |name, overload| FunctionDecl { name, overloads: vec![overload] };
    let unary = |name, id, result| one(name, OverloadDecl::member(id, vec![quantity()], result));
    let binary = |name, id, result| one(name, OverloadDecl::member(id, vec![quantity(), quantity()], result));
    let arithmetic = |name, id, int_id| FunctionDecl {
        name,
        overloads: vec![
            OverloadDecl::member(id, vec![quantity(), quantity()], quantity()),
            OverloadDecl::member(int_id, vec![quantity(), Type::Int], quantity()),
        ],
    };
    vec![
        one("quantity", OverloadDecl::global("string_to_quantity", vec![Type::String], quantity())),
        one("isQuantity", OverloadDecl::global("is_quantity_string", vec![Type::String], Type::Bool)),
        // A global function, as upstream declares it. Upstream's documentation wrongly shows `q.sign()`.
        one("sign", OverloadDecl::global("quantity_sign", vec![quantity()], Type::Int)),
        binary("isGreaterThan", "quantity_is_greater_than", Type::Bool),
        binary("isLessThan", "quantity_is_less_than", Type::Bool),
        binary("compareTo", "quantity_compare_to", Type::Int),
        unary("asApproximateFloat", "quantity_get_float", Type::Double),
        unary("asInteger", "quantity_get_int", Type::Int),
        unary("isInteger", "quantity_is_integer", Type::Bool),
        arithmetic("add", "quantity_add", "quantity_add_int"),
        arithmetic("sub", "quantity_sub", "quantity_sub_int"),
    ]
}

/// The number in a value of either Go type.
fn amount(value: &Value<'_>) -> Option<Amount> {
    let state = fields(value, &QUANTITY).or_else(|| fields(value, &QUANTITY_POINTER))?;
    from_state(state)
}

fn from_state(state: &[Value<'_>]) -> Option<Amount> {
    match state {
        [Value::Int(value), Value::Int(scale)] => {
            Some(Amount::Scaled { value: *value, scale: i32::try_from(*scale).ok()? })
        }
        [Value::List(limbs), Value::Int(scale)] => {
            let limb = |pair: &[Value<'_>]| match pair {
                [Value::Int(at), Value::Int(digits)] => Some(Limb { at: *at, digits: *digits }),
                _ => None,
            };
            let limbs = limbs.chunks(2).map(limb).collect::<Option<Limbs>>()?;
            Some(Amount::Big(Decimal { limbs, scale: i32::try_from(*scale).ok()? }))
        }
        _ => None,
    }
}

fn value<'a>(ctx: &EvalContext<'a>, ty: &'static OpaqueType, amount: &Amount) -> Value<'a> {
    let state = match amount {
        Amount::Scaled { value, scale } => [Value::Int(*value), Value::Int(i64::from(*scale))],
        Amount::Big(number) => {
            let limbs = number.limbs.iter().flat_map(|l| [Value::Int(l.at), Value::Int(l.digits)]);
            let limbs = bumpalo::collections::Vec::from_iter_in(limbs, ctx.arena);
            [Value::List(limbs.into_bump_slice()), Value::Int(i64::from(number.scale))]
        }
    };
    opaque(ctx, ty, &state)
}

fn equal<'a>(ctx: &EvalContext<'a>, this: &'a Opaque<'a>, other: Value<'a>) -> Value<'a> {
    match (from_state(this.fields), fields(&other, &QUANTITY).and_then(from_state)) {
        (Some(a), Some(b)) => Value::Bool(a.compare(&b).is_eq()),
        _ => no_such_overload(ctx, other),
    }
}

fn string_to_quantity<'a, A: Arithmetic>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let [Value::String(text)] = args else { return mismatch(ctx, "quantity", args) };
    match A::parse(text) {
        Ok(amount) => value(ctx, &QUANTITY, &amount),
        Err(message) => ctx.error(message),
    }
}

fn is_quantity<'a, A: Arithmetic>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let [Value::String(text)] = args else { return mismatch(ctx, "isQuantity", args) };
    Value::Bool(A::parse(text).is_ok())
}

fn unary<'a>(
    ctx: &EvalContext<'a>,
    function: &str,
    args: &[Value<'a>],
    result: impl Fn(&Amount) -> Value<'a>,
) -> Value<'a> {
    match args {
        [q] => amount(q).map(|q| result(&q)),
        _ => None,
    }
    .unwrap_or_else(|| mismatch(ctx, function, args))
}

fn binary<'a>(
    ctx: &EvalContext<'a>,
    function: &str,
    args: &[Value<'a>],
    result: impl Fn(&Amount, &Amount) -> Value<'a>,
) -> Value<'a> {
    match args {
        [a, b] => amount(a).zip(amount(b)).map(|(a, b)| result(&a, &b)),
        _ => None,
    }
    .unwrap_or_else(|| mismatch(ctx, function, args))
}

fn with_int<'a>(
    ctx: &EvalContext<'a>,
    function: &str,
    args: &[Value<'a>],
    result: impl Fn(&Amount, &Amount) -> Amount,
) -> Value<'a> {
    match args {
        [a, Value::Int(b)] => amount(a).map(|a| value(ctx, &QUANTITY_POINTER, &result(&a, &Amount::from_int(*b)))),
        _ => None,
    }
    .unwrap_or_else(|| mismatch(ctx, function, args))
}

fn sign<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    unary(ctx, "sign", args, |q| Value::Int(q.signum()))
}

fn as_approximate_float<'a, A: Arithmetic>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    unary(ctx, "asApproximateFloat", args, |q| Value::Double(A::to_f64(q)))
}

fn as_integer<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    unary(ctx, "asInteger", args, |q| {
        q.as_int().map_or_else(|| ctx.error("cannot convert value to integer"), Value::Int)
    })
}

fn is_integer<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    unary(ctx, "isInteger", args, |q| Value::Bool(q.as_int().is_some()))
}

fn is_greater_than<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    binary(ctx, "isGreaterThan", args, |a, b| Value::Bool(a.compare(b).is_gt()))
}

fn is_less_than<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    binary(ctx, "isLessThan", args, |a, b| Value::Bool(a.compare(b).is_lt()))
}

fn compare_to<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    binary(ctx, "compareTo", args, |a, b| Value::Int(a.compare(b) as i64))
}

fn add<'a, A: Arithmetic>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    binary(ctx, "add", args, |a, b| value(ctx, &QUANTITY_POINTER, &A::add(a, b)))
}

fn add_int<'a, A: Arithmetic>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    with_int(ctx, "add", args, A::add)
}

fn sub<'a, A: Arithmetic>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    binary(ctx, "sub", args, |a, b| value(ctx, &QUANTITY_POINTER, &A::sub(a, b)))
}

fn sub_int<'a, A: Arithmetic>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    with_int(ctx, "sub", args, A::sub)
}
