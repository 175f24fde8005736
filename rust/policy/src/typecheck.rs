//! Type checking of policies against the schemas of the objects and params that they match (upstream's `TypeChecker`,
//! apiserver `pkg/admission/plugin/policy/validating/typechecking.go`).
//!
//! The caller finds the types that a policy matches, and their schemas. The expressions and messageExpressions of
//! validations are checked against each type. matchConditions and auditAnnotations are not checked. Variables are
//! compiled only to find their type.

mod input;

use std::fmt::Write as _;

use celgate_cel::check::check;
use celgate_cel::env::Env;
use celgate_cel::issues::Issues;
use celgate_cel::parser::parse;
use celgate_cel::types::Type;
use celgate_k8s::environment::{Version, keywords_as_fields, parse_options};
use celgate_k8s::openapi::{DeclaredTypes, Schema, declare};
use celgate_k8s::types::variable_type;
use serde::Serialize;

use crate::api::{NamedExpression, PolicySpec, read};
use crate::compile::environment::{self, Environments};
use input::{Input, Kind, Subject};

/// The warning about one expression (`ExpressionWarning` of admissionregistration.k8s.io/v1).
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ExpressionWarning {
    /// Where the expression is, such as `spec.validations[0].expression`.
    field_ref: String,
    /// The errors, for each type.
    warning: String,
}

/// Checks a policy. docs/reference/abi.md, "Type checking" has the formats of `json` and of the result. The error is about the
/// JSON.
pub fn type_check(json: &[u8]) -> Result<Vec<u8>, String> {
    let failed = |error| format!("type checking: {error}");
    let input: Input = serde_json::from_slice(json).map_err(failed)?;
    let policy = read::policy(input.policy.get().as_bytes())?;
    let version = Version::of_server(input.server_minor_version)?;
    serde_json::to_vec(&warnings(&input, &policy.spec, version)).map_err(failed)
}

fn warnings(input: &Input, spec: &PolicySpec, version: Version) -> Vec<ExpressionWarning> {
    let subjects: Vec<TypedEnvironment<'_>> =
        input.types.iter().filter_map(|subject| TypedEnvironment::new(input, spec, subject, version)).collect();
    let mut warnings = Vec::new();
    for (index, validation) in spec.validations.iter().enumerate() {
        let mut warn = |field, text: &str| {
            if let Some(warning) = warning(&subjects, text) {
                warnings.push(ExpressionWarning { field_ref: format!("spec.validations[{index}].{field}"), warning });
            }
        };
        warn("expression", &validation.expression);
        if !validation.message_expression.is_empty() {
            warn("messageExpression", &validation.message_expression);
        }
    }
    warnings
}

/// A kind that the policy matches, with the environment in which it is checked.
struct TypedEnvironment<'a> {
    kind: &'a Kind,
    env: Env,
}

/// Suffixes that make the names of types unique. Upstream uses the current time. With constants, the warnings of a
/// policy never change.
const OBJECT_NUMBER: u32 = 0;
const PARAMS_NUMBER: u32 = 1;

impl<'a> TypedEnvironment<'a> {
    /// `None` if the schema of the kind is invalid. Such a kind is skipped.
    fn new(
        input: &'a Input,
        spec: &PolicySpec,
        subject: &'a Subject,
        version: Version,
    ) -> Option<TypedEnvironment<'a>> {
        let mut types = DeclaredTypes::new(keywords_as_fields(version));
        let object = declared(&mut types, subject, OBJECT_NUMBER).ok()?;
        let params =
            input.params.as_ref().map(|params| declared(&mut types, params, PARAMS_NUMBER).unwrap_or(Type::Dyn));
        let env = Environments::of(version).type_checking(types, object, params);
        Some(TypedEnvironment { kind: &subject.kind, env: with_variables(env, &spec.variables) })
    }
}

/// The type that the schema declares, or `dyn` without one. The error says that the schema is invalid.
fn declared(types: &mut DeclaredTypes, subject: &Subject, number: u32) -> Result<Type, String> {
    let name = format!("{}{number}", subject.kind.kind);
    let schema = subject.schema.as_ref().map(|schema| Schema::from_json(schema.get().as_bytes())).transpose()?;
    Ok(schema.as_ref().and_then(declare).map_or(Type::Dyn, |declared| types.add(&name, &declared)))
}

/// Declares the variables. Each can read those before it. A variable that does not compile is `dyn`, and causes no
/// warning.
fn with_variables(env: Env, variables: &[NamedExpression]) -> Env {
    variables.iter().fold(env, |env, variable| {
        let ty = compile(&env, &variable.expression).map_or(Type::Dyn, |output| variable_type(&output));
        environment::with_variable(&env, &variable.name, &ty)
    })
}

fn compile(env: &Env, text: &str) -> Result<Type, Issues> {
    let ast = parse(text, &parse_options(Version::STORED).in_release(env.release()))?;
    Ok(check(ast, env)?.output)
}

/// The errors of an expression, with a paragraph for each type; `None` if there are none (upstream's
/// `TypeCheckingResults.String`).
fn warning(subjects: &[TypedEnvironment<'_>], text: &str) -> Option<String> {
    let mut out = None;
    for TypedEnvironment { kind, env } in subjects {
        let Err(issues) = compile(env, text) else { continue };
        let out: &mut String = match &mut out {
            None => out.insert(String::new()),
            Some(out) => {
                out.push('\n');
                out
            }
        };
        // Writing to a string cannot fail.
        let _ = writeln!(out, "{kind}: {issues}");
    }
    out
}

#[cfg(test)]
mod tests;
