//! What the caller must know about a plan (docs/reference/abi.md, "Plan").

use serde::Serialize;

use super::Caller;
use super::candidates::Candidates;
use super::policies::PlannedPolicy;
use super::request_kind::RequestKind;
use crate::compile::projection::Projections;
use crate::compile::reads::Reads;
use crate::matching::constraints::{Match, PlannedConstraints};
use crate::matching::rules::{Kind, Resource};
use crate::request::answers::QuestionKind;

#[derive(Debug, Serialize)]
pub(super) struct Info {
    empty: bool,
    versions: Vec<Kind>,
    params: Vec<u32>,
    needs: Needs,
    projections: Projections,
    /// The resources and kinds for which webhooks can be called or objects changed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    matches: Vec<CalledFor>,
    /// The indices of a lazy plan's policies before which it never stops.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    independent: Vec<u32>,
    /// The number of policies, bindings and webhooks, by which a caller can estimate the plan's memory.
    entries: usize,
    /// An estimate of the prefilter's memory, unless that is small.
    #[serde(rename = "prefilterBytes", skip_serializing_if = "is_small")]
    pub(super) prefilter_bytes: usize,
}

fn is_small(bytes: &usize) -> bool {
    *bytes < 2 << 10
}

#[derive(Debug, Serialize)]
struct CalledFor {
    resource: Resource,
    kind: Kind,
}

/// The roots of the request record that the plan can read.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
struct Needs {
    request: bool,
    object: bool,
    old_object: bool,
    namespace_object: bool,
    namespace_labels: bool,
    object_labels: bool,
}

impl Info {
    pub(super) fn new(
        kind: &RequestKind,
        candidates: &Candidates,
        versions: Vec<Kind>,
        reads: Reads,
        projections: Projections,
        caller: &Caller,
    ) -> Info {
        // Unless an answer tells, the record must show whether the objects can be converted. Conversion to the requested
        // version is not expected to fail.
        let converts = !QuestionKind::Convert.is_among(&caller.answers)
            && candidates.programs().next().is_some()
            && versions.iter().any(|version| *version != kind.key.kind);
        let mutates = candidates.programs().any(|program| !program.mutations.is_empty());
        let called_for =
            |Match { resource, kind, .. }: &Match| CalledFor { resource: resource.clone(), kind: kind.clone() };
        let is_independent = |planned: &&PlannedPolicy| caller.lazy && planned.policy.program().is_independent();
        Info {
            empty: candidates.len() == 0,
            versions,
            params: param_sets(candidates.policies()),
            needs: Needs::new(candidates, reads, converts),
            projections,
            matches: if !candidates.webhooks().is_empty() || mutates || caller.trace {
                kind.matches.iter().map(called_for).collect()
            } else {
                Vec::new()
            },
            independent: candidates.policies().iter().filter(is_independent).map(|planned| planned.index).collect(),
            entries: candidates.len()
                + candidates.policies().iter().map(|planned| planned.bindings.len()).sum::<usize>(),
            prefilter_bytes: 0,
        }
    }
}

/// The indices of the param sets that the bindings choose from.
fn param_sets(policies: &[PlannedPolicy]) -> Vec<u32> {
    let uses = |planned: &&PlannedPolicy| planned.policy.param_kind().is_some() && planned.has_param_ref();
    let mut sets: Vec<u32> = policies.iter().filter(uses).filter_map(|planned| planned.params).collect();
    sets.sort_unstable();
    sets.dedup();
    sets
}

impl Needs {
    fn new(candidates: &Candidates, reads: Reads, converts: bool) -> Needs {
        Needs {
            request: reads.intersects(Reads::REQUEST | Reads::REQUEST_MATCH | Reads::AUTHORIZER)
                || candidates.constraints().any(PlannedConstraints::reads_name)
                || candidates.policies().iter().any(PlannedPolicy::reads_request_namespace),
            object: converts || reads.intersects(Reads::OBJECT),
            old_object: converts || reads.intersects(Reads::OLD_OBJECT),
            namespace_object: reads.intersects(Reads::NAMESPACE_OBJECT) && !candidates.policies().is_empty(),
            namespace_labels: candidates.constraints().any(PlannedConstraints::reads_namespace_labels),
            object_labels: candidates.constraints().any(PlannedConstraints::reads_object_labels),
        }
    }
}
