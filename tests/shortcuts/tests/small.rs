//! The small enumeration. `make test-shortcuts` runs a larger one, with each version of Kubernetes.
#![allow(clippy::panic, reason = "a test that cannot go on has failed")]

use std::num::NonZero;

use celgate_policy::Version;
use celgate_shortcuts::enumeration::{Coverage, Enumeration};
use celgate_shortcuts::grammar::GRAMMARS;

const SIZE: u32 = 3;

#[test]
fn no_shortcut_changes_the_answer_of_a_small_policy() {
    for (name, grammar) in GRAMMARS {
        let enumeration = Enumeration::new(grammar, Version::STORED);
        let mut total = Coverage::default();
        for size in 0..=SIZE {
            total += enumeration.compare(size, NonZero::<u64>::MIN).unwrap_or_else(|found| panic!("{name}: {found}"));
        }
        let Coverage { policies, compiled, counts } = total;
        assert!(compiled * 4 > policies, "few policies of {name} compile: {total:?}");
        assert!(counts.allowed * 100 > counts.reports, "{name} allows hardly any request: {total:?}");
        assert!(counts.limited * 10 > counts.reports, "{name} hardly reaches the cost limit: {total:?}");
    }
}
