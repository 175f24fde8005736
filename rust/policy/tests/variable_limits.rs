//! Variables count for celgate's limits of steps and depth.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on has failed")]

mod common;

use celgate_testkit::request::Request;
use common::{Run, Snapshot};
use serde_json::{Value, json};

/// The reports of the same policy for some objects in turn.
fn reports(variables: &[String], validation: &str, objects: &[Value]) -> Vec<Vec<String>> {
    let named = variables.iter().enumerate().map(|(i, it)| json!({"name": format!("v{i}"), "expression": it}));
    let spec = json!({"variables": named.collect::<Vec<_>>(), "validations": [{"expression": validation}]});
    let mut run = Run::new(Snapshot::of(spec).plan(), &common::pod());
    let report = |object: &Value| {
        run.request = Request::create(object.clone()).encode();
        run.finish()
    };
    objects.iter().map(report).collect()
}

/// An expression that takes a little more than half of the steps: some 12,500 for each use of its pattern.
fn half_of_the_steps() -> String {
    format!("lists.range(3000).all(i, !string(i).matches('b' + dyn('{}')))", "a{1000}".repeat(100))
}

#[test]
fn a_variable_counts_for_the_limit_of_steps() {
    let half = half_of_the_steps();
    let reports = reports(std::slice::from_ref(&half), &format!("variables.v0 && {half}"), &[json!({}), json!({})]);
    assert!(reports[0].concat().contains("cost limit exceeded"), "{reports:?}");
    assert_eq!(reports[0], reports[1]);
}

#[test]
fn a_variable_counts_for_the_limit_of_depth() {
    let nested = |inner: String| format!("{}{inner}{}", "-(".repeat(60), " + 0)".repeat(60));
    let chain: Vec<_> =
        (0..30).map(|i| nested(if i == 0 { "1".into() } else { format!("variables.v{}", i - 1) })).collect();
    let objects = [false, true, false].map(|it| json!({"a": it}));
    let reports = reports(&chain, "(object.a ? variables.v15 : variables.v29) == 1", &objects);
    assert!(reports[0].concat().contains("too deeply") && reports[1].is_empty(), "{reports:?}");
    assert_eq!(reports[0], reports[2]);
}

#[test]
fn a_program_that_is_rerun_keeps_the_steps_of_its_variables() {
    let half = half_of_the_steps();
    let failing = "variables.v0 && [1].all(i, i != dyn([i, 1 / (i - 1), i]) || true)".to_owned();
    let reports = reports(&[half.clone(), failing], &format!("variables.v1 && {half}"), &[json!({}), json!({})]);
    assert!(reports[0].concat().contains("cost limit exceeded"), "{reports:?}");
    assert_eq!(reports[0], reports[1]);
}
