//! The type checker (cel-go's `checker/checker.go`). It produces the same types, references and messages in the same
//! order.

mod aggregates;
mod calls;
mod comprehensions;
mod names;
mod suggest;
mod unify;

use std::hash::BuildHasherDefault;

use crate::ast::{Ast, Expr, ExprId, ExprKind, ExprMap, Literal, SourceInfo};
use crate::env::Env;
use crate::issues::{Issues, Location};
use crate::release::Release;
use crate::types::Type;
use crate::validate;
use suggest::Suggestions;
use unify::Unifier;

pub use crate::checked::{Checked, Reference};

/// The maximum number of parts of a type. cel-go has no limit. A type can double with each nested comprehension, and
/// cel-go's checker then does not end.
const MAX_TYPE_SIZE: usize = 4096;
const TOO_LARGE: &str = "type is too large";

/// Checks a parsed expression and runs the environment's validators (cel-go's `Env.Check`).
///
/// # Errors
///
/// All errors that the checker found. If there are none, all errors that the validators found.
pub fn check(ast: Ast, env: &Env) -> Result<Checked, Issues> {
    let Ast { mut expr, source } = ast;
    let mut checker = Checker::new(env, &source);
    checker.check(&mut expr);
    let Checker { unifier, mut types, references, mut issues, .. } = checker;
    if unifier.gave_up() {
        issues.report(expr.id, Location::of_expr(&source, expr.id), TOO_LARGE.to_owned());
    }
    if !issues.is_empty() {
        return Err(issues);
    }
    for ty in types.values_mut() {
        *ty = unifier.substitute(ty, true);
    }
    let output = types.get(&expr.id).cloned().unwrap_or(Type::Error);
    let checked = Checked { ast: Ast { expr, source }, types, references, output };
    validate::run(env.validators(), &checked, &mut issues);
    if issues.is_empty() { Ok(checked) } else { Err(issues) }
}

/// The state of one check.
struct Checker<'e> {
    env: &'e Env,
    source: &'e SourceInfo,
    types: ExprMap<Type>,
    references: ExprMap<Reference>,
    unifier: Unifier,
    /// The variables of the enclosing comprehensions, innermost last.
    scopes: Vec<(String, Type)>,
    /// True once a comprehension was entered: from then on, cel-go allows disabled overloads, too.
    all_overloads: bool,
    /// A reusable buffer for qualified names.
    name: String,
    suggestions: Suggestions,
    issues: Issues,
}

impl<'e> Checker<'e> {
    fn new(env: &'e Env, source: &'e SourceInfo) -> Self {
        let expressions = source.offsets.len();
        Checker {
            env,
            source,
            types: ExprMap::with_capacity_and_hasher(expressions, BuildHasherDefault::default()),
            references: ExprMap::with_capacity_and_hasher(expressions, BuildHasherDefault::default()),
            unifier: Unifier::new(env.release()),
            scopes: Vec::new(),
            all_overloads: !env.filters_cross_type_comparisons(),
            name: String::new(),
            suggestions: Suggestions::default(),
            issues: Issues::new(&source.text),
        }
    }

    /// The recursion is bounded, since the parser limits the depth of expressions.
    fn check(&mut self, expr: &mut Expr) {
        match &mut expr.kind {
            ExprKind::Literal(literal) => {
                let ty = literal_type(literal);
                self.set_type(expr.id, ty);
            }
            ExprKind::Ident(name) => self.ident(expr.id, name),
            ExprKind::Select { .. } => self.select(expr),
            ExprKind::Call { target, function, args } => self.call(expr.id, target, function, args),
            ExprKind::List { elements, optional_indices } => self.list(expr.id, elements, optional_indices),
            ExprKind::Map { entries } => self.map(expr.id, entries),
            ExprKind::Struct { type_name, fields } => self.message(expr.id, type_name, fields),
            ExprKind::Comprehension(comprehension) => self.comprehension(expr.id, comprehension),
            ExprKind::Unspecified => self.report(expr.id, "unexpected unspecified type: exprKind".to_owned()),
        }
    }

    fn report(&mut self, id: ExprId, message: String) {
        self.issues.report(id, Location::of_expr(self.source, id), message);
    }

    fn type_mismatch(&mut self, id: ExprId, expected: &Type, actual: &Type) {
        self.report(id, format!("expected type '{expected}' but found '{actual}'"));
    }

    fn undeclared(&mut self, id: ExprId, name: &str) {
        let container = self.env.container();
        let message = if self.env.release() < Release::V33 {
            format!("undeclared reference to '{name}' (in container '{container}')")
        } else {
            let container = if container.is_empty() { String::new() } else { format!(" (in container '{container}')") };
            let suggestion = self.suggestions.get(self.env, name).unwrap_or_default();
            format!("undeclared reference to '{name}'{container}{suggestion}")
        };
        self.report(id, message);
    }

    /// Records the type of an expression. If an expression is checked twice, both types must be equal.
    fn set_type(&mut self, id: ExprId, ty: Type) {
        let ty = if ty.is_larger_than(MAX_TYPE_SIZE) {
            self.report(id, TOO_LARGE.to_owned());
            Type::Error
        } else {
            ty
        };
        match self.types.get(&id) {
            Some(old) if !old.is_exact(&ty) => {
                let message = format!("incompatible type already exists for expression: ({id}) old:{old}, new:{ty}");
                self.report(id, message);
            }
            _ => {
                self.types.insert(id, ty);
            }
        }
    }

    fn type_of(&self, expr: &Expr) -> Type {
        self.types.get(&expr.id).cloned().unwrap_or(Type::Error)
    }

    fn set_reference(&mut self, id: ExprId, reference: Reference) {
        self.references.insert(id, reference);
    }

    fn assert_type(&mut self, expr: &Expr, expected: &Type) {
        let actual = self.type_of(expr);
        if !self.unifier.assignable(expected, &actual) {
            self.type_mismatch(expr.id, expected, &actual);
        }
    }
}

fn literal_type(literal: &Literal) -> Type {
    match literal {
        Literal::Null => Type::Null,
        Literal::Bool(_) => Type::Bool,
        Literal::Int(_) => Type::Int,
        Literal::Uint(_) => Type::Uint,
        Literal::Double(_) => Type::Double,
        Literal::String(_) => Type::String,
        Literal::Bytes(_) => Type::Bytes,
    }
}

#[cfg(test)]
mod tests;
