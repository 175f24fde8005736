//! What the core tells a caller besides decisions: incidents, and the time of each policy.

mod common;

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use celgate_policy::Outcome;
use celgate_testkit::request::Request;
use common::{Run, Snapshot, pod, pod_key, validation};
use serde_json::json;

#[test]
fn own_limits_and_costly_evaluations_are_incidents_for_callers_that_ask() {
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
    assert_eq!(with, [&["incident 0/-: costly", "incident 1/-: limit"].map(String::from), &without[..]].concat());
}

#[test]
fn a_profile_has_a_lap_for_each_test_and_evaluation() {
    static TICKS: AtomicU64 = AtomicU64::new(0);
    let plan = Snapshot::default()
        .policy("allows", validation("object.spec.replicas < 5"), vec![json!({})])
        .policy("unbound", validation("false"), vec![])
        .policy("denies", validation("object.spec.replicas < 2"), vec![json!({}), json!({})])
        .plan();
    let mut run = Run::new(plan, &pod());
    run.scratch.profile(|| TICKS.fetch_add(7, Relaxed));
    assert_eq!(run.finish().len(), 2);
    let mut take = |most| run.scratch.take_laps(most).map(|lap| (lap.hook, lap.nanoseconds)).collect::<Vec<_>>();
    assert_eq!(take(3), [(None, 7), (Some(0), 7), (Some(2), 7)], "the prefilter tests both policies");
    assert_eq!(take(3), [(None, 7), (Some(2), 7)], "the evaluator reports the second");
    run.finish();
    assert_eq!(run.scratch.take_laps(1).count(), 0, "the next request is not profiled");
}

/// The prefilter repeats the comparison at each read of the list.
#[test]
fn the_prefilter_counts_the_digits_of_quantities() {
    let spec = json!({
        "variables": [{"name": "v", "expression": "object.l.map(a, object.l.map(b, quantity(a).compareTo(quantity(b))))"}],
        "validations": [{"expression": "object.n.all(i, variables.v.all(l, l.all(x, x != i)))"}],
    });
    let mut key = pod_key();
    key["incidents"] = json!(true);
    let report = |digits: usize| {
        let request = Request::create(json!({"l": ["1".repeat(digits)], "n": vec![1; 200]}));
        let mut run = Run::new(Snapshot::of(spec.clone()).plan_for(&key), &request);
        assert_eq!(run.step(&[]), Outcome::Done);
        run.lines()
    };
    assert_eq!([10, 10_000].map(report), [vec![], vec!["incident 0/-: costly"]]);
}
