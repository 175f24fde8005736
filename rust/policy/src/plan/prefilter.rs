//! Prefilters: cheap tests for the common outcomes of policies and webhooks ([`celgate_cel::prefilter`]).
//!
//! Most policies allow a request, and most webhooks are excluded by a match condition that is false. A prefilter proves
//! that for all policies or webhooks of a plan together, without evaluating them. It also finds validations that are
//! false, of which only the messages remain to be evaluated. Whatever it cannot decide is evaluated in full.

mod condition_cache;
mod inputs;
mod outcomes;
mod policies;
mod predicates;
mod webhooks;

use crate::findings::Exclusion;
pub(crate) use condition_cache::{CachedBinding, ConditionCache, FoundRows};
pub(crate) use policies::{PolicyPrefilter, Tested};
pub(crate) use predicates::version_bit;
pub(crate) use webhooks::{WebhookPrefilter, WebhookSession};

/// A bit for each of a policy's validations, from the lowest one on.
pub(crate) type Violations = std::num::NonZeroU64;

/// A policy or webhook about which the report may say something.
#[derive(Debug)]
pub(crate) struct Undecided {
    /// Its position in the plan.
    pub(crate) position: u32,
    /// All that there is to report, if the prefilter knows that match conditions exclude a binding. Each binding has an entry then.
    pub(crate) exclusion: Option<Exclusion>,
    /// The validations that are false, if the prefilter knows that all others and the match conditions are true.
    pub(crate) violations: Option<Violations>,
    /// Whether the outcomes of its match conditions are worth a place in the [`ConditionCache`].
    pub(crate) remembers: bool,
}

impl Undecided {
    /// One of which nothing is known.
    pub(crate) fn at(position: u32) -> Undecided {
        Undecided { position, exclusion: None, violations: None, remembers: false }
    }
}
