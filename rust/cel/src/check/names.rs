//! Checks identifiers and field selections.

use crate::ast::{Expr, ExprId, ExprKind, Literal};
use crate::release::Release;
use crate::types::Type;

use super::unify::dyn_or_error;
use super::{Checker, Reference};

/// The variable, type or constant that a name refers to.
struct Resolved {
    /// The qualified name, or `None` if it equals the written one. It has a leading dot if a comprehension's variable
    /// has the same name.
    name: Option<String>,
    ty: Type,
    value: Option<Literal>,
}

impl Checker<'_> {
    pub(super) fn ident(&mut self, id: ExprId, name: &mut String) {
        match self.resolve_simple(name) {
            Some(Resolved { name: qualified, ty, value }) => {
                if let Some(qualified) = qualified {
                    *name = qualified;
                }
                self.accept(id, name.clone(), ty, value);
            }
            None => {
                self.set_type(id, Type::Error);
                self.undeclared(id, name);
            }
        }
    }

    pub(super) fn select(&mut self, expr: &mut Expr) {
        let mut name = std::mem::take(&mut self.name);
        name.clear();
        let is_name = push_qualified(expr, &mut name);
        let resolved = if is_name { self.resolve_qualified(&name) } else { None };
        if let Some(Resolved { name: qualified, ty, value }) = resolved {
            let name = qualified.unwrap_or(name);
            expr.kind = ExprKind::Ident(name.clone());
            return self.accept(expr.id, name, ty, value);
        }
        let path = name.rsplit_once('.').filter(|_| is_name);
        let reported = path.is_some_and(|(path, field)| self.undeclared_path(expr.id, path, field));
        self.name = name;
        let ExprKind::Select { operand, field, test_only } = &mut expr.kind else {
            return;
        };
        if reported {
            return;
        }
        let result = self.select_field(expr.id, operand, field, false);
        let result = if *test_only { Type::Bool } else { result };
        let result = self.unifier.substitute(&result, false);
        self.set_type(expr.id, result);
    }

    /// Checks `operand.?field`. The parser represents it as a call of `_?._`.
    pub(super) fn optional_select(&mut self, id: ExprId, args: &mut [Expr], member: bool) {
        let [operand, field] = args else {
            return self.bad_optional_select(id, args.len(), member);
        };
        if member {
            return self.bad_optional_select(id, 2, member);
        }
        let ExprKind::Literal(Literal::String(name)) = &field.kind else {
            return self.report(field.id, "unsupported optional field selection: field is not a string".to_owned());
        };
        let result = self.select_field(id, operand, name, true);
        let result = self.unifier.substitute(&result, false);
        self.set_type(id, result);
        self.set_reference(id, Reference { overloads: vec!["select_optional_field"], ..Reference::default() });
    }

    fn bad_optional_select(&mut self, id: ExprId, count: usize, member: bool) {
        let kind = if member { " member call with" } else { "" };
        let message =
            format!("unsupported optional field selection: incorrect signature.{kind} argument count: {count}");
        self.report(id, message);
    }

    fn select_field(&mut self, id: ExprId, operand: &mut Expr, field: &str, optional: bool) -> Type {
        self.check(operand);
        let operand_type = self.unifier.substitute(&self.type_of(operand), false);
        let inner = operand_type.optional_inner();
        let target = inner.unwrap_or(&operand_type);
        let result = match target {
            Type::Map(_, value) => (**value).clone(),
            Type::Object(name) => self.field_type(id, name, field).unwrap_or(Type::Error),
            Type::Var(_) | Type::Param(_) => {
                self.unifier.assignable(&Type::Dyn, target);
                Type::Dyn
            }
            _ => {
                if !dyn_or_error(target) {
                    self.report(id, format!("type '{target}' does not support field selection"));
                }
                Type::Dyn
            }
        };
        if inner.is_some() || optional { Type::optional(result) } else { result }
    }

    /// The declared type of a struct's field. Reports an error if there is none.
    pub(super) fn field_type(&mut self, id: ExprId, type_name: &str, field: &str) -> Option<Type> {
        let ty = self.env.field_type(type_name, field);
        if ty.is_none() {
            let message = match self.env.has_struct(type_name) {
                true => format!("undefined field '{field}'"),
                false => format!("unexpected failed resolution of '{type_name}'"),
            };
            self.report(id, message);
        }
        ty
    }

    fn accept(&mut self, id: ExprId, name: String, ty: Type, value: Option<Literal>) {
        self.set_type(id, ty);
        self.set_reference(id, Reference { name, overloads: Vec::new(), value });
    }

    /// Reports a dotted name as a whole if no part of it is declared and a declared name resembles it. Returns whether
    /// it did.
    pub(super) fn undeclared_path(&mut self, id: ExprId, path: &str, last: &str) -> bool {
        if self.env.release() < Release::V33 || self.local(path.split('.').next().unwrap_or(path)).is_some() {
            return false;
        }
        let mut prefixes = path.match_indices('.').map(|(dot, _)| path.get(..dot).unwrap_or_default()).chain([path]);
        if prefixes.any(|prefix| self.resolve_qualified(prefix).is_some()) {
            return false;
        }
        let name = format!("{path}.{last}");
        let similar = self.suggestions.get(self.env, &name).is_some();
        if similar {
            self.undeclared(id, &name);
            self.set_type(id, Type::Error);
        }
        similar
    }

    /// Finds a variable of an enclosing comprehension, innermost first.
    fn local(&self, name: &str) -> Option<&(String, Type)> {
        let name = name.strip_prefix('.').unwrap_or(name);
        self.scopes.iter().rev().find(|(local, _)| local == name)
    }

    fn resolve_simple(&self, name: &str) -> Option<Resolved> {
        let local = self.local(name);
        match local {
            Some((local, ty)) if !name.starts_with('.') || self.env.release() == Release::V26 => {
                Some(Resolved { name: (local != name).then(|| local.clone()), ty: ty.clone(), value: None })
            }
            _ => self.resolve_global(name, local.is_some()),
        }
    }

    /// The name and the type of a variable, which cel-go 0.26 takes for the type of a message literal.
    pub(super) fn variable_as_type(&self, name: &str) -> Option<(String, Type)> {
        let name = name.strip_prefix('.').unwrap_or(name);
        let ty = self.local(name).map(|(_, ty)| ty).or_else(|| self.env.variable(name));
        Some((name.to_owned(), ty.filter(|_| self.env.release() == Release::V26)?.clone()))
    }

    /// Resolves a dotted name that is a variable, type or constant as a whole.
    fn resolve_qualified(&self, name: &str) -> Option<Resolved> {
        let (absolute, rest) = match name.strip_prefix('.') {
            Some(rest) => (true, rest),
            None => (false, name),
        };
        let first = rest.split('.').next().unwrap_or(rest);
        // In cel-go 0.26, a comprehension's variable hides only a name that is equal to it.
        let local = self.local(first).is_some() && self.env.release() > Release::V26;
        if local && !absolute {
            return None;
        }
        self.resolve_global(name, local)
    }

    fn resolve_global(&self, name: &str, hidden: bool) -> Option<Resolved> {
        let dot = if hidden { "." } else { "" };
        self.env.resolve(name, |candidate| {
            let (ty, value) = if let Some(ty) = self.env.variable(candidate) {
                (ty.clone(), None)
            } else if let Some(ty) = self.env.type_named(candidate) {
                (Type::type_of(ty), None)
            } else {
                (Type::Int, Some(Literal::Int(self.env.enum_constant(candidate)?)))
            };
            let as_written = dot.is_empty() && candidate == name;
            Some(Resolved { name: (!as_written).then(|| format!("{dot}{candidate}")), ty, value })
        })
    }
}

/// Appends the expression to `name` if it has the form `a.b.c` (cel-go's `containers.ToQualifiedName`).
pub(super) fn push_qualified(expr: &Expr, name: &mut String) -> bool {
    match &expr.kind {
        ExprKind::Ident(ident) => name.push_str(ident),
        ExprKind::Select { operand, field, test_only: false } if push_qualified(operand, name) => {
            name.push('.');
            name.push_str(field);
        }
        _ => return false,
    }
    true
}
