//! auditAnnotations, the last part of upstream's `validator.Validate`.

use celgate_cel::release::Release;
use celgate_cel::value::Value;

use super::budget::{BudgetedEvaluation, Evaluated, Stop};
use super::results::Unfinished;
use crate::compile::Annotation;
use crate::report::Action;

/// Evaluates the annotations. Adds those to publish and those that deny the request.
pub(crate) fn evaluate<'a>(
    evaluation: &mut BudgetedEvaluation<'_, 'a>,
    annotations: &'a [Annotation],
    on_error: Action,
    results: &mut Unfinished<'_>,
) -> Result<(), Stop> {
    for annotation in annotations {
        match evaluation.evaluate(&annotation.expression)? {
            Evaluated::Error(error) if on_error == Action::Deny => results.annotation(true, &annotation.key, error),
            Evaluated::Value(Value::String(value)) if !value.trim().is_empty() => {
                results.annotation(false, &annotation.key, value.trim());
            }
            Evaluated::Error(_) | Evaluated::Value(Value::String(_) | Value::Null) => {}
            // The checker can be wrong: it takes `dyn([1]) + ['a']` for a list of strings. Upstream then denies the
            // request whatever the failurePolicy is.
            Evaluated::Value(value) => {
                let error = format!(
                    "valueExpression '{}' resulted in unsupported return type: {}. Return type must be either string or null.",
                    annotation.expression.text,
                    printed_type(value, evaluation.release()),
                );
                results.annotation(true, &annotation.key, &error);
            }
        }
    }
    Ok(())
}

/// The type of a value as cel-go's `Type.String` prints it, with its parameters.
fn printed_type(value: Value<'_>, release: Release) -> &str {
    match value.type_name() {
        "list" => "list(dyn)",
        "map" => "map(dyn, dyn)",
        "optional_type" if release > Release::V26 => "optional_type(dyn)",
        name => name,
    }
}
