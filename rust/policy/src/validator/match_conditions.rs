//! matchConditions: upstream's `webhook/matchconditions`.

use bumpalo::collections::Vec;
use celgate_cel::value::Value;

use super::budget::{BudgetedEvaluation, Evaluated, OUT_OF_BUDGET, Stop};
use crate::compile::Expression;
use crate::request::Unanswered;

/// The outcome of the conditions.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Outcome<'a> {
    /// All are true.
    Match,
    /// The one with this index is the first that is false. `errors` counts those that failed before it.
    Excluded { index: u32, errors: u32 },
    /// None is false, but some failed or the budget is used up. `errors` is 0 if the budget is used up.
    Failed { errors: u32, message: &'a str },
}

/// Evaluates all conditions. A false condition outweighs errors, but not an exceeded budget.
pub(crate) fn evaluate<'a>(
    evaluation: &mut BudgetedEvaluation<'_, 'a>,
    conditions: &'a [Expression],
) -> Result<Outcome<'a>, Unanswered> {
    let arena = evaluation.arena();
    let mut errors: Vec<'a, &'a str> = Vec::new_in(arena);
    let mut excluded = None;
    for (index, condition) in (0..).zip(conditions) {
        match evaluation.evaluate(condition) {
            Err(Stop::Unanswered) => return Err(Unanswered),
            Err(Stop::Budget) => return Ok(Outcome::Failed { errors: 0, message: OUT_OF_BUDGET }),
            // The remaining conditions are still evaluated, because they can use up the budget.
            _ if excluded.is_some() => {}
            Ok(Evaluated::Error(error)) => errors.push(error),
            Ok(Evaluated::Value(Value::Bool(false))) => {
                excluded = Some(Outcome::Excluded { index, errors: errors.len() as u32 });
            }
            Ok(Evaluated::Value(_)) => {}
        }
    }
    if let Some(excluded) = excluded {
        return Ok(excluded);
    }
    if errors.is_empty() {
        return Ok(Outcome::Match);
    }
    Ok(Outcome::Failed { errors: errors.len() as u32, message: aggregate(arena, &errors) })
}

/// apimachinery's `utilerrors.Aggregate` as text: without duplicates, and in brackets if there are several.
fn aggregate<'a>(arena: &'a bumpalo::Bump, errors: &[&'a str]) -> &'a str {
    let mut distinct: Vec<'a, &'a str> = Vec::new_in(arena);
    for error in errors {
        if !distinct.contains(error) {
            distinct.push(error);
        }
    }
    match distinct.as_slice() {
        [one] => one,
        several => {
            let mut text = bumpalo::collections::String::from_str_in("[", arena);
            for (i, error) in several.iter().enumerate() {
                text.push_str(if i == 0 { "" } else { ", " });
                text.push_str(error);
            }
            text.push(']');
            text.into_bump_str()
        }
    }
}
