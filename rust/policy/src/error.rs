//! The error of malformed calls.

use std::fmt;

/// The error of a malformed request record or of malformed answers (docs/reference/record-format.md, docs/reference/abi.md).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InvalidRequest(String);

impl InvalidRequest {
    pub(crate) fn new(reason: impl Into<String>) -> InvalidRequest {
        InvalidRequest(reason.into())
    }
}

impl fmt::Display for InvalidRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for InvalidRequest {}
