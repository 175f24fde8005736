//! Plans: the policies or webhooks of a snapshot that can match one kind of request. A plan holds everything that can
//! be computed before the request is known.

pub(crate) mod candidates;
mod info;
pub(crate) mod policies;
pub(crate) mod prefilter;
pub(crate) mod request_kind;
pub(crate) mod webhooks;

use std::collections::BTreeSet;
use std::sync::Arc;

use celgate_cel::context::MEMORY_LIMIT;
use celgate_cel::record::Shapes;
use serde::Deserialize;

use crate::compile::projection::{Packed, Projections};
use crate::compile::reads::Reads;
use crate::engine::Engine;
use crate::limits::CostLimits;
use crate::matching::constraints::Matches;
use crate::matching::rules::Key;
use crate::request::answers::QuestionKind;
use candidates::Candidates;
use info::Info;
use prefilter::{PolicyPrefilter, WebhookPrefilter};
use request_kind::RequestKind;

/// The part of an [`Engine`] that can match one kind of request. It may be shared between threads: only its
/// cache of outcomes changes.
#[derive(Debug)]
pub struct Plan {
    pub(crate) kind: RequestKind,
    /// Whether the caller answers questions about the time zones of its machine.
    pub(crate) asks_for_time_zones: bool,
    /// Whether the caller converts objects only when it is asked to.
    pub(crate) asks_for_conversions: bool,
    /// Whether reports begin with the incidents of their evaluations.
    pub(crate) reports_incidents: bool,
    /// Whether reports also have the evaluations that change nothing in the answer.
    pub(crate) traces: bool,
    /// Whether traces have the costs of evaluations.
    pub(crate) traces_costs: bool,
    /// False in the plain mode, which reads whole objects, has no prefilter and shares no results.
    pub(crate) shortcuts: bool,
    /// Whether a report stops before an evaluation that one of its patches may make stale (docs/reference/abi.md, "Mutations").
    pub(crate) is_lazy: bool,
    pub(crate) limits: CostLimits,
    /// The bytes that the evaluation of a policy with one param may take.
    pub(crate) memory_limit: usize,
    pub(crate) candidates: Candidates,
    /// The inputs that any of the expressions reads. The others are not prepared.
    pub(crate) reads: Reads,
    /// The shapes of the objects and the request in the record.
    pub(crate) shapes: Shapes,
    info: Info,
    /// `None` for webhooks, for traces, without shortcuts, and if it could not decide any policy.
    pub(crate) policy_prefilter: Option<PolicyPrefilter>,
    /// `None` for policies, without shortcuts, and if it could not decide any webhook.
    pub(crate) webhook_prefilter: Option<WebhookPrefilter>,
}

const _: () = {
    const fn shared<T: Send + Sync>() {}
    shared::<Plan>();
};

/// The part of a plan's key that describes the caller instead of the request.
#[derive(Deserialize)]
struct Caller {
    #[serde(default)]
    answers: Vec<String>,
    #[serde(default)]
    trace: bool,
    #[serde(default)]
    costs: bool,
    #[serde(default)]
    plain: bool,
    #[serde(default)]
    lazy: bool,
    #[serde(default)]
    incidents: bool,
    /// The hooks whose mutations are evaluated; `None` for all.
    #[serde(default)]
    mutating: Option<BTreeSet<u32>>,
}

impl Plan {
    /// Makes the plan for one kind of request. The key is JSON (docs/reference/abi.md, "Plan"). The error says how the key is
    /// malformed.
    pub fn new(engine: Arc<Engine>, key_json: &[u8]) -> Result<Plan, String> {
        let malformed = |error| format!("plan key: {error}");
        let key: Key = serde_json::from_slice(key_json).map_err(malformed)?;
        let caller: Caller = serde_json::from_slice(key_json).map_err(malformed)?;
        let mut matches = Matches::default();
        let mut candidates = Candidates::new(&engine, &key, &mut matches);
        if let Some(mutating) = &caller.mutating {
            candidates.omit_other_mutations(mutating);
        }
        let Matches { matches, versions } = matches;
        let mut reads = Reads::default();
        let mut projections = Projections::default();
        for (program, omits_mutations) in candidates.evaluated() {
            let instead = match (caller.plain, omits_mutations) {
                (true, _) => Some((Reads::ALL, Packed::whole())),
                (false, true) => Some(program.reads_of_conditions()),
                (false, false) => None,
            };
            reads |= instead.as_ref().map_or(program.reads, |(reads, _)| *reads);
            projections.merge(instead.as_ref().map_or(&program.projections, |(_, parts)| parts));
        }
        // Resource rules read the name, paramRefs the namespace.
        ["name", "namespace"].into_iter().for_each(|name| projections.request.add_whole(name));
        let shapes = projections.shapes();
        let kind = RequestKind::new(key, matches, !candidates.policies().is_empty());
        let plan = Plan {
            policy_prefilter: None,
            webhook_prefilter: None,
            shortcuts: !caller.plain,
            is_lazy: caller.lazy,
            limits: CostLimits::UPSTREAM,
            memory_limit: MEMORY_LIMIT,
            traces: caller.trace,
            traces_costs: caller.trace && caller.costs,
            info: Info::new(&kind, &candidates, versions, reads, projections, &caller),
            asks_for_time_zones: QuestionKind::TimeZone.is_among(&caller.answers),
            asks_for_conversions: QuestionKind::Convert.is_among(&caller.answers),
            reports_incidents: caller.incidents,
            kind,
            candidates,
            reads,
            shapes,
        };
        Ok(plan.with_prefilters(true))
    }

    /// With `shares`, a condition that several policies have is tested only once.
    fn with_prefilters(mut self, shares: bool) -> Plan {
        let limit = self.limits.expression;
        if self.shortcuts {
            self.webhook_prefilter = WebhookPrefilter::new(&self.kind, self.candidates.webhooks(), limit);
        }
        if self.shortcuts && !self.traces {
            self.policy_prefilter = PolicyPrefilter::new(&self.kind, self.candidates.policies(), limit, shares);
        }
        self.info.prefilter_bytes = self.policy_prefilter.as_ref().map_or(0, |it| it.prefilter.bytes())
            + self.webhook_prefilter.as_ref().map_or(0, |it| it.prefilter.bytes());
        self
    }

    /// The same plan, but each of upstream's cost limits and budgets is lowered to `most`. Small objects then reach the
    /// limits.
    #[must_use]
    pub fn with_cost_limit(self, most: u64) -> Plan {
        Plan { limits: CostLimits::at_most(most), ..self }.with_prefilters(true)
    }

    /// The same plan, but with a lower [limit of memory](celgate_cel::context::EvalContext::with_memory_limit) for each evaluation.
    #[must_use]
    pub fn with_memory_limit(self, bytes: usize) -> Plan {
        Plan { memory_limit: bytes, ..self }
    }

    /// The same plan, but its prefilter tests a condition that several policies have once for each of them. The results
    /// are the same. This is for benchmarks.
    #[must_use]
    pub fn without_sharing(self) -> Plan {
        self.with_prefilters(false)
    }

    /// What the caller must know about the plan, as JSON (docs/reference/abi.md, "Plan").
    pub fn info_json(&self) -> String {
        serde_json::to_string(&self.info).unwrap_or_default()
    }
}
