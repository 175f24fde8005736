//! Expected answers: `Expect` of `go/testing/harness/expect.go`.

use std::collections::BTreeMap;

use celgate_review::Response;
use serde::Deserialize;
use serde_json::Value;

/// An answer. What a case leaves out is not compared, except the verdict.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(default)]
pub(crate) struct Expect {
    verdict: String,
    code: u16,
    reason: String,
    message: String,
    warnings: Option<Vec<String>>,
    /// Entries of the annotation [`FAILURES`], as "policy/binding index [actions]: message".
    failures: Option<Vec<String>>,
    /// The other annotations.
    annotations: Option<BTreeMap<String, String>>,
}

const FAILURES: &str = "validation.policy.admission.k8s.io/validation_failure";

/// Shortens long texts as `readable` of `expect.go` does.
fn readable(text: &str) -> String {
    if text.len() <= 400 {
        return text.to_owned();
    }
    let valid = |bytes: &[u8]| bytes.utf8_chunks().map(|chunk| chunk.valid()).collect::<String>();
    let bytes = text.as_bytes();
    format!("{} [... {} bytes in all ...] {}", valid(&bytes[..100]), text.len(), valid(&bytes[text.len() - 100..]))
}

fn readable_failures(annotation: &str) -> Vec<String> {
    let failures: Vec<Value> = serde_json::from_str(annotation).unwrap();
    let line = |failure: &Value| {
        let text = |name: &str| failure[name].as_str().unwrap().to_owned();
        let actions: Vec<&str> =
            failure["validationActions"].as_array().unwrap().iter().filter_map(Value::as_str).collect();
        let index = &failure["expressionIndex"];
        readable(&format!(
            "{}/{} {index} [{}]: {}",
            text("policy"),
            text("binding"),
            actions.join(" "),
            text("message")
        ))
    };
    failures.iter().map(line).collect()
}

impl Expect {
    /// The response as a case has it, with the fields that this case has.
    pub(crate) fn same_parts(&self, response: Response) -> Expect {
        let mut annotations = response.audit_annotations;
        let failures = annotations.remove(FAILURES).map(|text| readable_failures(&text)).unwrap_or_default();
        let warnings = response.warnings.iter().map(|text| readable(text)).collect();
        let annotations = annotations.into_iter().map(|(key, text)| (key, readable(&text))).collect();
        let mut answer = Expect {
            verdict: if response.allowed { "allowed" } else { "denied" }.to_owned(),
            warnings: self.warnings.as_ref().map(|_| warnings),
            failures: self.failures.as_ref().map(|_| failures),
            annotations: self.annotations.as_ref().map(|_| annotations),
            ..Expect::default()
        };
        if let Some(status) = response.status {
            answer.code = if self.code == 0 { 0 } else { status.code };
            answer.reason = if self.reason.is_empty() { String::new() } else { status.reason };
            answer.message = if self.message.is_empty() { String::new() } else { readable(&status.message) };
        }
        answer
    }
}
