//! The fuzz targets as ordinary functions, listed in [`TARGETS`]. Each accepts any bytes, and panics if the code under
//! test breaks a promise.
//!
//! They run without a fuzzer, too: `tests/replay.rs` calls them with their seeds. The programs in `fuzz_targets/` call
//! them from libFuzzer.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a panic is how a target reports a bug")]

pub mod abi;
pub mod checker;
mod environment;
pub mod evaluator;
pub mod expressions;
pub mod format;
pub mod ip;
mod library;
pub mod object;
pub mod parser;
pub mod quantity;
pub mod record;
pub mod regex;
pub mod seeds;
pub mod semver;
pub mod shortcuts;
mod show;
pub mod typecheck;
pub mod url;

/// A fuzz target.
pub struct Target {
    /// Its name, which is also that of its module and its libFuzzer program.
    pub name: &'static str,
    /// The function to call with an input.
    pub run: fn(&[u8]),
}

/// All targets.
pub const TARGETS: &[Target] = &[
    Target { name: "parser", run: parser::run },
    Target { name: "checker", run: checker::run },
    Target { name: "evaluator", run: evaluator::run },
    Target { name: "expressions", run: expressions::run },
    Target { name: "shortcuts", run: shortcuts::run },
    Target { name: "regex", run: regex::run },
    Target { name: "quantity", run: quantity::run },
    Target { name: "url", run: url::run },
    Target { name: "ip", run: ip::run },
    Target { name: "semver", run: semver::run },
    Target { name: "format", run: format::run },
    Target { name: "record", run: record::run },
    Target { name: "abi", run: abi::run },
    Target { name: "typecheck", run: typecheck::run },
    Target { name: "object", run: object::run },
];

/// The bytes as text. Invalid UTF-8 is replaced, so that no input is wasted.
fn text(data: &[u8]) -> std::borrow::Cow<'_, str> {
    String::from_utf8_lossy(data)
}

/// Splits the input into two texts at the first NUL or line break.
fn two_texts(data: &[u8]) -> (String, String) {
    let end = data.iter().position(|byte| matches!(byte, 0 | b'\n')).unwrap_or(data.len());
    let (first, rest) = data.split_at(end);
    (text(first).into_owned(), text(rest.get(1..).unwrap_or_default()).into_owned())
}
