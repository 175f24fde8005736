//! CEL as Kubernetes embeds it: parse, check, plan and evaluate, with cel-go's values, error texts and costs.
//!
//! ```
//! use bumpalo::Bump;
//! use celgate_cel::check::check;
//! use celgate_cel::context::{EvalContext, NoHost};
//! use celgate_cel::decls::VariableDecl;
//! use celgate_cel::env::EnvBuilder;
//! use celgate_cel::function::FunctionTable;
//! use celgate_cel::library::standard;
//! use celgate_cel::parser::{ParseOptions, parse};
//! use celgate_cel::plan::{PlanOptions, plan};
//! use celgate_cel::types::Type;
//! use celgate_cel::value::Value;
//!
//! // Once for each expression.
//! let env = EnvBuilder::new().functions((standard::LIBRARY.functions)()).build();
//! let env = env.with_variables([VariableDecl::new("replicas", Type::Int)]);
//! let ast = parse("replicas <= 5", &ParseOptions::kubernetes())?;
//! let checked = check(ast, &env)?;
//! let functions = FunctionTable::new([&standard::LIBRARY]);
//! let program = plan(&checked, &PlanOptions { variables: &["replicas"], functions: &functions })?;
//!
//! // Once for each evaluation. The variables are in the order that `plan` was given.
//! let arena = Bump::new();
//! let cost_limit = 1_000_000;
//! let ctx = EvalContext::new(&arena, &NoHost, cost_limit);
//! let value = program.eval(&ctx, &[Some(Value::Int(6))]);
//! assert!(matches!(value, Value::Bool(false)));
//! assert_eq!(ctx.cost(), 2);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! This crate knows no Kubernetes: `celgate-k8s` adds its libraries and types. Objects are not copied into values but
//! read in place, from a [`record::Record`].
#![forbid(unsafe_code)]
#![cfg_attr(
    test,
    allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test that cannot go on has failed")
)]

pub mod ast;
pub mod check;
mod checked;
pub mod context;
pub mod cost;
pub mod decls;
mod deprecated;
pub mod env;
pub mod eval;
pub mod function;
pub mod gotext;
mod hash;
pub mod issues;
pub mod lexer;
pub mod library;
pub mod macros;
pub mod message;
pub mod ops;
pub mod parser;
pub mod path_cache;
pub mod plan;
pub mod prefilter;
pub mod reads;
pub mod record;
pub mod regex;
pub mod release;
pub mod time;
pub mod types;
pub mod unescape;
pub mod validate;
pub mod value;

#[allow(deprecated, reason = "former modules keep working")]
pub use deprecated::{memo, screen};
