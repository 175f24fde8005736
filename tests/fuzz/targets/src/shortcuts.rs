//! Compares policies with and without the core's shortcuts, as `tests/shortcuts` does. The bytes of the input select the
//! rules of all its grammars together, so that policies are larger and more varied than an enumeration can be.

use std::sync::LazyLock;

use celgate_policy::Version;
use celgate_shortcuts::case::{Case, Input};
use celgate_shortcuts::comparison::Comparison;
use celgate_shortcuts::grammar::{GRAMMARS, Grammar};

/// The most choices of rules for all policies together, and for the request.
const POLICY_CHOICES: u32 = 30;
const INPUT_CHOICES: u32 = 20;

/// Each of these calls can multiply the length of a string. With more of them, a comparison takes seconds.
const MAX_MULTIPLYING_CALLS: usize = 2;

/// Each `optMap` in a chain doubles the size of the expression.
const MAX_OPT_MAPS: usize = 5;

/// Under upstream's cost limit, the many evaluations of an expensive policy take seconds, too.
const MAX_COST: u64 = 20_000;

static GRAMMAR: LazyLock<Grammar> =
    LazyLock::new(|| Grammar::parse(GRAMMARS.map(|(_, text)| text).into_iter().chain([include_str!("shortcuts.txt")])));

/// Compares the generated policies for a generated request.
pub fn run(data: &[u8]) {
    let Some((version, choices)) = data.split_first() else { return };
    let version = Version::minor(36 + u32::from(version % 3));
    let text = GRAMMAR.choose("policy", POLICY_CHOICES, &mut choices.iter().copied());
    let count = |call| text.matches(call).count();
    if count("replace(") + count("join(") > MAX_MULTIPLYING_CALLS || count("optMap(") > MAX_OPT_MAPS {
        return;
    }
    let Some(case) = Case::compile(&text, version) else { return };
    // The request takes its bytes from the end, so that a change of the policies leaves it as it is.
    let mut choices = choices.iter().rev().copied();
    let inputs = [Input::parse(&GRAMMAR.choose("request", INPUT_CHOICES, &mut choices), version)];
    let mut comparison = Comparison::new(&inputs).with_max_cost(MAX_COST);
    if let Err(difference) = comparison.reports(&case).and_then(|()| comparison.costs(&case)) {
        panic!("{version:?}: {difference}");
    }
}
