//! Reads the cases of `go/testing/harness/testdata`.

pub(crate) mod case;
pub(crate) mod expect;
