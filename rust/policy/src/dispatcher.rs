//! Decides one request against a plan, in upstream's order of events (`Dispatch` in `policy/validating` and in
//! `webhook/validating`).

mod conversion;
mod params;
mod policies;
mod prefilter;
mod webhooks;

use std::cell::OnceCell;
use std::panic::{AssertUnwindSafe, catch_unwind};

use bumpalo::Bump;
use celgate_cel::context::{EvalContext, used};
use celgate_cel::record::Record;

use crate::error::InvalidRequest;
use crate::findings::Findings;
use crate::matching::constraints::Match;
use crate::metrics::Totals;
use crate::params::ParamSet;
use crate::plan::Plan;
use crate::plan::candidates::Candidates;
use crate::plan::prefilter::{FoundRows, Undecided, WebhookSession};
use crate::request::answers::QuestionKind;
use crate::request::{RequestView, Unanswered};
use crate::scratch::{Checkpoints, Output, Progress, Scratch, reset_arena};
use crate::validator;
use crate::validator::activation::MatchedRequest;
use crate::validator::results::Results;

/// Cost after which a call returns [`Outcome::Yield`], so that the caller can check whether the request is cancelled.
const STEP_BUDGET: u64 = 2_000_000;

/// Size of the arena, in bytes, from which it is emptied before the next policy. Memory in use then stays in the
/// processor's caches.
const CACHED_ARENA_BYTES: usize = 32 << 10;

/// Bytes that the evaluations for one binding may add to the arena. Beyond that the arena is emptied, and the params of
/// the binding are selected again.
const MAX_ARENA_BYTES: usize = 4 << 20;

/// The error of an evaluation that panics, which is a bug in this library.
const PANICKED: &str = "internal error: evaluation panicked";

/// How a call ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    /// The request is decided. The output is the report.
    Done,
    /// The output is a list of questions. Call again with the answers.
    NeedsInput,
    /// The call has used up its step budget. Call again.
    Yield,
}

/// Why [`Dispatcher::run`] stops before the end of the plan.
enum Pause {
    Unanswered,
    Yield,
    /// An error ends the dispatch, or the report of a rewound request ends.
    End,
    /// The arena must be emptied before the dispatch continues.
    Full,
}

impl From<Unanswered> for Pause {
    fn from(_: Unanswered) -> Pause {
        Pause::Unanswered
    }
}

impl Plan {
    /// Decides a request, or continues to decide it.
    ///
    /// `request` is the request's record: the same bytes in every call until [`Scratch::reset`] or
    /// [`Scratch::rewind`], except that it gets the objects which the caller is asked to convert. `params` are the current
    /// param sets by index; a set that has not synced is `None`. `answers` are empty in the first call, except if they
    /// report that the request's context has already ended.
    ///
    /// The error says what is malformed. After an error the request cannot be continued.
    pub fn evaluate(
        &self,
        scratch: &mut Scratch,
        request: &[u8],
        params: &[Option<&ParamSet>],
        answers: &[u8],
    ) -> Result<Outcome, InvalidRequest> {
        if scratch.output == Output::Report {
            scratch.reset();
        }
        let is_first_call = !scratch.prefiltered;
        let is_new_record = is_first_call || scratch.pending.get_mut().has(QuestionKind::Convert);
        let outcome = self.resume(scratch, request, params, answers);
        scratch.caches.patterns.trim();
        scratch.prefilter_cache.trim();
        if self.reports_incidents && outcome == Ok(Outcome::Done) {
            scratch.findings.report_incidents();
        }
        if let Candidates::Policies(_) = self.candidates {
            scratch.findings.counter.add_totals(Totals {
                requests: is_first_call.into(),
                evaluations: scratch.findings.evaluations,
                questions: (outcome == Ok(Outcome::NeedsInput)).into(),
                yields: (outcome == Ok(Outcome::Yield)).into(),
                bytes: if is_new_record { request.len() as u64 } else { 0 },
            });
        }
        outcome
    }

    fn resume(
        &self,
        scratch: &mut Scratch,
        request: &[u8],
        params: &[Option<&ParamSet>],
        answers: &[u8],
    ) -> Result<Outcome, InvalidRequest> {
        scratch.output = Output::Nothing;
        scratch.findings.evaluations = 0;
        scratch.answers.take(scratch.pending.get_mut(), answers)?;
        let record = Record::parse_shaped(request, &self.shapes)
            .map_err(|error| InvalidRequest::new(format!("request record: {error:?}")))?;
        scratch.found_rows.clear();
        let mut cost = 0;
        if !scratch.prefiltered {
            cost = self.prefilter(scratch, &record, params);
            scratch.prefiltered = true;
        }
        if scratch.undecided.is_empty() {
            scratch.output = Output::Report;
            return Ok(Outcome::Done);
        }
        scratch.caches.paths.clear();
        loop {
            let paused = self.dispatch(scratch, &record, params, &mut cost)?;
            return Ok(match paused {
                Ok(()) | Err(Pause::End) => {
                    scratch.output = Output::Report;
                    Outcome::Done
                }
                Err(Pause::Unanswered) => {
                    scratch.pin(params);
                    scratch.pending.get_mut().write(&mut scratch.questions);
                    scratch.output = Output::Questions;
                    Outcome::NeedsInput
                }
                Err(Pause::Yield) => {
                    scratch.pin(params);
                    Outcome::Yield
                }
                Err(Pause::Full) => continue,
            });
        }
    }

    /// Continues with the request until it is decided or must pause.
    fn dispatch<'a>(
        &'a self,
        scratch: &'a mut Scratch,
        record: &'a Record<'a>,
        params: &'a [Option<&'a ParamSet>],
        cost: &'a mut u64,
    ) -> Result<Result<(), Pause>, InvalidRequest> {
        reset_arena(&mut scratch.arena);
        let arena = &scratch.arena;
        let request = arena.alloc(RequestView::new(arena, record, &scratch.answers, &scratch.pending)?);
        let request: &RequestView<'_> = request;
        let prefilter = self.webhook_prefilter.as_ref().filter(|_| scratch.uses_prefilter());
        let dispatcher = Dispatcher {
            plan: self,
            arena,
            request,
            matched: arena.alloc_slice_fill_with(self.kind.matches.len(), |_| OnceCell::new()),
            params,
            pinned: &scratch.pinned,
            undecided: &scratch.undecided,
            progress: &mut scratch.progress,
            checkpoints: &mut scratch.checkpoints,
            webhook_session: prefilter
                .map(|prefilter| prefilter.session(record, &mut scratch.prefilter_cache, &scratch.caches.patterns)),
            found_rows: &mut scratch.found_rows,
            results: &mut scratch.results,
            findings: &mut scratch.findings,
            ctx: validator::context(arena, &scratch.caches, self, request),
            cost,
        };
        Ok(dispatcher.run())
    }
}

impl Scratch {
    /// Keeps the param sets of this call for later calls, so that the whole request sees one version of them.
    fn pin(&mut self, params: &[Option<&ParamSet>]) {
        self.pinned.resize(params.len().max(self.pinned.len()), None);
        for (pinned, current) in self.pinned.iter_mut().zip(params) {
            if pinned.is_none() {
                *pinned = current.cloned();
            }
        }
    }
}

/// Decides those policies or webhooks of a plan that the prefilter has not decided. Everything it makes lives in one
/// arena.
struct Dispatcher<'s, 'a> {
    plan: &'a Plan,
    arena: &'a Bump,
    request: &'a RequestView<'a>,
    /// The request as each match of the plan sees it, made when it is first used.
    matched: &'a [OnceCell<MatchedRequest<'a>>],
    params: &'a [Option<&'a ParamSet>],
    pinned: &'a [Option<ParamSet>],
    /// The policies or webhooks to decide.
    undecided: &'s [Undecided],
    progress: &'s mut Progress,
    checkpoints: &'s mut Checkpoints,
    webhook_session: Option<WebhookSession<'a>>,
    found_rows: &'s mut FoundRows,
    results: &'s mut Results,
    findings: &'s mut Findings,
    ctx: EvalContext<'a>,
    /// The cost of this call so far.
    cost: &'s mut u64,
}

impl<'a> Dispatcher<'_, 'a> {
    fn run(self) -> Result<(), Pause> {
        match &self.plan.candidates {
            Candidates::Policies(policies) => self.decide_all(policies, Dispatcher::decide_policy),
            Candidates::Webhooks(webhooks) => self.decide_all(webhooks, Dispatcher::decide_webhook),
        }
    }

    #[inline]
    fn decide_all<C>(
        mut self,
        candidates: &'a [C],
        decide: impl Fn(&mut Self, &'a C) -> Result<(), Pause>,
    ) -> Result<(), Pause> {
        self.findings.profile.start();
        while let Some(&Undecided { position, .. }) = self.undecided.get(self.progress.candidate) {
            let Some(candidate) = candidates.get(position as usize) else { break };
            let decided = decide(&mut self, candidate);
            if self.findings.profile.is_on() {
                self.findings.profile.lap(self.plan.candidates.hook(position));
            }
            decided?;
            self.results.clear();
            *self.progress = Progress { candidate: self.progress.candidate + 1, ..Progress::default() };
            if *self.cost >= STEP_BUDGET {
                return Err(Pause::Yield);
            }
            if used(self.arena) > CACHED_ARENA_BYTES {
                return Err(Pause::Full);
            }
        }
        Ok(())
    }

    /// The request as a match of the plan sees it. All policies or webhooks with that match share it.
    fn matched(&self, matched: &'a Match) -> Result<&'a MatchedRequest<'a>, Unanswered> {
        let known = self.matched.get(matched.number as usize);
        if let Some(known) = known.and_then(OnceCell::get) {
            return Ok(known);
        }
        let made = MatchedRequest::new(self.arena, self.plan, self.request, matched)?;
        Ok(match known {
            Some(cell) => cell.get_or_init(|| made),
            None => self.arena.alloc(made),
        })
    }
}

/// Drops the payload of a panic. If `drop` itself panics, the payload of that second panic is leaked.
fn discard(payload: Box<dyn std::any::Any + Send>) {
    if let Err(second) = catch_unwind(AssertUnwindSafe(|| drop(payload))) {
        std::mem::forget(second);
    }
}
