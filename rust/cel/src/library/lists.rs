//! Functions on lists (cel-go's `ext/lists.go`, version 3). `first` and `last` belong to the library of optional
//! values.

mod cost;
mod pdqsort;
#[cfg(test)]
mod tests;

use bumpalo::collections::Vec as ArenaVec;

use crate::context::EvalContext;
use crate::decls::{FunctionDecl, OverloadDecl};
use crate::function::{CostFn, EvalFn, Implementation, Library};
use crate::ops::compare::compare;
use crate::ops::equal_values;
use crate::ops::format::type_text;
use crate::release::Release;
use crate::types::Type;
use crate::value::{ListView, Traits, Value};

/// The list library of cel-go 0.26 and 0.29.
pub static LIBRARY: Library = Library {
    name: "cel.lib.ext.lists",
    functions,
    implementations: &implementations(slice, reverse, cost::of_result, cost::of_flatten),
};

/// The list library of cel-go 0.33. Some calls that fail cost less, and `slice` and `reverse` cannot convert structs.
pub static LIBRARY_33: Library = Library {
    name: "cel.lib.ext.lists",
    functions,
    implementations: &implementations(
        slice_without_structs,
        reverse_without_structs,
        cost::of_length,
        cost::of_flatten_to_depth,
    ),
};

/// The maximum length of a list that `lists.range` returns. cel-go 0.26 has only the cost limit.
const MAX_RANGE: i64 = 1_000_000;

const fn implementation(id: &'static str, eval: EvalFn, cost: CostFn) -> Implementation {
    Implementation { id, eval, cost: Some(cost) }
}

macro_rules! implementations {
    ($(($ty:ident, $name:literal)),*) => {
        /// The types whose values can be sorted, and the IDs of their overloads.
        const COMPARABLE: &[(Type, &str, &str)] = &[$(
            (Type::$ty, concat!("list_", $name, "_sort"), concat!("list_", $name, "_sortByAssociatedKeys")),
        )*];
        const fn implementations(slice: EvalFn, reverse: EvalFn, of_result: CostFn, of_flatten: CostFn) -> [Implementation; 6 + 2 * COMPARABLE.len()] {
            [
            implementation("list_slice", slice, of_result),
            implementation("list_flatten", flatten, of_flatten),
            implementation("list_flatten_int", flatten, of_flatten),
            $(
                implementation(concat!("list_", $name, "_sort"), sort, cost::of_sort),
                implementation(concat!("list_", $name, "_sortByAssociatedKeys"), sort_by_keys, cost::of_sort_by_keys),
            )*
            implementation("lists_range", range, of_result),
            implementation("list_reverse", reverse, of_result),
            implementation("list_distinct", distinct, cost::of_sort),
            ]
        }
    };
}

implementations! {
    (Int, "int"), (Uint, "uint"), (Double, "double"), (Bool, "bool"), (Duration, "google.protobuf.Duration"),
    (Timestamp, "google.protobuf.Timestamp"), (String, "string"), (Bytes, "bytes")
}

fn functions() -> Vec<FunctionDecl> {
    let list = || Type::list(Type::param("T"));
    let dyns = || Type::list(Type::Dyn);
    let member = OverloadDecl::member;
    let one = |name, overload| FunctionDecl::new(name, vec![overload]);
    vec![
        one("slice", member("list_slice", vec![list(), Type::Int, Type::Int], list())),
        FunctionDecl::new(
            "flatten",
            vec![
                member("list_flatten", vec![Type::list(list())], list()),
                member("list_flatten_int", vec![dyns(), Type::Int], dyns()),
            ],
        ),
        FunctionDecl::new(
            "sort",
            COMPARABLE
                .iter()
                .map(|(ty, id, _)| member(id, vec![Type::list(ty.clone())], Type::list(ty.clone())))
                .collect(),
        ),
        FunctionDecl::new(
            "@sortByAssociatedKeys",
            COMPARABLE.iter().map(|(ty, _, id)| member(id, vec![list(), Type::list(ty.clone())], list())).collect(),
        ),
        one("lists.range", OverloadDecl::global("lists_range", vec![Type::Int], Type::list(Type::Int))),
        one("reverse", member("list_reverse", vec![list()], list())),
        one("distinct", member("list_distinct", vec![list()], list())),
    ]
}

/// The error for arguments of wrong types. Type guards prevent it.
fn no_such_overload<'a>(ctx: &EvalContext<'a>) -> Value<'a> {
    ctx.error("no such overload")
}

/// Halts the evaluation if `elements` more elements would exceed the memory limit.
fn no_room<'a>(ctx: &EvalContext<'a>, elements: usize) -> Option<Value<'a>> {
    ctx.no_room(elements.saturating_mul(size_of::<Value<'a>>()))
}

fn only_list<'a>(args: &[Value<'a>]) -> Option<ListView<'a>> {
    match args {
        [list] => ListView::of(*list),
        _ => None,
    }
}

fn slice<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let [list, Value::Int(start), Value::Int(end)] = args else {
        return no_such_overload(ctx);
    };
    let Some(list) = ListView::of(*list) else {
        return no_such_overload(ctx);
    };
    let (Ok(from), Ok(to)) = (usize::try_from(*start), usize::try_from(*end)) else {
        return ctx.errorf(format_args!("cannot slice({start}, {end}), negative indexes not supported"));
    };
    if from > to {
        let problem = "start index must be less than or equal to end index";
        return ctx.errorf(format_args!("cannot slice({start}, {end}), {problem}"));
    }
    if list.len() < to {
        return ctx.errorf(format_args!("cannot slice({start}, {end}), list is length {}", list.len()));
    }
    if let ListView::Slice(elements) = list {
        return Value::List(elements.get(from..to).unwrap_or(&[]));
    }
    if let Some(halt) = no_room(ctx, to - from) {
        return halt;
    }
    let mut part = ArenaVec::with_capacity_in(to - from, ctx.arena);
    part.extend((from..to).filter_map(|index| list.get(index)));
    Value::List(part.into_bump_slice())
}

fn slice_without_structs<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    without_structs(ctx, args, slice(ctx, args))
}

/// [`reverse`] in cel-go 0.33, which returns a list with at most one element as it is.
fn reverse_without_structs<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    match args {
        [list] if !matches!(list, Value::Concat(_)) && ListView::of(*list).is_some_and(|view| view.len() <= 1) => *list,
        _ => without_structs(ctx, args, reverse(ctx, args)),
    }
}

/// Replaces the structs of a built-in object's list by errors. cel-go 0.33 takes them from the Go slice and does not know
/// their types. Its text goes on with the type and the content, as Go prints them.
fn without_structs<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>], result: Value<'a>) -> Value<'a> {
    let is_struct =
        |value: &Value<'a>| matches!(value, Value::Record(record) if record.is_typed() && record.is_struct());
    match (args.first().copied().and_then(ListView::of), result) {
        (Some(list), Value::List(elements)) if list.is_typed() && elements.iter().any(is_struct) => {
            let error = ctx.error("unsupported conversion to ref.Val: (struct)");
            let elements = elements.iter().map(|element| if is_struct(element) { error } else { *element });
            Value::List(ctx.arena.alloc_slice_fill_iter(elements))
        }
        _ => result,
    }
}

fn reverse<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let Some(list) = only_list(args) else {
        return no_such_overload(ctx);
    };
    if let Some(halt) = no_room(ctx, list.len()) {
        return halt;
    }
    let mut reversed = ArenaVec::with_capacity_in(list.len(), ctx.arena);
    reversed.extend((0..list.len()).rev().filter_map(|index| list.get(index)));
    Value::List(reversed.into_bump_slice())
}

fn range<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let [Value::Int(count)] = args else {
        return no_such_overload(ctx);
    };
    let is_checked = ctx.release() > Release::V26;
    if *count < 0 && is_checked {
        return ctx.errorf(format_args!("lists.range: size must be non-negative, got {count}"));
    }
    if *count > MAX_RANGE && is_checked {
        return ctx.errorf(format_args!("lists.range: size {count} exceeds maximum allowed ({MAX_RANGE})"));
    }
    let count = count.max(&0);
    let size = usize::try_from(*count).unwrap_or(usize::MAX);
    match ctx.unaffordable(cost::allocating(1.0, count.unsigned_abs())).or_else(|| no_room(ctx, size)) {
        Some(halt) => halt,
        None => {
            let mut list = ArenaVec::with_capacity_in(size, ctx.arena);
            list.extend((0..*count).map(Value::Int));
            Value::List(list.into_bump_slice())
        }
    }
}

/// `list.flatten()` and `list.flatten(depth)`. They have no type guards, so they report wrong types themselves.
fn flatten<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let (list, depth) = match args {
        [list] => (ListView::of(*list), 1),
        [list, Value::Int(depth)] => (ListView::of(*list), *depth),
        _ => (None, 0),
    };
    let Some(list) = list else {
        let target = args.first().map_or("", |target| type_text(target.type_name(), ctx.release()));
        return match args.get(1) {
            Some(depth) => ctx.errorf(format_args!(
                "no such overload: {target}.flatten({})",
                type_text(depth.type_name(), ctx.release())
            )),
            None => ctx.errorf(format_args!("no such overload: {target}.flatten()")),
        };
    };
    if depth < 0 {
        return ctx.error("level must be non-negative");
    }
    if let Some(halt) = ctx.unaffordable(cost::flatten(list, depth)) {
        return halt;
    }
    if !ctx.traverse(list) {
        return Value::Halt;
    }
    let mut flat = ArenaVec::new_in(ctx.arena);
    // The enclosing lists, innermost last. Recursion could exhaust the stack.
    let mut open = vec![list.iter()];
    while let Some(top) = open.last_mut() {
        let Some(element) = top.next() else {
            open.pop();
            continue;
        };
        match ListView::of(element) {
            Some(nested) if open.len() as u64 <= depth.unsigned_abs() => {
                if !ctx.step(1) || !ctx.traverse(nested) {
                    return Value::Halt;
                }
                open.push(nested.iter());
            }
            _ => {
                if flat.len() == flat.capacity()
                    && let Some(halt) = no_room(ctx, flat.len() * 2)
                {
                    return halt;
                }
                flat.push(element);
            }
        }
    }
    Value::List(flat.into_bump_slice())
}

fn distinct<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let Some(list) = only_list(args) else {
        return no_such_overload(ctx);
    };
    if list.is_empty() {
        return list.value();
    }
    if let Some(halt) = ctx.unaffordable(cost::self_compare(list)) {
        return halt;
    }
    let mut distinct: ArenaVec<'a, Value<'a>> = ArenaVec::new_in(ctx.arena);
    for element in list.iter() {
        let mut seen = false;
        for other in &distinct {
            match equal_values(ctx, element, *other) {
                Value::Bool(true) => {
                    seen = true;
                    break;
                }
                Value::Halt => return Value::Halt,
                _ => {}
            }
        }
        if !seen {
            distinct.push(element);
        }
    }
    Value::List(distinct.into_bump_slice())
}

fn sort<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let Some(list) = only_list(args) else {
        return no_such_overload(ctx);
    };
    sort_list(ctx, list, list)
}

fn sort_by_keys<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    match args {
        [list, keys] => match (ListView::of(*list), ListView::of(*keys)) {
            (Some(list), Some(keys)) => sort_list(ctx, list, keys),
            _ => no_such_overload(ctx),
        },
        _ => no_such_overload(ctx),
    }
}

/// Sorts `list` by `keys`. Elements with equal keys have the same order as after Go's `sort.Slice`.
fn sort_list<'a>(ctx: &EvalContext<'a>, list: ListView<'a>, keys: ListView<'a>) -> Value<'a> {
    if list.len() != keys.len() {
        return ctx.errorf(format_args!(
            "@sortByAssociatedKeys() expected a list of the same size as the associated keys list, but got {} and {} elements respectively",
            list.len(),
            keys.len()
        ));
    }
    let Some(first) = keys.get(0) else {
        return list.value();
    };
    if first.traits() & Traits::COMPARER == 0 {
        return ctx.error("list elements must be comparable");
    }
    if !ctx.traverse(keys) {
        return Value::Halt;
    }
    if keys.iter().any(|key| key.type_name() != first.type_name()) {
        return ctx.error("list elements must have the same type");
    }
    let refusal = if ctx.call_costs_one.get() { None } else { ctx.unaffordable(cost::self_compare(keys)) };
    if let Some(halt) = refusal.or_else(|| no_room(ctx, list.len() * 3)) {
        return halt;
    }
    let mut order: Vec<_> = keys.iter().enumerate().map(|(index, key)| (key, index)).collect();
    // Past the limit of steps, all keys are equal, which ends the sort soon.
    pdqsort::sort_by(&mut order, |(a, _), (b, _)| is_less(ctx, *a, *b));
    let mut sorted = ArenaVec::with_capacity_in(list.len(), ctx.arena);
    sorted.extend(order.iter().filter_map(|(_, index)| list.get(*index)));
    Value::List(sorted.into_bump_slice())
}

/// Compares two keys. That takes a step, and another one for each block with which two texts both begin.
fn is_less<'a>(ctx: &EvalContext<'a>, a: Value<'a>, b: Value<'a>) -> bool {
    const BLOCK: usize = 1024;
    let (a, b) = match (a, b) {
        (Value::String(a), Value::String(b)) => (a.as_bytes(), b.as_bytes()),
        (Value::Bytes(a), Value::Bytes(b)) => (a, b),
        _ => return ctx.step(1) && matches!(compare(ctx, a, b), Ok(std::cmp::Ordering::Less)),
    };
    if !ctx.step(1) || std::ptr::eq(a, b) {
        return false;
    }
    if a.len().min(b.len()) < BLOCK {
        return a < b;
    }
    let same = a.chunks_exact(BLOCK).zip(b.chunks_exact(BLOCK)).take_while(|(a, b)| a == b).count();
    ctx.step(same as u64) && a.get(same * BLOCK..) < b.get(same * BLOCK..)
}
