//! Outcomes of match conditions are remembered by the param and by the values that the conditions read with it.
//!
//! Evaluating the conditions of [`run`] costs so much that the call yields. So a request that does not yield has evaluated none.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on has failed")]

mod common;

use allocation_counter::AllocationInfo;
use celgate_policy::Outcome;
use celgate_testkit::record::Root;
use celgate_testkit::request::Request;
use celgate_testkit::wire;
use common::{Run, Snapshot};
use serde_json::{Value, json};

const EXCLUDED: &str = "conditions 0/0 excluded, 0 errors, observed 1";

fn run(param: Value) -> Run {
    let costly = "lists.range(700000).size() > 0";
    let selecting =
        "!(object.metadata.team in params.teams) && (!has(params.name) || object.metadata.name == params.name)";
    let conditions = [costly, costly, costly, selecting].map(|it| json!({"name": "c", "expression": it}));
    let spec = json!({
        "paramKind": {"apiVersion": "v1", "kind": "Rules"}, "matchConditions": conditions,
        "validations": [{"expression": "object.metadata.name != 'denied'", "message": "no"}],
    });
    let binding = json!({"paramRef": {"name": "rules"}});
    let plan = Snapshot::default().policy("p", spec, vec![binding]).hook(|hook| hook.namespaced_params = false).plan();
    Run::new(plan, &common::pod()).params(&[("", "rules", param)])
}

/// Returns whether the conditions were evaluated, and the report.
fn send(run: &mut Run, team: impl Into<Value>, name: &str) -> (bool, String) {
    run.request = Request::create(json!({"metadata": {"team": team.into(), "name": name}})).encode();
    let is_evaluated = run.step(&[]) == Outcome::Yield;
    (is_evaluated, if is_evaluated { run.finish() } else { run.decided() }.join("; "))
}

#[test]
fn values_that_the_param_rules_out_do_not_count() {
    let mut run = run(json!({"teams": ["infra"]}));
    assert_eq!(send(&mut run, "infra", "a"), (true, EXCLUDED.into()));
    assert_eq!(send(&mut run, "infra", "b"), (false, EXCLUDED.into()));
    assert_eq!(send(&mut run, "web", "a"), (true, String::new()));
    assert_eq!(send(&mut run, "web", "b"), (false, String::new()));
    assert_eq!(send(&mut run, "web", "denied"), (false, "decision 0/0 expression 0 deny denied Invalid: no".into()));
}

#[test]
fn a_changed_param_has_its_own_outcomes_and_reads() {
    let mut run = run(json!({"teams": []}));
    assert_eq!(send(&mut run, "web", "a"), (true, String::new()));
    let mut run = run.params(&[("", "rules", json!({"teams": [], "name": "b"}))]);
    assert_eq!(send(&mut run, "web", "a"), (true, EXCLUDED.into()));
    assert_eq!(send(&mut run, "web", "b"), (true, String::new()));
    assert_eq!(send(&mut run, "web", "a"), (false, EXCLUDED.into()));
}

#[test]
fn an_exclusion_lasts_as_long_as_its_param() {
    let mut run = run(json!({"teams": ["web"]}));
    assert_eq!(send(&mut run, "web", "a"), (true, EXCLUDED.into()));
    let mut change = |name, param| {
        let set = run.params[0].as_ref().unwrap().apply(&wire::batch(&[("", name, Some(param))])).unwrap();
        run.params = vec![Some(set)];
        [(); 3].map(|()| send(&mut run, "web", "a"))
    };
    assert_eq!(change("other", json!({})), [false; 3].map(|evaluated| (evaluated, EXCLUDED.into())));
    assert_eq!(change("rules", json!({"teams": []})), [true, false, false].map(|evaluated| (evaluated, String::new())));
}

#[test]
fn errors_and_large_values_are_not_remembered() {
    let mut failing = run(json!({}));
    let first = send(&mut failing, "web", "a");
    assert!(first.0 && first.1.contains("no such key: teams"), "{first:?}");
    assert_eq!(send(&mut failing, "web", "a"), first);

    let mut run = run(json!({"teams": []}));
    for _ in 0..2 {
        assert_eq!(send(&mut run, "w".repeat(600), "a"), (true, String::new()));
    }
}

/// A policy with one condition that the prefilter leaves to the evaluator.
fn with_condition(condition: &str) -> Value {
    let conditions = json!([{"name": "c", "expression": format!("{{1: {condition}}}[1]")}]);
    json!({"matchConditions": conditions, "validations": [{"expression": "true"}]})
}

#[test]
fn each_of_many_bindings_has_its_own_outcome() {
    let mut snapshot = Snapshot::default();
    for i in 0..40 {
        snapshot =
            snapshot.policy(&format!("p{i}"), with_condition(&format!("object.metadata.team != {i}")), vec![json!({})]);
    }
    let mut run = Run::new(snapshot.plan(), &common::pod());
    for team in (0..40).chain(0..40) {
        assert_eq!(send(&mut run, team, "a").1, format!("conditions {team}/{team} excluded, 0 errors, observed 1"));
    }
}

#[test]
fn each_version_has_its_own_key() {
    let mut key = common::pod_key();
    let resource = json!({"group": "x", "version": "v2", "resource": "pods"});
    key["equivalents"] = json!([{"resource": resource, "kind": {"group": "x", "version": "v2", "kind": "Pod"}}]);
    let own = with_condition("object.on == true");
    let mut other = own.clone();
    other["matchConstraints"] =
        json!({"resourceRules": [{"apiGroups": ["x"], "apiVersions": ["*"], "operations": ["*"], "resources": ["*"]}]});
    let plan = Snapshot::of(own).policy("q", other, vec![json!({})]).plan_for(&key);
    let mut run = Run::new(plan, &common::pod());
    for on in [true, false, true, false] {
        let mut request = common::pod();
        request.versions = [true, on].map(|on| (Root::Plain(json!({"on": on})), Root::Plain(Value::Null))).into();
        run.request = request.encode();
        assert_eq!(run.finish().len(), usize::from(!on));
    }
}

/// The analysis evaluates what reads only the param, also in branches that no request reaches.
#[test]
fn the_analysis_takes_little_memory() {
    let joined = vec!["params.s"; 200].join(" + ");
    let costless = format!("{}true || [{}1] == []", "false || ".repeat(5_000), "1,".repeat(25_000));
    for condition in [format!("object.metadata.name != 'never' || ({joined} == '' || true)"), costless] {
        let conditions = [&condition, "{1: object.metadata.name != ''}[1]"];
        let spec = json!({
            "paramKind": {"apiVersion": "v1", "kind": "Rules"},
            "matchConditions": conditions.map(|it| json!({"name": "c", "expression": it})),
            "validations": [{"expression": "false", "message": "no"}],
        });
        let binding = json!({"paramRef": {"name": "rules"}});
        let plan =
            Snapshot::default().policy("p", spec, vec![binding]).hook(|hook| hook.namespaced_params = false).plan();
        let mut run = Run::new(plan, &common::pod()).params(&[("", "rules", json!({"s": "s".repeat(100_000)}))]);
        let peak = allocation_counter::measure(|| assert!(send(&mut run, "web", "a").1.ends_with(": no"))).bytes_max;
        assert!(peak < 64 << 20, "{peak} bytes for {}", &condition[..40]);
    }
}

/// Sends a request to a policy with one condition and the param `{"s": "aaa…"}`. The scratch alone takes
/// about 550 KB, and keeps half.
fn memory_of_first_request(condition: &str) -> AllocationInfo {
    let mut spec = with_condition(condition);
    spec["paramKind"] = json!({"apiVersion": "v1", "kind": "Rules"});
    let binding = json!({"paramRef": {"name": "rules"}});
    let plan = Snapshot::default().policy("p", spec, vec![binding]).hook(|hook| hook.namespaced_params = false).plan();
    let mut run = Run::new(plan, &common::pod()).params(&[("", "rules", json!({"s": "a".repeat(1_000)}))]);
    allocation_counter::measure(|| assert_eq!(send(&mut run, "web", "a").1, EXCLUDED))
}

/// Compiling the pattern would take megabytes, and matching a large param seconds.
#[test]
fn the_analysis_matches_no_pattern() {
    let pattern = r"\pL".repeat(2_000);
    let condition = format!("object.metadata.name == 'never' && (''.matches(params.s + r'{pattern}') ? true : false)");
    let peak = memory_of_first_request(&condition).bytes_max;
    assert!(peak < 1 << 20, "{peak} bytes");
}

#[test]
fn a_plan_does_not_keep_many_names_of_fields() {
    for (places, name) in [(2_000, "z".repeat(20_000)), (2_000, "z".repeat(100))] {
        let list = (0..places).map(|i| format!("object.a{i}")).collect::<Vec<_>>().join(",");
        let AllocationInfo { bytes_max: peak, bytes_current: kept, .. } =
            memory_of_first_request(&format!("object.metadata.name == 'never' && has([{list}][0].{name})"));
        assert!(peak < 8 << 20 && kept < 400_000, "{peak} bytes, {kept} kept, with a name of {}", name.len());
    }
}

/// Each `x` stands for 2,000 places. The bytes of all copies show the work without a clock.
#[test]
fn the_analysis_counts_the_places_that_it_copies() {
    let list = (0..2_000).map(|i| format!("object.a{i}")).collect::<Vec<_>>().join(",");
    let condition = format!("object.metadata.name == 'never' && [{list}].all(x, size([{}x]) > 0)", "x,".repeat(5_000));
    let total = memory_of_first_request(&condition).bytes_total;
    assert!(total < 32 << 20, "{total} bytes");
}

#[test]
fn the_prefilter_does_not_keep_large_patterns() {
    let spec = json!({"validations": [{"expression": "object.patterns.all(p, !object.name.matches(p))"}]});
    let patterns: Vec<_> = (0..32).map(|i| format!("{}{i}", r"\pL".repeat(1_000))).collect();
    let mut run = Run::new(Snapshot::of(spec).plan(), &Request::create(json!({"name": "a", "patterns": patterns})));
    let peak = allocation_counter::measure(|| assert_eq!(run.finish(), [""; 0])).bytes_max;
    assert!(peak < 32 << 20, "{peak} bytes");
}
