//! Evaluates any text as an expression, over typed and untyped values. A NUL can end the expression; a record with
//! other values follows it.

use bumpalo::Bump;
use celgate_cel::check::check;
use celgate_cel::context::{EvalContext, Halt};
use celgate_cel::parser::{ParseOptions, parse};
use celgate_cel::plan::{PlanOptions, Program, plan};
use celgate_cel::prefilter::{Prefilter, SlotCache};
use celgate_cel::record::{OwnedRecord, Record};
use celgate_cel::value::Value;

use crate::environment::{Answering, Environment, VALUES};
use crate::show::show;
use crate::text;

/// Kubernetes' cost limit for one expression.
const COST_LIMIT: u64 = 1_000_000;
/// Far below the limit of a server, so that inputs reach it within the time and the memory of a fuzzer.
const MEMORY_LIMIT: usize = 128 << 20;

/// Evaluating an expression twice gives the same result and cost, also if the cost is counted by simulating cel-go's
/// stack. A result that the prefilter proves is the real one.
pub fn run(data: &[u8]) {
    let end = data.iter().position(|byte| *byte == 0).unwrap_or(data.len());
    let (expression, rest) = data.split_at(end);
    let other = OwnedRecord::parse(rest.get(1..).unwrap_or_default()).ok();
    evaluate(&text(expression), other.as_ref());
}

/// Evaluates a text if it is an expression. The values in [`VALUES`] are used first and last, and `other` in between.
/// What the program caches from other values must not change the result.
pub(crate) fn evaluate(text: &str, other: Option<&OwnedRecord>) {
    let environment = Environment::untyped();
    let Ok(checked) = parse(text, &ParseOptions::kubernetes()).and_then(|ast| check(ast, &environment.env)) else {
        return;
    };
    let options = PlanOptions { variables: &environment.names, functions: &environment.functions };
    let Ok(program) = plan(&checked, &options) else { return };
    let mut arena = Bump::new();
    let values = VALUES.as_record();
    let first = result(&arena, &program, &values);
    if let Some(other) = other {
        arena.reset();
        result(&arena, &program, &other.as_record());
    }
    arena.reset();
    assert_eq!(first, result(&arena, &program, &values), "the second evaluation differs");
    if !program.is_tracked() {
        arena.reset();
        assert_eq!(first, result(&arena, &program.with_tracking(), &values), "tracking the cost changes the result");
    }
}

fn result<'a>(arena: &'a Bump, program: &'a Program, record: &'a Record<'a>) -> String {
    let ctx = EvalContext::new(arena, &Answering, COST_LIMIT).with_memory_limit(MEMORY_LIMIT);
    let variables: Vec<Option<Value<'a>>> = (0..record.roots()).map(|root| record.root(root)).collect();
    let value = program.eval(&ctx, &variables);
    if let Some((prefilter, predicate)) = Prefilter::for_expression(program, COST_LIMIT)
        && let Some(known) = prefilter.session(record, &mut SlotCache::default()).eval(&predicate)
    {
        assert!(matches!(value, Value::Bool(value) if value == known), "the prefilter says {known}");
    }
    let (cost, halt) = (ctx.cost(), ctx.halt());
    assert_eq!(matches!(value, Value::Halt), halt.is_some(), "the result and the context disagree about a halt");
    assert!(
        cost <= COST_LIMIT || halt == Some(Halt::CostLimit),
        "the cost {cost} exceeds the limit, but the evaluation did not stop"
    );
    format!("{} cost {cost} {halt:?}", show(&ctx, value))
}
