//! Prefilters: cheap tests for the common outcomes of policies and webhooks ([`celgate_cel::prefilter`]).
//!
//! Most policies allow a request, and most webhooks are excluded by a match condition that is false. A prefilter proves
//! that for all policies or webhooks of a plan together, without evaluating them. It also finds validations that are
//! false, of which only the messages remain to be evaluated. Whatever it cannot decide is evaluated in full.

mod inputs;
mod policies;
mod predicates;
mod webhooks;

use crate::findings::Exclusion;
pub(crate) use policies::{PolicyPrefilter, Tested, version_bit};
pub(crate) use webhooks::{WebhookPrefilter, WebhookSession};

/// A bit for each of a policy's validations, from the lowest one on.
pub(crate) type Violations = std::num::NonZeroU64;

/// A policy or webhook about which the report may say something.
#[derive(Debug)]
pub(crate) struct Undecided {
    /// Its position in the plan.
    pub(crate) position: u32,
    /// All that there is to report, if the prefilter knows that match conditions exclude it.
    pub(crate) exclusion: Option<Exclusion>,
    /// The validations that are false, if the prefilter knows that all others and the match conditions are true.
    pub(crate) violations: Option<Violations>,
}
