//! The standard functions of CEL.

mod conversions;
pub mod decls;
pub(crate) mod operators;
mod timestamps;

pub(crate) use conversions::DEFINITIONS_V26;

use crate::decls::{FunctionDecl, OverloadDecl};
use crate::function::{Definition, Implementation, Library};
use crate::release::Release;
use crate::types::Type;

/// The standard library. Every environment has it.
pub static LIBRARY: Library =
    Library { name: "cel.lib.std", functions: decls::functions, implementations: &IMPLEMENTATIONS };

/// The overloads that a release of cel-go has besides those of [`LIBRARY`]. 0.26 declares `duration(int)`, which always fails.
pub(crate) fn only_in(release: Release) -> Option<&'static Library> {
    static V26: Library = Library {
        name: "cel.lib.std",
        functions: || {
            let overload = OverloadDecl::global("int64_to_duration", vec![Type::Int], Type::Duration);
            vec![FunctionDecl::new("duration", vec![overload])]
        },
        implementations: &[conversions::INT_TO_DURATION.implementation()],
    };
    (release == Release::V26).then_some(&V26)
}

static IMPLEMENTATIONS: [Implementation; 77] = Definition::implementations(&DEFINITIONS);

pub(super) static DEFINITIONS: [Definition; 77] = {
    let parts: [&[Definition]; 4] =
        [&operators::DEFINITIONS, &conversions::DEFINITIONS, &timestamps::TIMESTAMPS, &timestamps::DURATIONS];
    let mut all = [operators::DEFINITIONS[0]; 77];
    let (mut part, mut next) = (0, 0);
    while part < parts.len() {
        let mut i = 0;
        while i < parts[part].len() {
            all[next] = parts[part][i];
            (next, i) = (next + 1, i + 1);
        }
        part += 1;
    }
    assert!(next == all.len(), "the length of the table");
    all
};
