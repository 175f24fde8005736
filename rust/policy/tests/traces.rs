//! Traces have the evaluations that other reports leave out.

mod common;

use common::{Run, Snapshot, pod, pod_key};
use serde_json::json;

fn trace(snapshot: Snapshot) -> Vec<String> {
    let mut key = pod_key();
    key["trace"] = json!(true);
    let params = ["a", "b"].map(|name| ("default", name, json!({"metadata": {"namespace": "default", "name": name}})));
    Run::new(snapshot.plan_for(&key), &pod()).params(&params).finish()
}

#[test]
fn each_binding_that_matches_has_an_evaluation() {
    let unmatched = json!({"matchResources": {"objectSelector": {"matchLabels": {"app": "db"}}}});
    let spec = json!({"validations": [{"expression": "object.spec.replicas < 5"}]});
    assert_eq!(
        trace(Snapshot::default().policy("p", spec, vec![json!({}), unmatched, json!({})])),
        ["evaluation 0/0 param /", "evaluation 0/2 param /"]
    );
}

#[test]
fn an_exclusion_names_the_first_false_condition() {
    let conditions =
        ["true", "object.spec.replicas > 5", "false"].map(|text| json!({"name": text, "expression": text}));
    assert_eq!(
        trace(Snapshot::of(json!({"matchConditions": conditions, "validations": [{"expression": "false"}]}))),
        ["evaluation 0/0 param /, condition 1 is false", "conditions 0/0 excluded, 0 errors, observed 1"]
    );
}

#[test]
fn bindings_that_are_not_evaluated_say_why() {
    let spec = json!({"failurePolicy": "Ignore", "paramKind": {"apiVersion": "v1", "kind": "ConfigMap"}, "validations": [{"expression": "true"}]});
    let none =
        |action| json!({"paramRef": {"selector": {"matchLabels": {"a": "b"}}, "parameterNotFoundAction": action}});
    let all = json!({"paramRef": {"selector": {}, "parameterNotFoundAction": "Deny"}});
    assert_eq!(
        trace(Snapshot::default().policy("p", spec, vec![none("Allow"), none("Deny"), all])),
        [
            "skipped 0/0: ",
            "skipped 0/1: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction",
            "evaluation 0/2 param default/a",
            "evaluation 0/2 param default/b",
        ]
    );
}
