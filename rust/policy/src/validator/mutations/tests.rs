use std::sync::Arc;

use celgate_testkit::{report, request::Request};
use serde_json::{Value, json};

use crate::{Binding, Engine, Hook, Outcome, Plan, Policy, Scratch};

/// The plan for pods that are created, with so many copies of a policy.
fn plan(spec: Value, copies: usize) -> Plan {
    plan_with(spec, copies, json!({}))
}

/// As [`plan`], with further fields in its key.
fn plan_with(spec: Value, copies: usize, mut key: Value) -> Plan {
    let mut policy = json!({"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingAdmissionPolicy", "metadata": {"name": "p"}, "spec": spec});
    policy["spec"]["matchConstraints"] = json!({"resourceRules": [
        {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}]});
    let hook = |_| Hook {
        policy: Arc::new(Policy::from_json(policy.to_string().as_bytes()).unwrap()),
        bindings: 0..1,
        params: None,
        error: None,
        namespaced_params: false,
    };
    let binding = Arc::new(Binding::from_json(br#"{"metadata": {"name": "b"}, "spec": {"policyName": "p"}}"#).unwrap());
    key["operation"] = json!("CREATE");
    key["namespaced"] = json!(true);
    key["resource"] = json!({"version": "v1", "resource": "pods"});
    key["kind"] = json!({"version": "v1", "kind": "Pod"});
    Plan::new(Arc::new(Engine::new((0..copies).map(hook).collect(), vec![binding])), key.to_string().as_bytes())
        .unwrap()
}

/// The report about a policy with these mutations, for a pod that is created.
fn report(spec: Value) -> Vec<String> {
    let plan = plan(spec, 1);
    let object = json!({"metadata": {"name": "web", "labels": {"a": "b"}}, "spec": {"containers": [{"name": "c1"}, {"name": "c2"}]}});
    let evaluate = || {
        let mut scratch = Scratch::new();
        let request = Request::create(object.clone()).encode();
        assert_eq!(plan.evaluate(&mut scratch, &request, &[], &[]).unwrap(), Outcome::Done);
        report::lines(scratch.output())
    };
    let first = evaluate();
    assert_eq!(evaluate(), first, "the second request gets the same");
    first
}

fn patch(kind: &str, field: &str, expression: &str) -> String {
    let [line] = &*report(json!({"mutations": [{"patchType": kind, field: {"expression": expression}}]})) else {
        panic!("one mutation has one line")
    };
    line.strip_prefix("mutation 0/0 number 0 param /: ").unwrap().to_owned()
}

#[test]
fn apply_configurations() {
    let of = |expression: &str| patch("ApplyConfiguration", "applyConfiguration", expression);
    assert_eq!(
        of("Object{metadata: Object.metadata{labels: {'name': object.metadata.name}, ?annotations: optional.none()}}"),
        r#"{"metadata":{"labels":{"name":"web"}}}"#
    );
    assert_eq!(
        of(
            "Object{spec: Object.spec{priority: 3, containers: object.spec.containers.map(c, Object.spec.containers{name: c.name, tty: true})}}"
        ),
        r#"{"spec":{"priority":3,"containers":[{"name":"c1","tty":true},{"name":"c2","tty":true}]}}"#
    );
    assert_eq!(of("true ? Object{} : Object{spec: Object.spec{}}"), "{}");
    for (expression, want) in [
        ("Object{spec: object.spec}", r#"{"spec":{"containers":[{"name":"c1"},{"name":"c2"}]}}"#),
        ("Object{a: object.spec.containers.filter(c, c.name == 'c2')}", r#"{"a":[{"name":"c2"}]}"#),
        ("Object{a: object.spec.containers + [Object.other{}]}", r#"{"a":[{"name":"c1"},{"name":"c2"},{}]}"#),
        ("Object{a: 1.0, b: [], c: object.?missing}", r#"{"a":1.0,"b":[],"c":null}"#),
        ("Object{a: null}", r#"fallback: {"a":{"$go":"null"}}"#),
        ("Object{a: {'$go': 'null'}}", "fallback: value"),
        ("Object{spec: Object.metadata{}}", "fallback: value"),
        ("Object{spec: Object.spec{a: [[1]]}}", "fallback: value"),
        ("Object{} == Object{} ? Object{} : Object{}", "fallback: struct"),
        ("Object{a: dyn(Object.a{b: 1}).b}", "fallback: struct"),
        ("Object{a: [Object.a{}].map(a, type(a))}", "fallback: struct"),
        ("object.metadata", "fallback: compilation"),
        ("Object{a: object.b}", "failed: expression 'Object{a: object.b}' resulted in error: no such key: b"),
    ] {
        assert_eq!(of(expression), want, "{expression}");
    }
}

#[test]
fn json_patches() {
    let of = |expression: &str| patch("JSONPatch", "jsonPatch", expression);
    assert_eq!(
        of("[JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a/b~c'), value: 'x'}]"),
        r#"[{"op":"add","path":"/metadata/labels/a~1b~0c","value":"x"}]"#
    );
    assert_eq!(
        of(
            "[JSONPatch{op: 'add', path: '/spec', value: Object.spec{a: 1, b: {'c': Object.spec.b{}}}}, JSONPatch{op: 'test', path: '/x', value: [{'a': [1]}]}, JSONPatch{op: 'add', path: '/y', value: null}]"
        ),
        r#"[{"op":"add","path":"/spec","value":{"a":1,"b":{"c":{}}}},{"op":"test","path":"/x","value":[{"a":[1]}]},{"op":"add","path":"/y","value":null}]"#
    );
    assert_eq!(of("has(object.spec.tty) ? [JSONPatch{op: 'remove', path: '/spec/tty'}] : []"), "[]");
    for (expression, want) in [
        ("[1, 2].map(i, i > 1 ? JSONPatch{value: i} : null).filter(p, p != null)", r#"[{"value":2}]"#),
        ("[1, 2].map(i, [JSONPatch{value: double(i)}]).flatten()", r#"[{"value":1},{"value":2}]"#),
        ("[JSONPatch{value: object.metadata.labels}]", r#"[{"value":{"a":"b"}}]"#),
        ("[JSONPatch{op: 'add', path: '/ä'}]", "fallback: value"),
        ("[JSONPatch{op: 'add', value: b'x'}]", "fallback: value"),
        ("[JSONPatch{other: 1}]", "fallback: compilation"),
        ("[JSONPatch{op: dyn(1)}].filter(p, p == null)", "fallback: struct"),
        ("[JSONPatch{op: 'add'}].filter(p, p.op == 'add')", "fallback: struct"),
    ] {
        assert_eq!(of(expression), want, "{expression}");
    }
}

#[test]
fn each_mutation_sees_variables() {
    let mutation = |value: &str| json!({"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": format!("Object{{metadata: Object.metadata{{name: {value}}}}}")}});
    let spec = |condition: &str| {
        json!({"variables": [{"name": "v", "expression": "object.metadata.name + '-v'"}],
            "matchConditions": [{"name": "c", "expression": condition}], "mutations": [mutation("variables.v"), mutation("'y'")]})
    };
    assert_eq!(
        report(spec("variables.v == 'web-v'")),
        [
            r#"mutation 0/0 number 0 param /: {"metadata":{"name":"web-v"}}"#,
            r#"mutation 0/0 number 1 param /: {"metadata":{"name":"y"}}"#
        ]
    );
    assert_eq!(report(spec("object.metadata.name == 'other'")), ["conditions 0/0 excluded, 0 errors, observed 1"]);
}

#[test]
fn a_rewound_request_continues_with_one_mutation_at_a_time() {
    let mutation =
        json!({"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": "Object{a: object.a}"}});
    let spec =
        json!({"matchConditions": [{"name": "c", "expression": "object.a > 0"}], "mutations": [mutation, mutation]});
    let (plan, scratch) = (plan(spec, 4), &mut Scratch::new());
    let evaluate = |scratch: &mut Scratch, a: i64| {
        let request = Request::create(json!({"a": a})).encode();
        assert_eq!(plan.evaluate(scratch, &request, &[], &[]).unwrap(), Outcome::Done);
        report::lines(scratch.output())
    };
    assert!(scratch.rewind(0).is_err(), "there is no report yet");
    assert_eq!(evaluate(scratch, 1).len(), 8);
    assert!(scratch.rewind(8).is_err());

    scratch.rewind(1).unwrap();
    assert_eq!(evaluate(scratch, 2), [r#"mutation 1/0 number 0 param /: {"a":2}"#]);
    assert_eq!(scratch.evaluations(), 1);
    // A policy that has begun goes on, although its condition is false now.
    scratch.rewind(0).unwrap();
    assert_eq!(evaluate(scratch, 0), [r#"mutation 1/0 number 1 param /: {"a":0}"#]);
    scratch.rewind(0).unwrap();
    assert_eq!(evaluate(scratch, 0), [2, 3].map(|hook| format!("conditions {hook}/0 excluded, 0 errors, observed 1")));
    assert!(scratch.rewind(0).is_err(), "the request is over");

    assert_eq!(evaluate(scratch, 1).len(), 8, "the next request is evaluated whole");
}

fn configuration(expression: &str) -> Value {
    json!({"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": expression}})
}

fn lines_for(plan: &Plan, scratch: &mut Scratch, object: Value) -> Vec<String> {
    assert_eq!(plan.evaluate(scratch, &Request::create(object).encode(), &[], &[]).unwrap(), Outcome::Done);
    report::lines(scratch.output())
}

#[test]
fn a_lazy_report_stops_before_what_its_patches_may_make_stale() {
    let spec = json!({"mutations": [configuration("Object{a: object.a}"), configuration("Object{}")]});
    let (plan, scratch) = (plan_with(spec, 2, json!({"lazy": true})), &mut Scratch::new());
    assert_eq!(
        lines_for(&plan, scratch, json!({"a": 1})),
        [r#"mutation 0/0 number 0 param /: {"a":1}"#, "stopped 0/0"]
    );
    scratch.rewind(0).unwrap();
    assert_eq!(
        lines_for(&plan, scratch, json!({"a": 2})),
        ["mutation 0/0 number 1 param /: {}", r#"mutation 1/0 number 0 param /: {"a":2}"#, "stopped 1/0"]
    );
    scratch.rewind(1).unwrap();
    assert_eq!(lines_for(&plan, scratch, json!({"a": 3})), ["mutation 1/0 number 1 param /: {}"]);
}

#[test]
fn a_lazy_report_does_not_stop_before_independent_policies() {
    let plan = plan_with(json!({"mutations": [configuration("Object{a: request.name}")]}), 3, json!({"lazy": true}));
    assert_eq!(lines_for(&plan, &mut Scratch::new(), json!({})).len(), 3);
    assert!(plan.info_json().contains(r#""independent":[0,1,2]"#));
}

#[test]
fn omitted_mutations_are_not_evaluated_and_read_nothing() {
    let spec = json!({"matchConditions": [{"name": "c", "expression": "object.a > 0"}],
        "mutations": [configuration("Object{b: object.hidden}")]});
    let plan = plan_with(spec.clone(), 2, json!({"mutating": [1]}));
    assert_eq!(
        lines_for(&plan, &mut Scratch::new(), json!({"a": 1, "hidden": 2})),
        [
            "mutation 0/0 number 0 param /: failed: internal error: the mutation was omitted",
            r#"mutation 1/0 number 0 param /: {"b":2}"#
        ]
    );
    assert!(plan.info_json().contains("hidden"));

    let plan = plan_with(spec, 1, json!({"mutating": []}));
    assert_eq!(
        lines_for(&plan, &mut Scratch::new(), json!({"a": 0})),
        ["conditions 0/0 excluded, 0 errors, observed 1"]
    );
    assert!(!plan.info_json().contains("hidden"));
}
