//! Variables that are computed from the param alone are remembered. Their cost is charged all the same, so these tests tell by the
//! memory that evaluating one takes.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on has failed")]

mod common;

use celgate_policy::Outcome;
use celgate_testkit::request::Request;
use common::{Run, Snapshot};
use serde_json::{Value, json};

/// The start of an expression that needs more memory than a scratch keeps.
const COSTLY: &str = "size(lists.range(100000)) > 0 ? ";

fn run(variable: &str, param: Value) -> Run {
    let spec = json!({
        "paramKind": {"apiVersion": "v1", "kind": "Rules"},
        "variables": [{"name": "names", "expression": "params.names"}, {"name": "v", "expression": format!("{COSTLY}{variable} : ''")}],
        "validations": [{"expression": "false", "messageExpression": "string(variables.v)"}],
    });
    let binding = json!({"paramRef": {"name": "rules"}});
    let plan = Snapshot::default().policy("p", spec, vec![binding]).hook(|hook| hook.namespaced_params = false).plan();
    Run::new(plan, &common::pod()).params(&[("", "rules", param)])
}

/// Returns whether the variable was evaluated, and its value.
fn send(run: &mut Run) -> (bool, String) {
    let bytes = allocation_counter::measure(|| assert_eq!(run.step(&[]), Outcome::Done)).bytes_max;
    (bytes > 1 << 20, run.decided().concat().rsplit(": ").next().unwrap().to_owned())
}

#[test]
fn a_variable_is_evaluated_once_for_each_param() {
    let mut run = run("variables.names.join('+')", json!({"names": ["a", "b"]}));
    assert_eq!([send(&mut run), send(&mut run)], [(true, "a+b".into()), (false, "a+b".into())]);
    let mut run = run.params(&[("", "rules", json!({"names": ["c"]}))]);
    assert_eq!([send(&mut run), send(&mut run)], [(true, "c".into()), (false, "c".into())]);
}

#[test]
fn other_variables_are_evaluated_each_time() {
    for variable in [
        "variables.names[0] + object.metadata.name",
        "variables.names[0] + request.name",
        "string(timestamp(0).getHours('Asia/Tokyo'))",
        "variables.names[1]",
        "variables.names[0].replace('', params.large).substring(0)",
        "({variables.names[0]: 'a'}['a'])",
    ] {
        let mut run = run(variable, json!({"names": ["a"], "large": "a".repeat(2_100)}));
        let first = send(&mut run);
        assert!(first.0, "{variable}");
        assert_eq!(send(&mut run), first, "{variable}");
    }
}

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
fn a_remembered_variable_counts_for_the_limit_of_steps() {
    let half = half_of_the_steps();
    let reports = reports(std::slice::from_ref(&half), &format!("variables.v0 && {half}"), &[json!({}), json!({})]);
    assert!(reports[0].concat().contains("cost limit exceeded"), "{reports:?}");
    assert_eq!(reports[0], reports[1]);
}

#[test]
fn a_remembered_variable_counts_for_the_limit_of_depth() {
    let nested = |inner: String| format!("{}{inner}{}", "-(".repeat(60), " + 0)".repeat(60));
    let chain: Vec<_> =
        (0..30).map(|i| nested(if i == 0 { "1".into() } else { format!("variables.v{}", i - 1) })).collect();
    let objects = [false, true, false].map(|it| json!({"a": it}));
    let reports = reports(&chain, "(object.a ? variables.v15 : variables.v29) == 1", &objects);
    assert!(reports[0].concat().contains("too deeply") && reports[1].is_empty(), "{reports:?}");
    assert_eq!(reports[0], reports[2]);
}

#[test]
fn a_program_that_begins_again_keeps_the_steps_of_its_variables() {
    let half = half_of_the_steps();
    let failing = "variables.v0 && [1].all(i, i != dyn([i, 1 / (i - 1), i]) || true)".to_owned();
    let reports = reports(&[half.clone(), failing], &format!("variables.v1 && {half}"), &[json!({}), json!({})]);
    assert!(reports[0].concat().contains("cost limit exceeded"), "{reports:?}");
    assert_eq!(reports[0], reports[1]);
}
