//! The answers to the requests of `examples/` are those that upstream's engine gave.
#![allow(clippy::unwrap_used, clippy::panic, reason = "a test that cannot go on has failed")]

use std::collections::BTreeMap;
use std::path::Path;

use celgate_review::{Authorization, AuthorizationCheck, Operation, Policies, Request, Response};
use serde::Deserialize;
use serde_json::{Value, json};

#[derive(Deserialize)]
struct Scenario {
    requests: Vec<Sent>,
}

#[derive(Deserialize)]
struct Sent {
    name: String,
    #[serde(default)]
    operation: String,
    #[serde(rename = "as")]
    user: Option<String>,
    object: Value,
}

impl Sent {
    fn request(&self) -> Request {
        let operation = match self.operation.as_str() {
            "" | "create" => Operation::Create,
            "update" => Operation::Update,
            "delete" => Operation::Delete,
            other => panic!("unknown operation {other}"),
        };
        let text = |name: &str| self.object[name].as_str().unwrap();
        let resource = (text("kind").to_lowercase() + "s").replace("policys", "policies");
        let mut request = Request::new(operation, text("apiVersion"), &resource, self.object.clone()).unwrap();
        request.user_info.username = self.user.clone().unwrap_or_else(|| "admin".to_owned());
        request.user_info.groups = vec!["system:authenticated".to_owned()];
        request
    }
}

/// What a client and the audit log saw.
#[derive(Debug, Default, PartialEq, Deserialize)]
struct Answer {
    request: String,
    code: u16,
    #[serde(default)]
    reason: String,
    #[serde(default)]
    message: String,
    #[serde(default)]
    causes: Vec<String>,
    #[serde(default)]
    warnings: Vec<String>,
    #[serde(default)]
    annotations: BTreeMap<String, String>,
}

impl Answer {
    fn new(request: &str, operation: Operation, response: Response) -> Answer {
        let mut answer = Answer {
            request: request.to_owned(),
            code: if operation == Operation::Create { 201 } else { 200 },
            warnings: response.warnings,
            annotations: response.audit_annotations,
            ..Answer::default()
        };
        if let Some(status) = response.status {
            (answer.code, answer.reason, answer.message) = (status.code, status.reason, status.message);
            answer.causes = status.details.causes.into_iter().map(|cause| cause.message).collect();
        }
        answer
    }
}

#[test]
fn answers_are_upstreams() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples");
    let (mut compared, mut left_out) = (0, 0);
    let entries = std::fs::read_dir(root).unwrap().map(|entry| entry.unwrap().path());
    for directory in entries.filter(|path| path.join("requests.yaml").exists()) {
        let scenario: Scenario =
            yaml_serde::from_slice(&std::fs::read(directory.join("requests.yaml")).unwrap()).unwrap();
        let expected: Vec<Answer> =
            serde_json::from_slice(&std::fs::read(directory.join("expected.json")).unwrap()).unwrap();
        assert_eq!(scenario.requests.len(), expected.len());
        let mut objects = celgate_review::objects(std::fs::read(directory.join("policies.yaml")).unwrap()).unwrap();
        let others = ["ValidatingWebhookConfiguration", "MutatingAdmissionPolicy"];
        if objects.iter().any(|object| others.iter().any(|other| object["kind"] == *other)) {
            left_out += expected.len();
            continue;
        }
        objects.push(json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "default"}}));
        // What the roles of the examples allow.
        let authorizer = |check: &AuthorizationCheck| match (check.user.username.as_str(), check.verb.as_str()) {
            ("admin", _) | ("bob", "breakglass") => Authorization::allow(),
            _ => Authorization::no_opinion(""),
        };
        let policies = Policies::from_objects(objects).unwrap().with_authorizer(authorizer);
        for (sent, expected) in scenario.requests.iter().zip(expected) {
            let request = sent.request();
            let response = policies.review(&request).unwrap_or_else(|error| panic!("{}: {error}", sent.name));
            assert_eq!(Answer::new(&sent.name, request.operation, response), expected, "{}", directory.display());
            compared += 1;
        }
    }
    println!("{compared} answers compared. Left out: {left_out} that need webhooks or mutations");
    assert!(compared > 50, "only {compared} answers compared");
}
