//! Single expressions, for tools and tests. Admission does not use this module.
//!
//! Compilation has upstream's errors (`CompileCELExpression` in apiserver `pkg/admission/plugin/cel/compile.go`).
//! Evaluation gives cel-go's value or error, and its cost.

mod declarations;
mod prefilter_check;
mod show;

use std::fmt;

use bumpalo::Bump;
use celgate_cel::check::check;
use celgate_cel::context::{EvalContext, Halt};
use celgate_cel::env::Env;
use celgate_cel::function::FunctionTable;
use celgate_cel::parser::{ParseOptions, parse};
use celgate_cel::plan::{PlanOptions, plan};
use celgate_cel::record::{Record, Shapes};
use celgate_cel::time::zone::Zones;
use celgate_cel::value::Value;
use celgate_k8s::authz::{RequestResource, authorizer_value, request_resource_value};
use celgate_k8s::environment::{parse_options, release};
use celgate_k8s::types::{OptionalVariables, variables};

use crate::compile::analysis::analyze;
use crate::compile::environment::{self, Environments};
use crate::compile::projection::{Packed, Projections};
use crate::compile::{COST_LIMIT_EXCEEDED, Variables};
use crate::dispatcher::Outcome;
use crate::error::InvalidRequest;
use crate::request::answers;
use crate::request::host::RequestHost;
use crate::scratch::{Output, Scratch};
use declarations::Declarations;
use prefilter_check::PrefilterCheck;

/// The variables and functions that expressions can name.
pub struct Environment {
    env: Env,
    parse_options: ParseOptions,
    functions: &'static FunctionTable,
    /// The declared variables in the order of their roots in the record, then the two of the authorizer if there is
    /// one.
    names: Vec<String>,
    /// The resource that `authorizer.requestResource` checks; `None` without an authorizer.
    request_resource: Option<declarations::Resource>,
    tracked: bool,
    asks_for_time_zones: bool,
}

/// A compiled expression.
pub struct Expression {
    program: celgate_cel::plan::Program,
    /// Compares the prefilter with the evaluator.
    prefilter_check: Option<PrefilterCheck>,
    output: String,
    projections: Projections,
    shapes: Shapes,
    /// The number of roots in a record: one for each declared variable.
    roots: u32,
    request_resource: Option<declarations::Resource>,
    asks_for_time_zones: bool,
}

impl fmt::Debug for Environment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Environment").field("names", &self.names).finish_non_exhaustive()
    }
}

impl fmt::Debug for Expression {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Expression").field("output", &self.output).finish_non_exhaustive()
    }
}

const AUTHORIZER: [&str; 2] = ["authorizer", "authorizer.requestResource"];

impl Environment {
    /// Reads declarations in JSON (docs/reference/abi.md, "Expressions").
    pub fn from_json(json: &[u8]) -> Result<Environment, String> {
        let declared: Declarations = serde_json::from_slice(json).map_err(|error| error.to_string())?;
        let (mut all, types) = declared.variables()?;
        let mut names: Vec<String> = all.iter().map(|variable| variable.name.clone()).collect();
        if declared.request_resource.is_some() {
            let optional = OptionalVariables { params: false, authorizer: true };
            all.extend(variables(optional).into_iter().filter(|variable| AUTHORIZER.contains(&&*variable.name)));
            names.extend(AUTHORIZER.map(str::to_owned));
        }
        let (version, server) = (declared.version()?, declared.server()?);
        Ok(Environment {
            env: environment::bare(version, server, types, all),
            parse_options: parse_options(version).in_release(release(server)),
            functions: Environments::of(server).functions(),
            names,
            tracked: declared.tracked,
            asks_for_time_zones: answers::QuestionKind::TimeZone.is_among(&declared.answers),
            request_resource: declared.request_resource,
        })
    }

    /// Compiles an expression of any type. The error is upstream's.
    pub fn compile(&self, text: &str) -> Result<Expression, String> {
        let failed = |issues| format!("compilation failed: {issues}");
        let ast = parse(text, &self.parse_options).map_err(failed)?;
        let checked = check(ast, &self.env).map_err(failed)?;
        let variables: Vec<&str> = self.names.iter().map(String::as_str).collect();
        let program = plan(&checked, &PlanOptions { variables: &variables, functions: self.functions })
            .map_err(|error| format!("program instantiation failed: {error}"))?;
        let analysis = analyze(&variables, &Variables::default(), [&program]);
        let mut projections = analysis.map_or_else(Packed::whole, |(_, projections)| projections).unpack();
        let authorizer_names = if self.request_resource.is_some() { AUTHORIZER.len() } else { 0 };
        Ok(Expression {
            prefilter_check: PrefilterCheck::new(&program),
            program: if self.tracked { program.with_tracking() } else { program },
            output: checked.output.go_string(),
            shapes: projections.shapes(),
            projections,
            roots: u32::try_from(self.names.len() - authorizer_names).unwrap_or(u32::MAX),
            request_resource: self.request_resource.clone(),
            asks_for_time_zones: self.asks_for_time_zones,
        })
    }
}

impl Expression {
    /// The expression's static type, as cel-go prints it.
    pub fn output_type(&self) -> &str {
        &self.output
    }

    /// The parts of `object` and `oldObject` that the expression can read, as JSON (docs/reference/abi.md, "Projections").
    pub fn projections_json(&self) -> String {
        serde_json::to_string(&self.projections).unwrap_or_default()
    }

    /// Evaluates the expression. The record has one root for each declared variable. A variable whose root is absent is
    /// not bound.
    ///
    /// `cost_limit` is the greatest cost allowed. After [`Outcome::Done`] the scratch's output is a line in the format
    /// of docs/reference/abi.md, "Expressions". After [`Outcome::NeedsInput`] it is the questions. The scratch must not be used
    /// for anything else until the evaluation is done or the scratch is reset.
    pub fn evaluate(
        &self,
        scratch: &mut Scratch,
        record: &[u8],
        answers: &[u8],
        cost_limit: u64,
    ) -> Result<Outcome, InvalidRequest> {
        scratch.output = Output::Nothing;
        scratch.arena.reset();
        let Scratch { arena, answers: answered, pending, questions, findings, caches, .. } = scratch;
        let report = &mut findings.report;
        answered.take(pending.get_mut(), answers)?;
        let record = Record::parse_shaped(record, &self.shapes)
            .map_err(|error| InvalidRequest::new(format!("record: {error:?}")))?;
        if record.roots() != self.roots {
            return Err(InvalidRequest::new(format!("record: {} roots, not {}", record.roots(), self.roots)));
        }
        let host = RequestHost { answers: answered, pending };
        caches.paths.clear();
        let zones: Option<&dyn Zones<'_>> = if self.asks_for_time_zones { Some(&host) } else { None };
        let ctx = EvalContext::new(arena, &host, cost_limit).in_zones_of(zones).caching_paths(&caches.paths, &record);
        let value = self.program.eval(&ctx, self.variables(arena, &ctx, &record));
        report.clear();
        if let Some(difference) =
            self.prefilter_check.as_ref().and_then(|check| check.contradiction(&record, value, ctx.cost()))
        {
            show::error(report, ctx.cost(), difference);
            scratch.output = Output::Report;
            return Ok(Outcome::Done);
        }
        match (ctx.halt(), value) {
            (Some(Halt::NeedsInput), _) => {
                pending.borrow().write(questions);
                scratch.output = Output::Questions;
                return Ok(Outcome::NeedsInput);
            }
            (Some(Halt::Panic(message)), _) => show::error(report, ctx.cost(), message),
            (Some(_), _) => show::error(report, ctx.cost(), COST_LIMIT_EXCEEDED),
            (None, Value::Error(error)) => show::error(report, ctx.cost(), error.message),
            (None, value) => {
                let cost = ctx.cost();
                show::value(report, &ctx, cost, value);
            }
        }
        scratch.output = Output::Report;
        Ok(Outcome::Done)
    }

    fn variables<'a>(&self, arena: &'a Bump, ctx: &EvalContext<'a>, record: &'a Record<'a>) -> &'a [Option<Value<'a>>] {
        let mut values = bumpalo::collections::Vec::with_capacity_in(self.roots as usize + AUTHORIZER.len(), arena);
        values.extend((0..self.roots).map(|root| record.root(root)));
        if let Some(resource) = &self.request_resource {
            let text = |text: &str| -> &'a str { arena.alloc_str(text) };
            values.push(Some(authorizer_value(ctx)));
            values.push(Some(request_resource_value(
                ctx,
                &RequestResource {
                    group: text(&resource.group),
                    resource: text(&resource.resource),
                    subresource: text(&resource.subresource),
                    namespace: text(&resource.namespace),
                    name: text(&resource.name),
                },
            )));
        }
        values.into_bump_slice()
    }
}
