//! The state of one request while it is decided. Its memory is reused for later requests.

mod checkpoints;

use std::cell::RefCell;

use bumpalo::Bump;
use celgate_cel::prefilter::SlotCache;

use crate::findings::Findings;
use crate::params::ParamSet;
use crate::plan::prefilter::{FoundRows, Undecided};
use crate::profile::Lap;
use crate::request::answers::{Answers, Pending};
use crate::validator::Caches;
use crate::validator::results::Results;
pub(crate) use checkpoints::Checkpoints;

/// The state of one request: its memory, answers and results. It serves one request at a time.
#[derive(Debug, Default)]
pub struct Scratch {
    /// Memory for evaluations, emptied from time to time between them.
    pub(crate) arena: Bump,
    pub(crate) answers: Answers,
    pub(crate) pending: RefCell<Pending>,
    /// The param sets of the first call that had them: a request sees one version of its params.
    pub(crate) pinned: Vec<Option<ParamSet>>,
    /// Whether the prefilter has run for this request.
    pub(crate) prefiltered: bool,
    /// The policies or webhooks that the prefilter has not decided.
    pub(crate) undecided: Vec<Undecided>,
    /// Whether all policies and webhooks are evaluated in full.
    without_prefilter: bool,
    pub(crate) progress: Progress,
    pub(crate) checkpoints: Checkpoints,
    pub(crate) results: Results,
    pub(crate) findings: Findings,
    pub(crate) questions: Vec<u8>,
    pub(crate) output: Output,
    pub(crate) caches: Caches,
    pub(crate) prefilter_cache: SlotCache,
    pub(crate) found_rows: FoundRows,
}

/// Where the next call continues.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Progress {
    /// Index into [`Scratch::undecided`].
    pub(crate) candidate: usize,
    /// Index into the policy's bindings; `None` before the policy has matched.
    pub(crate) binding: Option<usize>,
    /// Index into the binding's params.
    pub(crate) param: usize,
    /// Index into the policy's mutations. Only a rewound request continues with another than the first.
    pub(crate) mutation: usize,
}

impl Progress {
    pub(crate) fn next_param(&mut self) {
        self.param += 1;
        self.mutation = 0;
    }
}

/// The kind of output of the last call.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Output {
    #[default]
    Nothing,
    Report,
    Questions,
}

/// Bytes that an arena keeps when it is emptied. A larger arena is freed, so that one evaluation does not hold its
/// memory forever.
const KEPT_BYTES: usize = 256 << 10;

/// Bytes that text buffers keep from one request to the next.
const KEPT_TEXT: usize = 64 << 10;

/// Empties an arena.
pub(crate) fn reset_arena(arena: &mut Bump) {
    arena.reset();
    // The arena allocates slightly more than its requested capacity.
    if !(KEPT_BYTES..KEPT_BYTES * 2).contains(&arena.allocated_bytes()) {
        *arena = Bump::with_capacity(KEPT_BYTES);
    }
}

impl Scratch {
    /// A scratch for any number of requests, one after the other.
    pub fn new() -> Scratch {
        Scratch::default()
    }

    /// A scratch that evaluates all policies and webhooks in full, without a prefilter. The results are the same. This
    /// is for tests and benchmarks.
    pub fn without_prefilter() -> Scratch {
        Scratch { without_prefilter: true, ..Scratch::default() }
    }

    /// Whether prefilters run. After the request's context has ended, only a full evaluation reports the right error.
    pub(crate) fn uses_prefilter(&self) -> bool {
        !self.without_prefilter && self.answers.ended().is_none()
    }

    /// Ends a request, even if it is not decided yet.
    pub fn reset(&mut self) {
        self.answers.clear();
        self.pending.get_mut().clear();
        self.pinned.clear();
        self.prefiltered = false;
        self.progress = Progress::default();
        self.checkpoints.clear();
        self.results.clear();
        self.findings.clear();
        self.findings.profile.reset(None);
        self.findings.report.shrink_to(KEPT_TEXT);
        self.questions.clear();
        self.questions.shrink_to(KEPT_TEXT);
        self.output = Output::Nothing;
    }

    /// As [`Self::reset`], and has the next request measure its time for each policy or webhook. `clock` returns nanoseconds.
    pub fn profile(&mut self, clock: fn() -> u64) {
        self.reset();
        self.findings.profile.reset(Some(clock));
    }

    /// Removes and returns what a profiled request has measured so far, at most `most` laps. A policy can have several.
    pub fn take_laps(&mut self, most: usize) -> impl Iterator<Item = Lap> {
        self.findings.profile.take(most)
    }

    /// The report or the questions of the last call; empty after a call that yielded or failed.
    pub fn output(&self) -> &[u8] {
        match self.output {
            Output::Nothing => &[],
            Output::Report => &self.findings.report,
            Output::Questions => &self.questions,
        }
    }

    /// How many policies the last call evaluated, counted once for each distinct param.
    pub fn evaluations(&self) -> u64 {
        self.findings.evaluations
    }
}

const _: () = {
    const fn movable<T: Send>() {}
    movable::<Scratch>();
};
