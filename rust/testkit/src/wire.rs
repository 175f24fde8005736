//! Encodes answers and param batches (docs/reference/abi.md).

use serde_json::Value;

use crate::record::{Root, encode};

fn text(out: &mut Vec<u8>, text: &[u8]) {
    out.extend((text.len() as u32).to_le_bytes());
    out.extend(text);
}

/// Encodes answers, each given as ID, status and bytes.
pub fn answers(answers: &[(u32, u32, Vec<u8>)]) -> Vec<u8> {
    let mut out = (answers.len() as u32).to_le_bytes().to_vec();
    for (id, status, bytes) in answers {
        out.extend(id.to_le_bytes());
        out.extend(status.to_le_bytes());
        text(&mut out, bytes);
    }
    out
}

/// Encodes a batch of changes, each given as namespace, name and object. A change without an object deletes the param.
pub fn batch(changes: &[(&str, &str, Option<Value>)]) -> Vec<u8> {
    let mut out = (changes.len() as u32).to_le_bytes().to_vec();
    for (namespace, name, object) in changes {
        out.extend(u32::from(object.is_none()).to_le_bytes());
        text(&mut out, namespace.as_bytes());
        text(&mut out, name.as_bytes());
        if let Some(object) = object {
            text(&mut out, &param(object));
        }
    }
    out
}

/// Encodes a param record.
pub fn param(object: &Value) -> Vec<u8> {
    encode(&[Root::Plain(object.clone())])
}
