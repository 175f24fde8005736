//! What the evaluations of one request have found.

use crate::metrics::{PolicyNumber, ShardCounter};
use crate::profile::Profile;
use crate::report::{Conditions, Incident, Report, Subject};

/// What the evaluations of one request have found, and how many there were.
#[derive(Debug, Default)]
pub(crate) struct Findings {
    pub(crate) report: Vec<u8>,
    /// Entries about incidents. They are kept apart, so that callers find them without reading the whole report.
    incidents: Vec<u8>,
    /// The evaluations of the current call.
    pub(crate) evaluations: u64,
    /// The versions of the plan, as bits, in which match conditions of mutating policies have read the object.
    pub(crate) read_by_conditions: u64,
    pub(crate) counter: ShardCounter,
    pub(crate) profile: Profile,
}

/// A binding of a policy with one match, as its match conditions exclude it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Exclusion {
    pub(crate) subject: Subject,
    pub(crate) counter: PolicyNumber,
    /// The version of the plan in which the match conditions read the object; `None` for a validating policy.
    pub(crate) version: Option<u32>,
}

impl Findings {
    pub(crate) fn clear(&mut self) {
        self.report.clear();
        self.incidents.clear();
        self.evaluations = 0;
        self.read_by_conditions = 0;
    }

    /// Notes an incident of a policy or webhook, or without one of the prefilter.
    #[cold]
    pub(crate) fn incident(&mut self, hook: Option<u32>, incident: Incident) {
        Report(&mut self.incidents).incident(hook, incident);
    }

    /// Puts the incidents at the beginning of the finished report.
    #[inline]
    pub(crate) fn report_incidents(&mut self) {
        if !self.incidents.is_empty() {
            self.report.splice(..0, std::mem::take(&mut self.incidents));
        }
    }

    /// Counts evaluations of a policy.
    #[inline]
    pub(crate) fn count(&mut self, policy: PolicyNumber, evaluations: u64) {
        self.evaluations += evaluations;
        self.counter.add_number(policy, evaluations);
    }

    /// Reports that match conditions exclude a policy, without an error.
    #[inline]
    pub(crate) fn exclude(&mut self, exclusion: &Exclusion) {
        self.count(exclusion.counter, 1);
        if let Some(version) = exclusion.version {
            self.conditions_read(version);
        }
        Report(&mut self.report).conditions(exclusion.subject, Conditions::Excluded, 0);
    }

    /// Notes that the match conditions of a mutating policy read the object in this version of the plan. Those of
    /// validating policies do not count: upstream converts the object anew for each plugin.
    #[inline]
    pub(crate) fn conditions_read(&mut self, version: u32) {
        self.read_by_conditions |= bit(version);
    }

    /// Whether match conditions have read the object in this version of the plan.
    pub(crate) fn have_conditions_read(&self, version: u32) -> bool {
        self.read_by_conditions & bit(version) != 0
    }
}

/// The bit of a version. Later versions than the 64th have none.
#[inline]
fn bit(version: u32) -> u64 {
    1_u64.checked_shl(version).unwrap_or(0)
}
