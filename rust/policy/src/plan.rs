//! Plans: the policies or webhooks of a snapshot that can match one kind of request. A plan holds everything that can
//! be computed before the request is known.

pub(crate) mod candidates;
mod info;
pub(crate) mod policies;
pub(crate) mod prefilter;
pub(crate) mod request_kind;
pub(crate) mod webhooks;

use std::sync::Arc;

use celgate_cel::record::Shapes;
use serde::Deserialize;

use crate::compile::projection::Projections;
use crate::compile::reads::Reads;
use crate::engine::Engine;
use crate::matching::constraints::Matches;
use crate::matching::rules::Key;
use crate::request::answers;
use candidates::Candidates;
use info::Info;
use prefilter::{PolicyPrefilter, WebhookPrefilter};
use request_kind::RequestKind;

/// The part of an [`Engine`] that can match one kind of request. It is immutable and may be shared between threads.
#[derive(Debug)]
pub struct Plan {
    pub(crate) kind: RequestKind,
    /// Whether the caller answers questions about the time zones of its machine.
    pub(crate) asks_for_time_zones: bool,
    /// Whether reports also have the evaluations that change nothing in the answer.
    pub(crate) traces: bool,
    /// Whether traces have the costs of evaluations.
    pub(crate) traces_costs: bool,
    pub(crate) candidates: Candidates,
    /// The inputs that any of the expressions reads. The others are not prepared.
    pub(crate) reads: Reads,
    /// The shapes of the objects and the request in the record.
    pub(crate) shapes: Shapes,
    info: Info,
    /// `None` for webhooks, for traces, and if it could not decide any policy.
    pub(crate) policy_prefilter: Option<PolicyPrefilter>,
    /// `None` for policies, and if it could not decide any webhook.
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
}

impl Plan {
    /// Makes the plan for one kind of request. The key is JSON (docs/abi.md, "Plan"). The error says how the key is
    /// malformed.
    pub fn new(engine: Arc<Engine>, key_json: &[u8]) -> Result<Plan, String> {
        let malformed = |error| format!("plan key: {error}");
        let key: Key = serde_json::from_slice(key_json).map_err(malformed)?;
        let caller: Caller = serde_json::from_slice(key_json).map_err(malformed)?;
        let mut matches = Matches::default();
        let candidates = Candidates::new(&engine, &key, &mut matches);
        let Matches { matches, versions } = matches;
        let mut reads = Reads::default();
        let mut projections = Projections::default();
        for program in candidates.programs() {
            reads |= program.reads;
            projections.merge(&program.projections);
        }
        // Resource rules read the name, paramRefs the namespace.
        ["name", "namespace"].into_iter().for_each(|name| projections.request.add_whole(name));
        let shapes = projections.shapes();
        let kind = RequestKind::new(key, matches, !candidates.policies().is_empty());
        Ok(Plan {
            policy_prefilter: if caller.trace {
                None
            } else {
                PolicyPrefilter::new(&kind, candidates.policies(), true)
            },
            traces: caller.trace,
            traces_costs: caller.trace && caller.costs,
            webhook_prefilter: WebhookPrefilter::new(&kind, candidates.webhooks()),
            info: Info::new(&kind, &candidates, versions, reads, projections, caller.trace),
            asks_for_time_zones: answers::has_time_zones(&caller.answers),
            kind,
            candidates,
            reads,
            shapes,
        })
    }

    /// The same plan, but its prefilter tests a condition that several policies have once for each of them. The results
    /// are the same. This is for benchmarks.
    #[must_use]
    pub fn without_sharing(mut self) -> Plan {
        if !self.traces {
            self.policy_prefilter = PolicyPrefilter::new(&self.kind, self.candidates.policies(), false);
        }
        self
    }

    /// What the caller must know about the plan, as JSON (docs/abi.md, "Plan").
    pub fn info_json(&self) -> String {
        serde_json::to_string(&self.info).unwrap_or_default()
    }
}
