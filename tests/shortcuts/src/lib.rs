//! Checks that no shortcut of the core changes an answer: it decides all small policies for all small objects, with
//! shortcuts and in the plain mode. README.md describes the method and the grammars.
#![allow(clippy::unwrap_used, clippy::panic, reason = "a malformed grammar is a bug in the test")]

pub mod case;
pub mod comparison;
pub mod enumeration;
pub mod grammar;
