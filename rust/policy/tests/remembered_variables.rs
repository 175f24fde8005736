//! Variables that are computed from the param alone are remembered. Their cost is charged all the same, so these tests tell by the
//! memory that evaluating one takes.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on has failed")]

mod common;

use celgate_policy::Outcome;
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
