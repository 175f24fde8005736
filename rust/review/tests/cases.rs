//! The answers to the requests of `go/testing/harness/testdata` are those that upstream's plugin gave.
#![allow(clippy::unwrap_used, clippy::panic, reason = "a test that cannot go on has failed")]

mod harness;

use std::collections::BTreeMap;
use std::path::Path;

use celgate_review::{Error, Policies};
use harness::case::Case;

/// The files, or requests of a file, that this crate cannot decide, and why.
const LEFT_OUT: [(&str, &str); 13] = [
    ("an-unset-failure-policy-is-fail", "the API server does not store such objects"),
    ("an-unset-parameter-not-found-action-admits", "the API server does not store such objects"),
    ("params-of-a-kind-that-is-no-longer-served-are-missing", "the API server does not store such objects"),
    ("static-policies-come-first-and-judge-the-admission-configuration", "static policies"),
    ("requests-that-nobody-waits-for-are-interrupted", "requests that end before their answer"),
    ("equivalent-resources-are-matched-by-the-first-rule-that-names-one", "versions that Kubernetes no longer has"),
    ("errors-of-rules-count-without-matching-selectors", "versions that Kubernetes no longer has"),
    ("the-authorizer-checks-the-original-resource", "versions that Kubernetes no longer has"),
    ("missing-namespace-of-one-policy: gone", "namespaces that do not exist"),
    ("missing-namespace-ends-the-dispatch-outside-failure-policy: no params", "namespaces that do not exist"),
    ("objects-are-converted-only-for-bindings-that-match", "conversion webhooks that fail"),
    ("time-zones-are-the-servers", "the time zone of the server"),
    ("audit-values-are-cut-by-bytes", "texts with half a character, which JSON does not have"),
];

/// Why an error is right: the cluster of the case lacks what it names.
fn lacks(case: &Case, error: &Error) -> Option<&'static str> {
    match error {
        Error::MissingNamespace(name) => {
            let has_it = case.namespaces.iter().any(|namespace| namespace["metadata"]["name"] == **name);
            (!has_it).then_some("namespaces that do not exist")
        }
        Error::UnknownParamKind { kind, .. } => {
            let is_served = |served: &harness::case::Kind| kind.ends_with(&format!("Kind={}", served.kind));
            (!case.kinds.iter().any(is_served)).then_some("params of kinds that do not exist")
        }
        Error::MissingConversion { .. } => Some("conversions to another version"),
        _ => None,
    }
}

#[test]
fn answers_are_upstreams() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../go/testing/harness/testdata");
    let (mut compared, mut wrong) = (0, Vec::new());
    let mut left_out: BTreeMap<&str, usize> = BTreeMap::new();
    let files = std::fs::read_dir(root).unwrap().map(|entry| entry.unwrap().path());
    // The directories have cases of mutating policies, which this crate does not decide.
    for path in files.filter(|path| path.is_file()) {
        let name = path.file_stem().unwrap().to_str().unwrap();
        if name == "README" {
            continue;
        }
        let case: Case = yaml_serde::from_str(&std::fs::read_to_string(&path).unwrap()).unwrap();
        let reason_for = |name: &str| LEFT_OUT.iter().find(|(other, _)| *other == name).map(|(_, reason)| *reason);
        if let Some(reason) = reason_for(name) {
            *left_out.entry(reason).or_default() += case.requests.len();
            continue;
        }
        let mut objects = case.objects();
        let load = |objects: &[_]| {
            Policies::from_objects(objects.to_vec())
                .unwrap_or_else(|error| panic!("{name}: {error}"))
                .with_authorizer(case.authorizer())
        };
        let mut policies = load(&objects);
        for sent in &case.requests {
            if !sent.changes.is_empty() {
                sent.changes.iter().for_each(|change| change.apply_to(&mut objects));
                policies = load(&objects);
            }
            if let Some(reason) = reason_for(&format!("{name}: {}", sent.name)) {
                *left_out.entry(reason).or_default() += 1;
                continue;
            }
            let Some(expected) = &sent.expect else { panic!("{name}: {} has no answer", sent.name) };
            match policies.review(&sent.request()) {
                Ok(response) => {
                    let got = expected.same_parts(response);
                    compared += 1;
                    if got != *expected {
                        wrong.push(format!("{name}: {}\n  got  {got:?}\n  want {expected:?}", sent.name));
                    }
                }
                Err(error) => match lacks(&case, &error) {
                    Some(reason) => *left_out.entry(reason).or_default() += 1,
                    None => wrong.push(format!("{name}: {}: {error}", sent.name)),
                },
            }
        }
    }
    println!("{compared} answers compared. Left out: {left_out:#?}");
    assert!(wrong.is_empty(), "{} of {compared} answers are wrong:\n{}", wrong.len(), wrong.join("\n"));
    assert!(compared > 300, "only {compared} answers compared");
}
