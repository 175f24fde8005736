//! A caller that answers questions about time zones decides which zones exist.
#![allow(clippy::unwrap_used, clippy::panic, reason = "a test that cannot go on has failed")]

mod common;

use celgate_policy::{Outcome, Plan};
use celgate_testkit::wire;
use common::{Run, Snapshot, pod, pod_key, validation};
use serde_json::json;

/// A plan for a caller that answers questions about time zones.
fn plan_with_time_zones(snapshot: Snapshot) -> Plan {
    let mut key = pod_key();
    key["answers"] = json!(["timeZone"]);
    snapshot.plan_for(&key)
}

/// The answer that a zone has this offset from `start` until `end`.
fn period(id: u32, start: i64, end: i64, east: i32) -> (u32, u32, Vec<u8>) {
    let mut content = [start.to_le_bytes(), end.to_le_bytes()].concat();
    content.extend(east.to_le_bytes());
    content.extend(3u32.to_le_bytes());
    content.extend(b"XST");
    (id, 0, content)
}

fn hours(time: &str, zone: &str, hours: i64) -> String {
    format!("timestamp('{time}').getHours('{zone}') == {hours}")
}

const NEW_YEAR: i64 = 1_704_067_200;

#[test]
fn time_zones_are_asked_for_together_and_kept() {
    let expression =
        format!("{} && {}", hours("2024-01-01T00:00:00Z", "Local", 1), hours("2024-01-01T00:00:00Z", "Moon/Base", 2));
    let mut run = Run::new(plan_with_time_zones(Snapshot::of(validation(&expression))), &pod());
    assert_eq!(run.step(&[]), Outcome::NeedsInput);
    assert_eq!(
        run.output(),
        r#"[{"id":0,"kind":"timeZone","name":"Local","seconds":1704067200},{"id":1,"kind":"timeZone","name":"Moon/Base","seconds":1704067200}]"#
    );
    let answers = [period(0, i64::MIN, NEW_YEAR + 1, 3600), period(1, NEW_YEAR, i64::MAX, 7200)];
    assert_eq!(run.step(&answers), Outcome::Done);
    assert_eq!(run.lines(), Vec::<String>::new());
    // The next request has no questions.
    assert_eq!(run.step(&[]), Outcome::Done);
}

#[test]
fn an_unknown_zone_is_asked_for_again_by_the_next_request() {
    let mut run =
        Run::new(plan_with_time_zones(Snapshot::of(validation(&hours("2024-01-01T00:00:00Z", "Mars", 1)))), &pod());
    assert_eq!(run.step(&[]), Outcome::NeedsInput);
    assert_eq!(run.step(&[(0, 2, b"unknown time zone Mars".to_vec())]), Outcome::Done);
    assert!(run.lines().concat().ends_with("resulted in error: unknown time zone Mars"), "{:?}", run.lines());
    assert_eq!(run.step(&[]), Outcome::NeedsInput);
}

#[test]
fn no_other_question_is_asked_before_the_zone_is_known() {
    let check = "authorizer.path('/x').check('get').allowed()";
    let expression = format!("{} || {check}", hours("2024-01-01T00:00:00Z", "Local", 1));
    let mut run = Run::new(plan_with_time_zones(Snapshot::of(validation(&expression))), &pod());
    assert_eq!(run.step(&[]), Outcome::NeedsInput);
    assert!(!run.output().contains("authorize"), "{}", run.output());
    assert_eq!(run.step(&[period(0, NEW_YEAR, i64::MAX, 3600)]), Outcome::Done);
}

#[test]
fn an_answer_about_another_time_is_refused() {
    let mut run =
        Run::new(plan_with_time_zones(Snapshot::of(validation(&hours("2024-01-01T00:00:00Z", "Local", 1)))), &pod());
    assert_eq!(run.step(&[]), Outcome::NeedsInput);
    let answers = wire::answers(&[period(0, NEW_YEAR - 1, NEW_YEAR, 3600)]);
    let refused = run.plan.evaluate(&mut run.scratch, &run.request, &[], &answers).unwrap_err();
    assert_eq!(refused.to_string(), "answer 0 (timeZone): no period has 1704067200");
}

/// Older callers do not answer questions about time zones, so they must not get any.
#[test]
fn other_callers_get_the_zones_of_the_library() {
    for (zone, hour) in [("Local", 12), ("Europe/Berlin", 14)] {
        let decided = Snapshot::of(validation(&hours("2024-07-15T12:00:00Z", zone, hour))).decide(&pod());
        assert_eq!(decided, Vec::<String>::new(), "{zone}");
    }
}

/// Each of these variables is rerun if a part of its literal fails. A variable that misses a zone is no such failure.
#[test]
fn a_chain_of_variables_ends_at_a_missing_zone() {
    for link in ["$ && object.spec.containers.all(c, c != dyn([c, c]))", "[true].all(c, c != dyn([c, $]))"] {
        let variable = |i: usize| match i {
            0 => hours("2024-01-01T00:00:00Z", "Local", 1),
            _ => link.replace('$', &format!("variables.v{}", i - 1)),
        };
        let variables: Vec<_> = (0..50).map(|i| json!({"name": format!("v{i}"), "expression": variable(i)})).collect();
        let spec = json!({"variables": variables, "validations": [{"expression": "variables.v49"}]});
        let mut run = Run::new(plan_with_time_zones(Snapshot::of(spec)), &pod());
        assert_eq!(run.step(&[]), Outcome::NeedsInput);
        assert_eq!(run.step(&[period(0, NEW_YEAR, i64::MAX, 3600)]), Outcome::Done);
        assert_eq!(run.lines(), Vec::<String>::new());
    }
}

#[test]
fn zones_that_make_a_literal_fail_are_asked_for_together() {
    let expression = "['A', 'B', 'C'].all(z, z != dyn([z, string(timestamp(0).getHours(z)), z]))";
    let mut run = Run::new(plan_with_time_zones(Snapshot::of(validation(expression))), &pod());
    assert_eq!(run.step(&[]), Outcome::NeedsInput);
    assert_eq!(run.output().matches("timeZone").count(), 3, "{}", run.output());
}
