//! Compiles mutations (upstream's `CompileMutatingEvaluator`).
//!
//! Whatever is not supported is an error here, and the mutation then falls back to upstream's evaluator. So the error
//! texts need not be upstream's.

use std::sync::OnceLock;

use celgate_cel::ast::{Expr, ExprKind};
use celgate_cel::message::open::UNSUPPORTED;
use celgate_cel::types::Type;
use celgate_k8s::mutation::{JSON_PATCH, OBJECT};

use super::{Compiled, Compiler, Expression, GoCollections, Mutation, checked, structs};
use crate::api::{self, PatchType};

impl Compiler {
    pub(super) fn mutation(&mut self, mutation: &api::Mutation, variables: &[api::NamedExpression]) -> Mutation {
        let (patch, accepted) = match mutation.patch_type {
            PatchType::ApplyConfiguration => (&mutation.apply_configuration, Type::object(OBJECT)),
            PatchType::JsonPatch => (&mutation.json_patch, Type::list(Type::object(JSON_PATCH))),
        };
        let text = patch.as_ref().map_or("", |patch| &patch.expression);
        let (program, constant) = match self.patch(text, &accepted) {
            Ok((program, is_constant)) => (Ok(program), is_constant.then(OnceLock::new)),
            Err(error) => (Err(error), None),
        };
        let texts = variables.iter().map(|variable| &*variable.expression).chain([text]);
        let go_collections = GoCollections::of(self.with_authorizer.release(), texts);
        let expression = Expression { text: text.into(), program };
        Mutation { patch_type: mutation.patch_type, expression, constant, go_collections }
    }

    /// Compiles the expression of a patch, and reports whether it always gives the same.
    fn patch(&mut self, text: &str, accepted: &Type) -> Result<(Compiled, bool), Box<str>> {
        let env = self.with_patches.as_ref().ok_or("there are no mutations")?;
        let checked = checked(text, env, Some(std::slice::from_ref(accepted)))?;
        if !structs::are_only_passed_on(&checked) {
            return Err(UNSUPPORTED.into());
        }
        let program = self.program(&checked)?;
        Ok((program, is_literal(&checked.ast.expr)))
    }
}

/// Whether an expression consists of literals only. The recursion is safe because the parser limits the depth.
fn is_literal(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Literal(_) => true,
        ExprKind::Struct { fields, .. } => fields.iter().all(|field| is_literal(&field.value)),
        ExprKind::List { elements, .. } => elements.iter().all(is_literal),
        ExprKind::Map { entries } => entries.iter().all(|entry| is_literal(&entry.key) && is_literal(&entry.value)),
        _ => false,
    }
}
