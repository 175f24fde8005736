//! Functions on strings (cel-go's `ext/strings.go`, version 2), with Kubernetes' costs (`pkg/cel/library/cost.go` of
//! the apiserver).
//!
//! Positions are counted in code points.

mod format;
mod number;
mod search;
#[cfg(test)]
mod tests;

use bumpalo::collections::{String as ArenaString, Vec as ArenaVec};

use crate::context::EvalContext;
use crate::cost::{Cost, double_traversal};
use crate::decls::{FunctionDecl, OverloadDecl};
use crate::function::{Definition, Implementation, Library, Output};
use crate::gotext::escape;
use crate::ops::size::{code_points, walk};
use crate::types::Type;
use crate::value::{ListView, Value};

/// The string library, version 2.
pub static LIBRARY: Library = Library { name: NAME, functions: functions_2, implementations: IMPLEMENTATIONS };

/// Version 0 of the library, without `format` and `strings.quote`. `join` behaves as in version 2 if an element is not
/// a string.
pub static LIBRARY_0: Library = Library { name: NAME, functions: functions_0, implementations: IMPLEMENTATIONS };

const NAME: &str = "cel.lib.ext.strings";

const IMPLEMENTATIONS: &[Implementation] = &Definition::implementations(&DEFINITIONS);

pub(super) const DEFINITIONS: [Definition; 18] = [
    Definition::new("string_char_at_int", search::char_at),
    Definition::new("string_index_of_string", search::index_of).cost(Cost::Custom(receiver_bytes_cost)),
    Definition::new("string_index_of_string_int", search::index_of).cost(Cost::Custom(receiver_bytes_cost)),
    Definition::new("string_last_index_of_string", search::last_index_of).cost(Cost::Custom(receiver_bytes_cost)),
    Definition::new("string_last_index_of_string_int", search::last_index_of).cost(Cost::Custom(receiver_bytes_cost)),
    Definition::new("string_lower_ascii", lower_ascii).cost(Cost::Receiver).pure(Output::Substring),
    Definition::new("string_replace_string_string", replace).cost(Cost::ReceiverTwice).pure(Output::Replaced),
    Definition::new("string_replace_string_string_int", replace).cost(Cost::ReceiverTwice).pure(Output::Replaced),
    Definition::new("string_split_string", split).cost(Cost::ReceiverTwice).pure(Output::Substrings),
    Definition::new("string_split_string_int", split).cost(Cost::ReceiverTwice).pure(Output::Substrings),
    Definition::new("string_substring_int", search::substring).cost(Cost::Receiver).pure(Output::Substring),
    Definition::new("string_substring_int_int", search::substring).cost(Cost::Receiver).pure(Output::Substring),
    Definition::new("string_trim", trim).cost(Cost::Receiver).pure(Output::Substring),
    Definition::new("string_upper_ascii", upper_ascii).cost(Cost::Receiver).pure(Output::Substring),
    Definition::new("string_format", format::format).cost(Cost::Traversal(0)),
    Definition::new("strings_quote", quote).cost(Cost::Traversal(0)),
    Definition::new("list_join", join).cost(Cost::ResultTwice).output(Output::Joined),
    Definition::new("list_join_string", join).cost(Cost::ResultTwice).output(Output::Joined),
];

/// Declares a method of strings.
fn member(id: &'static str, rest: &[Type], result: Type) -> OverloadDecl {
    let args = std::iter::once(Type::String).chain(rest.iter().cloned()).collect();
    OverloadDecl::member(id, args, result)
}

fn one(name: &'static str, overload: OverloadDecl) -> FunctionDecl {
    FunctionDecl::new(name, vec![overload])
}

fn functions_2() -> Vec<FunctionDecl> {
    let mut out = functions_0();
    out.push(one("format", member("string_format", &[Type::list(Type::Dyn)], Type::String)));
    out.push(one("strings.quote", OverloadDecl::global("strings_quote", vec![Type::String], Type::String)));
    out
}

fn functions_0() -> Vec<FunctionDecl> {
    use Type::{Int, String};
    let strings = || Type::list(String);
    let search = |name, id, id_from| {
        FunctionDecl::new(name, vec![member(id, &[String], Int), member(id_from, &[String, Int], Int)])
    };
    vec![
        one("charAt", member("string_char_at_int", &[Int], String)),
        search("indexOf", "string_index_of_string", "string_index_of_string_int"),
        search("lastIndexOf", "string_last_index_of_string", "string_last_index_of_string_int"),
        one("lowerAscii", member("string_lower_ascii", &[], String)),
        FunctionDecl::new(
            "replace",
            vec![
                member("string_replace_string_string", &[String, String], String),
                member("string_replace_string_string_int", &[String, String, Int], String),
            ],
        ),
        FunctionDecl::new(
            "split",
            vec![
                member("string_split_string", &[String], strings()),
                member("string_split_string_int", &[String, Int], strings()),
            ],
        ),
        FunctionDecl::new(
            "substring",
            vec![
                member("string_substring_int", &[Int], String),
                member("string_substring_int_int", &[Int, Int], String),
            ],
        ),
        one("trim", member("string_trim", &[], String)),
        one("upperAscii", member("string_upper_ascii", &[], String)),
        FunctionDecl::new(
            "join",
            vec![
                OverloadDecl::member("list_join", vec![strings()], String),
                OverloadDecl::member("list_join_string", vec![strings(), String], String),
            ],
        ),
    ]
}

/// The error for arguments of wrong types. Type guards prevent it.
fn no_such_overload<'a>(ctx: &EvalContext<'a>) -> Value<'a> {
    ctx.error("no such overload")
}

fn lower_ascii<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    match args {
        [Value::String(text)] if text.bytes().any(|byte| byte.is_ascii_uppercase()) => {
            if let Some(halt) = ctx.no_room(text.len()) {
                return halt;
            }
            let copy = ctx.arena.alloc_str(text);
            copy.make_ascii_lowercase();
            Value::String(copy)
        }
        [text @ Value::String(_)] => *text,
        _ => no_such_overload(ctx),
    }
}

fn upper_ascii<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    match args {
        [Value::String(text)] if text.bytes().any(|byte| byte.is_ascii_lowercase()) => {
            if let Some(halt) = ctx.no_room(text.len()) {
                return halt;
            }
            let copy = ctx.arena.alloc_str(text);
            copy.make_ascii_uppercase();
            Value::String(copy)
        }
        [text @ Value::String(_)] => *text,
        _ => no_such_overload(ctx),
    }
}

fn trim<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    match args {
        // Rust and Go have the same white space: Unicode's White_Space.
        [Value::String(text)] => Value::String(text.trim()),
        _ => no_such_overload(ctx),
    }
}

fn replace<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let (text, old, new, limit) = match args {
        [Value::String(text), Value::String(old), Value::String(new)] => (*text, *old, *new, usize::MAX),
        [Value::String(text), Value::String(old), Value::String(new), Value::Int(limit)] => {
            (*text, *old, *new, usize::try_from(*limit).unwrap_or(usize::MAX))
        }
        _ => return no_such_overload(ctx),
    };
    let count = search::can_contain(text, old).map_or(0, |text| text.matches(old).take(limit).count());
    let len = text.len().checked_add(count.saturating_mul(new.len())).map(|len| len - count * old.len());
    let Some(len) = len.filter(|len| *len <= max_result_bytes(ctx)) else {
        return too_long(ctx, "replace");
    };
    if count == 0 {
        return Value::String(text);
    }
    if let Some(halt) = ctx.no_room(len) {
        return halt;
    }
    let mut out = ArenaString::with_capacity_in(len, ctx.arena);
    let mut rest = 0;
    for (at, found) in text.match_indices(old).take(count) {
        out.push_str(text.get(rest..at).unwrap_or(""));
        out.push_str(new);
        rest = at + found.len();
    }
    out.push_str(text.get(rest..).unwrap_or(""));
    Value::String(out.into_bump_str())
}

/// The maximum length of a result of `replace` and `format`. Upstream has no limit and does not charge for the result. One that
/// is copied out of a temporary arena still fits the limit of memory.
fn max_result_bytes(ctx: &EvalContext<'_>) -> usize {
    ctx.memory_limit() / 2
}

fn too_long<'a>(ctx: &EvalContext<'a>, function: &str) -> Value<'a> {
    ctx.note_limit();
    ctx.errorf(format_args!("{function}: result exceeds {} bytes", max_result_bytes(ctx)))
}

fn split<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let (text, separator, limit) = match args {
        [Value::String(text), Value::String(separator)] => (*text, *separator, usize::MAX),
        [Value::String(text), Value::String(separator), Value::Int(limit)] => {
            (*text, *separator, usize::try_from(*limit).unwrap_or(usize::MAX))
        }
        _ => return no_such_overload(ctx),
    };
    if limit > 0 && search::can_contain(text, separator).is_none() {
        return Value::List(ctx.arena.alloc([Value::String(text)]));
    }
    let mut chars = separator.chars();
    let single = match (chars.next(), chars.next()) {
        (Some(one), None) => Some(one),
        _ => None,
    };
    let count = match single {
        Some(one) => text.matches(one).count() + 1,
        None if separator.is_empty() => text.chars().count(),
        None => text.matches(separator).count() + 1,
    };
    let count = count.min(limit);
    if let Some(halt) = ctx.no_room(count.saturating_mul(std::mem::size_of::<Value<'a>>())) {
        return halt;
    }
    let mut parts = ArenaVec::with_capacity_in(count, ctx.arena);
    if separator.is_empty() {
        let mut rest = text;
        while let Some(char) = rest.chars().next().filter(|_| parts.len() < limit) {
            let len = if parts.len() + 1 == limit { rest.len() } else { char.len_utf8() };
            let (part, after) = rest.split_at(len);
            parts.push(Value::String(part));
            rest = after;
        }
    } else if let Some(one) = single {
        parts.extend(text.splitn(limit, one).map(Value::String));
    } else {
        parts.extend(text.splitn(limit, separator).map(Value::String));
    }
    Value::List(parts.into_bump_slice())
}

fn join<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let (list, separator) = match args {
        [list] => (ListView::of(*list), ""),
        [list, Value::String(separator)] => (ListView::of(*list), *separator),
        _ => (None, ""),
    };
    let Some(list) = list else {
        return no_such_overload(ctx);
    };
    let (mut bytes, mut chars) = (0usize, 0u64);
    let (separator_bytes, separator_chars) = (separator.len(), code_points(separator));
    for (index, element) in ctx.traversed(list).enumerate() {
        let Value::String(text) = element else {
            return ctx.errorf(format_args!("join: invalid input: {}", ctx.go_value(element)));
        };
        let (before_bytes, before_chars) = if index == 0 { (0, 0) } else { (separator_bytes, separator_chars) };
        bytes = bytes.saturating_add(text.len()).saturating_add(before_bytes);
        chars = chars.saturating_add(code_points(text)).saturating_add(before_chars);
    }
    if ctx.halted() {
        return Value::Halt;
    }
    // If the result would exceed the cost limit, it is not built. Upstream builds it and then stops the evaluation.
    if let Some(halt) = ctx.unaffordable(double_traversal(chars)) {
        return halt;
    }
    if let Some(halt) = ctx.no_room(bytes) {
        return halt;
    }
    let mut out = ArenaString::with_capacity_in(bytes, ctx.arena);
    for (index, element) in list.iter().enumerate() {
        if let Value::String(text) = element {
            out.push_str(if index == 0 { "" } else { separator });
            out.push_str(text);
        }
    }
    Value::String(out.into_bump_str())
}

/// `strings.quote`: returns the string as a CEL literal. Only characters with a one-letter escape are escaped.
fn quote<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>]) -> Value<'a> {
    let [Value::String(text)] = args else {
        return no_such_overload(ctx);
    };
    if let Some(halt) = ctx.no_room(text.len() * 2) {
        return halt;
    }
    let mut out = ArenaString::with_capacity_in(text.len() + 2, ctx.arena);
    out.push('"');
    for char in text.chars() {
        match escape(char) {
            Some(escaped) => out.push_str(escaped),
            None => out.push(char),
        }
    }
    out.push('"');
    Value::String(out.into_bump_str())
}

/// The cost `⌊0.1 · bytes⌋` of the receiver. Lists have functions with the same names. If the overload is known only at
/// run time, this cost applies to lists, too.
fn receiver_bytes_cost<'a>(ctx: &EvalContext<'a>, args: &[Value<'a>], _: Value<'a>) -> u64 {
    args.first().map_or(1, |receiver| walk(ctx, *receiver))
}
