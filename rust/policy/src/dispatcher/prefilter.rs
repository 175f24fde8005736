//! Runs the prefilter of a plan on a request, before anything is evaluated.

use std::panic::{AssertUnwindSafe, catch_unwind};

use celgate_cel::record::{Record, Tag};

use super::discard;
use crate::params::ParamSet;
use crate::plan::Plan;
use crate::plan::prefilter::Undecided;
use crate::request::{ATTRIBUTES, NAMESPACE, VERSIONS};
use crate::scratch::Scratch;

impl Plan {
    /// Fills `undecided` with the policies or webhooks that need an evaluation: all of them if the prefilter panics. What
    /// comes before them is reported.
    /// Returns the approximate number of its steps.
    pub(super) fn prefilter(&self, scratch: &mut Scratch, record: &Record<'_>, params: &[Option<&ParamSet>]) -> u64 {
        scratch.undecided.clear();
        if let Some(prefilter) = &self.policy_prefilter
            && scratch.uses_prefilter()
            && self.has_no_errors(record)
        {
            let Scratch { prefilter_cache, caches, findings, undecided, .. } = scratch;
            let run = || prefilter.run(record, params, prefilter_cache, &caches.patterns, findings, undecided);
            match catch_unwind(AssertUnwindSafe(run)) {
                Ok(steps) => return steps,
                Err(payload) => discard(payload),
            }
            scratch.findings.clear();
            scratch.undecided.clear();
        }
        let all = 0..self.candidates.len() as u32;
        scratch.undecided.extend(all.map(|position| Undecided { position, exclusion: None, violations: None }));
        0
    }

    /// Whether the record has no error that every policy would report. The prefilter does not know such errors.
    fn has_no_errors(&self, record: &Record<'_>) -> bool {
        let request = matches!(record.root_tag(ATTRIBUTES), Tag::Absent | Tag::Null | Tag::Map | Tag::Struct);
        let namespace =
            !self.kind.has_namespace_object || !matches!(record.root_tag(NAMESPACE), Tag::Absent | Tag::Error);
        request && namespace && (VERSIONS..record.roots()).all(|root| record.root_tag(root) != Tag::Error)
    }
}
