//! Lets a request continue after one of its mutations, with the object that this mutation has changed.

use super::{Output, Progress, Scratch};
use crate::error::InvalidRequest;
use crate::findings::Findings;

/// Checkpoints whose memory is kept from one request to the next.
const KEPT: usize = 1024;

/// The state of a request after each mutation of its report.
#[derive(Debug, Default)]
pub(crate) struct Checkpoints {
    after_mutations: Vec<Checkpoint>,
    rewound: bool,
    /// Whether the report of a lazy plan has a patch that may change the object.
    pub(crate) has_change: bool,
    /// Whether the report of a lazy plan has stopped. Later policies are only matched.
    pub(crate) has_stopped: bool,
}

#[derive(Debug, Clone, Copy)]
struct Checkpoint {
    progress: Progress,
    read_by_conditions: u64,
}

impl Checkpoints {
    pub(super) fn clear(&mut self) {
        self.after_mutations.clear();
        self.after_mutations.shrink_to(KEPT);
        self.rewound = false;
        self.has_change = false;
        self.has_stopped = false;
    }

    /// Adds the state after the next mutation of the report.
    pub(crate) fn add(&mut self, progress: Progress, findings: &Findings) {
        self.after_mutations.push(Checkpoint { progress, read_by_conditions: findings.read_by_conditions });
    }

    /// Whether the request continues from a checkpoint.
    pub(crate) fn is_rewound(&self) -> bool {
        self.rewound
    }
}

impl Scratch {
    /// Has the next [`crate::Plan::evaluate`] continue the request after a mutation, with a record of the changed object.
    /// `mutation` is its index among the mutations of the last report. The request keeps its answers.
    ///
    /// The next report ends with the next mutation that applies. The caller rewinds to that one in turn, until a report has
    /// none. So changes of the object, however many, add at most one evaluation of each expression. The reports of a lazy
    /// plan end later, and say whether anything is left (docs/reference/abi.md, "Mutations").
    pub fn rewind(&mut self, mutation: usize) -> Result<(), InvalidRequest> {
        let checkpoint = self.checkpoints.after_mutations.get(mutation).filter(|_| self.output == Output::Report);
        let Some(&Checkpoint { progress, read_by_conditions }) = checkpoint else {
            return Err(InvalidRequest::new(format!("the last report has no mutation {mutation}")));
        };
        if !self.checkpoints.rewound {
            // The prefilter has tested match conditions with the object as it was.
            self.undecided.iter_mut().for_each(|undecided| undecided.exclusion = None);
        }
        self.checkpoints.clear();
        self.checkpoints.rewound = true;
        self.progress = progress;
        self.results.clear();
        self.findings.clear();
        self.findings.read_by_conditions = read_by_conditions;
        self.output = Output::Nothing;
        Ok(())
    }
}
