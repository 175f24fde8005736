//! Runs the prefilter of a plan on a request, before anything is evaluated.

use std::panic::{AssertUnwindSafe, catch_unwind};

use celgate_cel::record::{Record, Tag};

use super::discard;
use crate::params::ParamSet;
use crate::plan::Plan;
use crate::plan::prefilter::{Tested, Undecided, version_bit};
use crate::report::Incident;
use crate::request::{ATTRIBUTES, NAMESPACE, VERSIONS, lacks_version};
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
            let tested = Tested { candidates: &self.candidates, record, params, unconverted: self.unconverted(record) };
            let Scratch { prefilter_cache, caches, found_rows, findings, undecided, .. } = scratch;
            let run = || prefilter.run(tested, (prefilter_cache, &caches.patterns, found_rows), findings, undecided);
            match catch_unwind(AssertUnwindSafe(run)) {
                Ok(steps) => return steps,
                Err(payload) => discard(payload),
            }
            scratch.findings.clear();
            scratch.findings.incident(None, Incident::Panic);
            scratch.undecided.clear();
        }
        let all = 0..self.candidates.len() as u32;
        scratch.undecided.extend(all.map(Undecided::at));
        0
    }

    /// The versions that the caller has not converted the objects to, as bits.
    fn unconverted(&self, record: &Record<'_>) -> u8 {
        let versions = self.kind.matches.iter().map(|matched| matched.version);
        let lacking = versions.filter(|version| self.asks_for_conversions && lacks_version(record, *version));
        lacking.fold(0, |bits, version| bits | version_bit(version))
    }

    /// Whether the record has no error that every policy would report. The prefilter does not know such errors.
    fn has_no_errors(&self, record: &Record<'_>) -> bool {
        let request = matches!(record.root_tag(ATTRIBUTES), Tag::Absent | Tag::Null | Tag::Map | Tag::Struct);
        let namespace =
            !self.kind.has_namespace_object || !matches!(record.root_tag(NAMESPACE), Tag::Absent | Tag::Error);
        request && namespace && (VERSIONS..record.roots()).all(|root| record.root_tag(root) != Tag::Error)
    }
}
