//! What the core tells a caller besides decisions: incidents, and the policy of each step.

mod common;

use celgate_policy::Outcome;
use common::{Run, Snapshot, pod, pod_key, validation};
use serde_json::json;

#[test]
fn only_own_limits_are_incidents_and_only_for_callers_that_ask() {
    let snapshot =
        || {
            let reads_itself = json!({"variables": [{"name": "v", "expression": "dyn(variables).v"}],
            "validations": [{"expression": "variables.v == 1"}]});
            Snapshot::default()
                .policy("costly", validation("lists.range(999999).all(i, i >= 0)"), vec![json!({})])
                .policy("recursive", reads_itself, vec![json!({})])
        };
    let mut key = pod_key();
    key["incidents"] = json!(true);
    let without = Run::new(snapshot().plan(), &pod()).finish();
    let with = Run::new(snapshot().plan_for(&key), &pod()).finish();
    assert!(without[0].contains("cost limit exceeded") && without.len() == 2, "{without:?}");
    assert_eq!(with, [&["incident 1/-: limit".to_owned()], &without[..]].concat());
}

#[test]
fn each_step_names_its_policy() {
    let plan = Snapshot::default()
        .policy("allows", validation("object.spec.replicas < 5"), vec![json!({})])
        .policy("unbound", validation("false"), vec![])
        .policy("denies", validation("object.spec.replicas < 2"), vec![json!({}), json!({})])
        .plan();
    let mut run = Run::new(plan, &pod());
    run.scratch.begin_steps();
    let mut hooks = Vec::new();
    while run.step(&[]) == Outcome::Yield {
        hooks.push(run.scratch.stepped_hook());
    }
    // The prefilter tests both policies, and the evaluator reports the second.
    assert_eq!(hooks, [Some(0), Some(2), Some(2)]);
    assert_eq!((run.decided().len(), run.scratch.stepped_hook()), (2, None));
    assert_eq!(run.step(&[]), Outcome::Done, "the next request goes at once");
}
