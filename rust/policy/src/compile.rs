//! Compiles the expressions of a policy or webhook to programs: upstream's `compilePolicy`, `CompositedCompiler` and
//! `CompileCELExpression`.

pub(crate) mod analysis;
mod compiled;
pub(crate) mod environment;
mod go_collections;
pub(crate) mod inputs;
mod mutation;
pub(crate) mod projection;
pub(crate) mod reads;
mod structs;
mod variables;

use std::sync::OnceLock;

use celgate_cel::check::{Checked, check};
use celgate_cel::env::Env;
use celgate_cel::function::FunctionTable;
use celgate_cel::parser::{ParseOptions, parse};
use celgate_cel::plan;
use celgate_cel::types::Type;
use celgate_k8s::environment::Version;
use celgate_k8s::types::{OptionalVariables, variable_type};

pub(crate) use self::go_collections::GoCollections;
use crate::api::{self, NamedExpression, PatchType, PolicySpec};
use environment::Environments;
use inputs::Input;
use projection::Packed;
use reads::Reads;

pub(crate) use compiled::Compiled;
pub(crate) use variables::Variables;

/// cel-go's error for an expression that exceeds the limit.
pub(crate) const COST_LIMIT_EXCEEDED: &str = "operation cancelled: actual cost limit exceeded";

/// Bytes of compiled constant patterns that a policy keeps. Other patterns are compiled when they are used.
const PATTERN_BYTES: usize = 64 << 20;

/// All expressions of a policy, or the match conditions of a webhook. An expression that does not compile holds
/// upstream's error.
#[derive(Debug)]
pub(crate) struct Program {
    pub(crate) variables: Variables,
    pub(crate) conditions: Box<[Expression]>,
    pub(crate) validations: Box<[Validation]>,
    pub(crate) annotations: Box<[Annotation]>,
    pub(crate) mutations: Box<[Mutation]>,
    /// Whether variables can read each other in a circle, by a repeated or computed name. Their values then depend on the
    /// order in which they are read.
    pub(crate) may_have_cycles: bool,
    /// Whether any validation has a messageExpression.
    pub(crate) has_messages: bool,
    pub(crate) reads: Reads,
    /// The parts of `object`, `oldObject` and `request` that the expressions can read.
    pub(crate) projections: Packed,
}

#[derive(Debug)]
pub(crate) struct Expression {
    pub(crate) text: Box<str>,
    pub(crate) program: Result<Compiled, Box<str>>,
}

#[derive(Debug)]
pub(crate) struct Validation {
    pub(crate) expression: Expression,
    pub(crate) message_expression: Option<Box<Expression>>,
    /// As written, with white space at its ends.
    pub(crate) message: Box<str>,
    pub(crate) reason: Option<Box<str>>,
}

#[derive(Debug)]
pub(crate) struct Annotation {
    pub(crate) key: Box<str>,
    pub(crate) expression: Expression,
}

/// A mutation. Its expression holds an error, too, if the evaluator does not support it.
#[derive(Debug)]
pub(crate) struct Mutation {
    pub(crate) patch_type: PatchType,
    pub(crate) expression: Expression,
    /// Keeps the patch if the expression is a literal, and so always gives the same. `None` for other expressions.
    pub(crate) constant: Option<OnceLock<Patch>>,
    pub(crate) go_collections: GoCollections,
}

/// What a mutation evaluates to.
#[derive(Debug, Clone)]
pub(crate) struct Patch {
    pub(crate) json: Box<str>,
    pub(crate) cost: u64,
}

/// Compiles the expressions of one policy or webhook, in order. Later expressions can read the variables compiled so
/// far.
struct Compiler {
    functions: &'static FunctionTable,
    with_authorizer: Env,
    without_authorizer: Env,
    /// For mutations. `None` if there are none.
    with_patches: Option<Env>,
    /// Bytes of compiled patterns that the program may still keep.
    pattern_bytes_left: usize,
}

impl Program {
    /// The fields of a policy whose expressions do not compile, each with its error.
    pub(crate) fn errors(&self) -> impl Iterator<Item = (String, &str)> {
        let mut all = Vec::new();
        let mut add = |list: &str, index: usize, field: &str, program| {
            all.push((format!("spec.{list}[{index}].{field}"), program))
        };
        self.variables
            .iter()
            .enumerate()
            .for_each(|(i, variable)| add("variables", i, "expression", &variable.program));
        self.conditions
            .iter()
            .enumerate()
            .for_each(|(i, condition)| add("matchConditions", i, "expression", &condition.program));
        for (i, validation) in self.validations.iter().enumerate() {
            add("validations", i, "expression", &validation.expression.program);
            if let Some(message) = &validation.message_expression {
                add("validations", i, "messageExpression", &message.program);
            }
        }
        for (i, annotation) in self.annotations.iter().enumerate() {
            add("auditAnnotations", i, "valueExpression", &annotation.expression.program);
        }
        for (i, mutation) in self.mutations.iter().enumerate() {
            let field = match mutation.patch_type {
                PatchType::ApplyConfiguration => "applyConfiguration.expression",
                PatchType::JsonPatch => "jsonPatch.expression",
            };
            add("mutations", i, field, &mutation.expression.program);
        }
        let errors = all.into_iter().filter_map(|(field, program)| Some((field, &**program.as_ref().err()?)));
        errors.filter(|(_, error)| *error != celgate_cel::message::open::UNSUPPORTED)
    }

    /// Whether no earlier mutation can make an evaluation stale: it does not read `object`, and has no match conditions.
    pub(crate) fn is_independent(&self) -> bool {
        self.conditions.is_empty() && !self.reads.intersects(Reads::OBJECT)
    }

    /// What the match conditions alone read.
    pub(crate) fn reads_of_conditions(&self) -> (Reads, Packed) {
        let conditions = self.conditions.iter().filter_map(Expression::planned);
        analysis::analyze(&Input::NAMES, &self.variables, conditions).unwrap_or_else(|| (Reads::ALL, Packed::whole()))
    }

    /// Compiles a policy's expressions as a server of the version sees stored ones.
    pub(crate) fn compile(spec: &PolicySpec, mutations: &[api::Mutation], version: Version) -> Program {
        let environments = Environments::of(version);
        let has_params = spec.param_kind.is_some();
        let env = |authorizer| environments.policy(OptionalVariables { params: has_params, authorizer });
        let mut compiler = Compiler::new(environments, env);
        compiler.with_patches = (!mutations.is_empty()).then(|| environments.mutations(has_params));
        let declared = spec.variables.iter().map(|it| (&*it.name, compiler.variable(&it.name, &it.expression)));
        let variables = Variables::new(declared);
        let conditions = compiler.conditions(&spec.match_conditions);
        let validations = spec.validations.iter().map(|validation| Validation {
            expression: compiler.expression(&validation.expression, &[Type::Bool], true),
            message_expression: (!validation.message_expression.is_empty())
                .then(|| Box::new(compiler.expression(&validation.message_expression, &[Type::String], false))),
            message: validation.message.as_str().into(),
            reason: validation.reason.as_deref().map(Into::into),
        });
        let validations: Box<[Validation]> = validations.collect();
        let annotations = spec.audit_annotations.iter().map(|annotation| Annotation {
            key: annotation.key.as_str().into(),
            expression: compiler.expression(&annotation.value_expression, &[Type::String, Type::Null], true),
        });
        let annotations = annotations.collect();
        let mutations = mutations.iter().map(|mutation| compiler.mutation(mutation, &spec.variables)).collect();
        Program::new(variables, conditions, validations, annotations, mutations)
    }

    /// Compiles the match conditions of a webhook.
    pub(crate) fn of_webhook(conditions: &[NamedExpression], version: Version) -> Program {
        let environments = Environments::of(version);
        let env = |authorizer| environments.without_variables(OptionalVariables { params: false, authorizer });
        let mut compiler = Compiler::new(environments, env);
        let conditions = compiler.conditions(conditions);
        Program::new(Variables::default(), conditions, Box::default(), Box::default(), Box::default())
    }

    fn new(
        variables: Variables,
        conditions: Box<[Expression]>,
        validations: Box<[Validation]>,
        annotations: Box<[Annotation]>,
        mutations: Box<[Mutation]>,
    ) -> Program {
        let expressions = (conditions.iter())
            .chain(validations.iter().map(|validation| &validation.expression))
            .chain(validations.iter().filter_map(|validation| validation.message_expression.as_deref()))
            .chain(annotations.iter().map(|annotation| &annotation.expression))
            .chain(mutations.iter().map(|mutation| &mutation.expression))
            .filter_map(Expression::planned);
        let analysis = analysis::analyze(&Input::NAMES, &variables, expressions);
        let may_have_cycles = analysis.is_none() && !variables.is_empty();
        let (reads, projections) = analysis.unwrap_or_else(|| (Reads::ALL, Packed::whole()));
        let has_messages = validations.iter().any(|validation| validation.message_expression.is_some());
        Program {
            variables,
            conditions,
            validations,
            annotations,
            mutations,
            may_have_cycles,
            has_messages,
            reads,
            projections,
        }
    }
}

impl Expression {
    /// `None` if it does not compile.
    pub(crate) fn planned(&self) -> Option<&plan::Program> {
        self.program.as_ref().ok().map(Compiled::program)
    }
}

impl Compiler {
    fn new(environments: &'static Environments, env: impl Fn(bool) -> Env) -> Compiler {
        Compiler {
            functions: environments.functions(),
            with_authorizer: env(true),
            without_authorizer: env(false),
            with_patches: None,
            pattern_bytes_left: PATTERN_BYTES,
        }
    }

    fn variable(&mut self, name: &str, text: &str) -> Result<Compiled, Box<str>> {
        let (program, ty) = match self.compile(text, None, true) {
            Ok((program, checked)) => (Ok(program), variable_type(&checked.output)),
            Err(error) => (Err(error), Type::Dyn),
        };
        self.with_authorizer = environment::with_variable(&self.with_authorizer, name, &ty);
        self.without_authorizer = environment::with_variable(&self.without_authorizer, name, &ty);
        self.with_patches = self.with_patches.take().map(|env| environment::with_variable(&env, name, &ty));
        program
    }

    fn conditions(&mut self, conditions: &[NamedExpression]) -> Box<[Expression]> {
        conditions.iter().map(|condition| self.expression(&condition.expression, &[Type::Bool], true)).collect()
    }

    fn expression(&mut self, text: &str, accepted: &[Type], authorizer: bool) -> Expression {
        let program = self.compile(text, Some(accepted), authorizer).map(|(program, _)| program);
        Expression { text: text.into(), program }
    }

    /// The program and the checked expression, or upstream's error.
    fn compile(
        &mut self,
        text: &str,
        accepted: Option<&[Type]>,
        authorizer: bool,
    ) -> Result<(Compiled, Checked), Box<str>> {
        let env = if authorizer { &self.with_authorizer } else { &self.without_authorizer };
        let checked = checked(text, env, accepted)?;
        let program = self.program(&checked)?;
        Ok((program, checked))
    }

    fn program(&mut self, checked: &Checked) -> Result<Compiled, Box<str>> {
        let program = Compiled::new(checked, self.functions, &mut self.pattern_bytes_left);
        Ok(program.map_err(|error| format!("program instantiation failed: {error}"))?)
    }
}

/// The checked expression, or upstream's error.
fn checked(text: &str, env: &Env, accepted: Option<&[Type]>) -> Result<Checked, Box<str>> {
    let failed = |issues| format!("compilation failed: {issues}").into_boxed_str();
    let ast = parse(text, &ParseOptions::kubernetes().in_release(env.release())).map_err(failed)?;
    let checked = check(ast, env).map_err(failed)?;
    if let Some(accepted) = accepted {
        accept(accepted, &checked.output)?;
    }
    Ok(checked)
}

/// Checks that the type of an expression is accepted where the expression stands.
fn accept(accepted: &[Type], output: &Type) -> Result<(), Box<str>> {
    if accepted.iter().any(|accepted| output.is_exact(accepted)) {
        return Ok(());
    }
    let got = output.go_string();
    Err(match accepted {
        [one] => format!("must evaluate to {} but got {got}", one.go_string()),
        several => {
            let names: Vec<String> = several.iter().map(Type::go_string).collect();
            format!("must evaluate to one of [{}] but got {got}", names.join(" "))
        }
    }
    .into())
}
