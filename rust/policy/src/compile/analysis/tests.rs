use celgate_k8s::environment::Version;
use celgate_k8s::types::OptionalVariables;
use serde_json::{Value, json};

use super::*;
use crate::compile::Compiler;
use crate::compile::environment::Environments;
use crate::compile::inputs::Input;
use crate::compile::projection::MAX_DEPTH;

fn analysis(variables: &[(&str, &str)], expressions: &[&str]) -> (Reads, Packed) {
    let environments = Environments::of(Version::STORED);
    let env = |authorizer| environments.policy(OptionalVariables { params: false, authorizer });
    let mut compiler = Compiler::new(environments, env);
    let declared = variables.iter().map(|(name, text)| (*name, Ok(compiler.variable(name, text).unwrap())));
    let variables = Variables::new(declared);
    let compiled: Vec<_> = expressions.iter().map(|text| compiler.compile(text, None, true).unwrap().0).collect();
    let programs = compiled.iter().map(|compiled| compiled.program());
    analyze(&Input::NAMES, &variables, programs).unwrap_or_else(|| (Reads::ALL, Packed::whole()))
}

/// The projection of `object`, as JSON.
fn projection_of_object(variables: &[(&str, &str)], expressions: &[&str]) -> Value {
    serde_json::to_value(analysis(variables, expressions).1.unpack().object).unwrap()
}

fn fields(value: Value) -> Value {
    json!({ "fields": value })
}

#[test]
fn chains_of_fields() {
    assert_eq!(projection_of_object(&[], &["true"]), json!({}));
    assert_eq!(
        projection_of_object(&[], &["object.spec.replicas > 1"]),
        fields(json!({"spec": fields(json!({"replicas": true}))}))
    );
    assert_eq!(
        projection_of_object(&[], &["has(object.spec.a) && object['metadata'][?'labels'].hasValue()"]),
        fields(json!({"spec": fields(json!({"a": {}})), "metadata": fields(json!({"labels": {}}))}))
    );
    assert_eq!(
        projection_of_object(&[], &["object.?spec.?replicas.orValue(1) == 1"]),
        fields(json!({"spec": fields(json!({"replicas": true}))}))
    );
    assert_eq!(projection_of_object(&[], &["object == null"]), json!({"nonempty": true}));
    for whole in [
        "object == oldObject",
        "size(object) == 1",
        "dyn(object) in [1]",
        "[object].all(o, o == 1)",
        "type(object) == map",
    ] {
        let projection = projection_of_object(&[], &[whole]);
        assert!(projection == json!(true) || projection == json!({"elements": {}}), "{whole}: {projection}");
    }
}

#[test]
fn elements_of_lists() {
    let keyed = json!({"elements": true, "keyed": true, "fields": {"a": {}}});
    let both = json!({"elements": true, "fields": {"a": {}}});
    for (expression, labels) in
        [("'a' in object.labels", &keyed), ("'a' in object.labels && object.labels.all(k, true)", &both)]
    {
        assert_eq!(projection_of_object(&[], &[expression]), fields(json!({"labels": labels})), "{expression}");
    }
    let images = fields(json!({"spec": fields(json!({"containers": {"elements": fields(json!({"image": true}))}}))}));
    for text in [
        "object.spec.containers.all(c, c.image == 'a')",
        "object.spec.containers.map(c, c.image).exists(i, i == 'a')",
        "object.spec.containers.filter(c, has(c.image)).all(c, c.image.startsWith('a'))",
        "object.spec.containers[0].image == 'a'",
        "object.spec.containers.exists(i, c, i > 0 && c.image == 'a')",
        "(object.spec.containers + object.spec.containers).all(c, c.image == 'a')",
        "[object.spec.containers, dyn([])].all(l, l.all(c, c.image == 'a'))",
        "{'a': object.spec.containers}.a.all(c, c.image == 'a')",
        "(true ? object.spec.containers : []).all(c, c.image == 'a')",
    ] {
        assert_eq!(projection_of_object(&[], &[text]), images, "{text}");
    }
    assert_eq!(
        projection_of_object(&[], &["object.?l.optMap(l, l.all(c, c.image == 'a')).orValue(true)"]),
        fields(json!({"l": {"nonempty": true, "elements": fields(json!({"image": true}))}}))
    );
    assert_eq!(
        projection_of_object(&[], &["size(object.spec.containers) > 1"]),
        fields(json!({"spec": fields(json!({"containers": {"elements": {}}}))}))
    );
}

#[test]
fn variables_are_read_as_far_as_expressions_read_them() {
    assert_eq!(
        projection_of_object(
            &[("spec", "object.spec"), ("containers", "variables.spec.containers")],
            &["variables.containers.all(c, c.tty)"]
        ),
        fields(json!({"spec": fields(json!({"containers": {"elements": fields(json!({"tty": true}))}}))}))
    );
    assert_eq!(projection_of_object(&[("spec", "object.spec")], &["true"]), fields(json!({"spec": {}})));
    assert_eq!(
        projection_of_object(&[("spec", "object.spec")], &["dyn(variables).exists(k, true)"]),
        fields(json!({"spec": true}))
    );
    assert_eq!(
        projection_of_object(&[("a", "dyn(variables).b.c"), ("b", "object.spec")], &["true"]),
        json!(true),
        "not known yet"
    );
    assert_eq!(
        projection_of_object(&[("a", "object.a"), ("a", "object.b")], &["variables.a == 1"]),
        fields(json!({"b": true})),
        "the last one of a name counts"
    );
    let between = [("a", "object.a"), ("b", "variables.a.x"), ("a", "object.b")];
    assert_eq!(projection_of_object(&between, &["variables.b == 1"]), fields(json!({"b": fields(json!({"x": true}))})));
    let escaped = [("if", "object.a"), ("__if__", "object.b")];
    assert_eq!(projection_of_object(&escaped, &["variables.__if__ == 1"]), fields(json!({"a": true, "b": {}})));
}

#[test]
fn a_comprehension_variable_hides_an_input() {
    assert_eq!(projection_of_object(&[], &["[1].all(object, object == 1)"]), json!({}));
    assert_eq!(projection_of_object(&[], &["[1].all(object, .object.spec == 1)"]), fields(json!({"spec": true})));
    assert_eq!(projection_of_object(&[], &["oldObject.spec == 1"]), json!({}));
}

#[test]
fn nested_loops_end() {
    let nest = (0..30).fold("object.a == 1".to_owned(), |inner, i| format!("[[1]].map(v{i}, {inner})"));
    let projection = projection_of_object(&[], &[&format!("{nest} == []")]);
    assert!(projection == json!(true) || projection == fields(json!({"a": true})), "{projection}");
    let growing = (0..8).fold("object.a".to_owned(), |inner, _| format!("[{inner}]"));
    assert_eq!(projection_of_object(&[], &[&format!("{growing}.all(x, dyn(x) == 1)")]), fields(json!({"a": true})));
}

#[test]
fn projections_merge() {
    let of = |text: &str| analysis(&[], &[text]).1;
    let mut merged = of("object.a.b == 1").unpack();
    merged.merge(&of("object.a.c == 1 && object.z.all(x, x.y == 1) && object.d == null"));
    assert_eq!(
        merged,
        of("object.a.c == 1 && object.a.b == 1 && object.d == null && object.z.all(x, x.y == 1)").unpack()
    );
    merged.merge(&of("object.a == object.b"));
    assert_eq!(merged, of("object.a == object.b && object.d == null && object.z.all(x, x.y == 1)").unpack());
    merged.merge(&of("[object] == []"));
    assert_eq!(serde_json::to_value(&merged.object).unwrap(), json!(true));
}

#[test]
fn choices_do_not_grow_exponentially() {
    let names: Vec<String> = (0..40).map(|i| format!("v{i}")).collect();
    let text = |i: usize| match i {
        0 => "object".to_owned(),
        _ => format!("variables.v{0} == null ? variables.v{0}.a : variables.v{0}.b", i - 1),
    };
    let texts: Vec<String> = (0..40).map(text).collect();
    let variables: Vec<(&str, &str)> = names.iter().map(String::as_str).zip(texts.iter().map(String::as_str)).collect();
    assert_eq!(projection_of_object(&variables, &["variables.v39 == 1"]), json!(true));
    assert!(projection_of_object(&variables[..5], &["variables.v4 == 1"]).get("fields").is_some());
}

/// All readers of projections are recursive, and policies choose the depth.
#[test]
fn deep_values_are_read_whole() {
    let chain = ".a".repeat(200);
    let names: Vec<String> = (0..45).map(|i| format!("v{i}")).collect();
    let texts: Vec<String> = (0..45)
        .map(|i| if i == 0 { format!("object{chain}") } else { format!("variables.v{}{chain}", i - 1) })
        .collect();
    let variables: Vec<(&str, &str)> = names.iter().map(String::as_str).zip(texts.iter().map(String::as_str)).collect();
    let mut read = &projection_of_object(&variables, &["variables.v44 == 1"]);
    let mut depth = 0;
    while let Some(next) = read.pointer("/fields/a") {
        (read, depth) = (next, depth + 1);
    }
    assert_eq!((read, depth), (&json!(true), MAX_DEPTH));
}

fn reads(text: &str) -> Reads {
    analysis(&[("a", "1")], &[text]).0
}

#[test]
fn fields_of_the_request() {
    for text in ["request.operation == 'CREATE' && request.userInfo.username == 'a'", "[request].size() == 1"] {
        assert_eq!(reads(text), Reads::REQUEST, "{text}");
    }
    for text in [
        "request.kind.kind == 'Pod'",
        "dyn(request)[request.name] == null",
        "request.resource.group == ''",
        "[request] == []",
    ] {
        assert_eq!(reads(text), Reads::REQUEST | Reads::REQUEST_MATCH, "{text}");
    }
}

#[test]
fn hidden_fields_of_the_namespace() {
    for text in ["namespaceObject.metadata.labels.env == 'x'", "namespaceObject.status.phase == ''"] {
        assert_eq!(reads(text), Reads::NAMESPACE_OBJECT, "{text}");
    }
    for text in [
        "dyn(namespaceObject).metadata",
        "dyn(namespaceObject).metadata.selfLink == ''",
        "dyn(namespaceObject).kind == ''",
        "namespaceObject.metadata == namespaceObject.metadata",
        "namespaceObject == null",
        "dyn(namespaceObject).exists(k, k == 'kind')",
    ] {
        assert_eq!(reads(text), Reads::NAMESPACE_OBJECT | Reads::NAMESPACE_WHOLE, "{text}");
    }
}

#[test]
fn variables_are_an_input() {
    for text in ["variables.a == 1", "dyn(variables).size() == 1", "[1].all(i, .variables.a == i)"] {
        assert_eq!(reads(text), Reads::VARIABLES, "{text}");
    }
    assert_eq!(analysis(&[("a", "1"), ("b", "2"), ("a", "variables.b")], &[]).0, Reads::ALL);
}

#[test]
fn inputs_inside_macros_are_read() {
    let all =
        reads("object.spec.containers.all(c, oldObject.x.exists(o, o == c)) ? dyn({authorizer.path('/'): 1}) : [2]");
    assert_eq!(all, Reads::OBJECT | Reads::OLD_OBJECT | Reads::AUTHORIZER);
    assert_eq!(reads("['a'].all(request, request == 'a')"), Reads::default());
}
