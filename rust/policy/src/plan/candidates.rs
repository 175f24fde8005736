//! The policies or webhooks of an engine that can match one kind of request.

use std::collections::BTreeSet;

use super::policies::PlannedPolicy;
use super::webhooks::PlannedWebhook;
use crate::compile::Program;
use crate::engine::{Content, Engine};
use crate::matching::constraints::{Matches, PlannedConstraints};
use crate::matching::rules::Key;

/// In the order in which they are decided.
#[derive(Debug)]
pub(crate) enum Candidates {
    Policies(Box<[PlannedPolicy]>),
    Webhooks(Box<[PlannedWebhook]>),
}

impl Candidates {
    pub(super) fn new(engine: &Engine, key: &Key, matches: &mut Matches) -> Candidates {
        match &engine.0 {
            Content::Policies(policies) => {
                let planned = policies.hooks().iter().zip(0..);
                let planned =
                    planned.filter_map(|(hook, index)| PlannedPolicy::new(policies, index, hook, key, matches));
                Candidates::Policies(planned.collect())
            }
            Content::Webhooks(webhooks) => {
                let planned = webhooks.iter().zip(0..);
                let planned = planned.filter_map(|(webhook, index)| PlannedWebhook::new(index, webhook, key, matches));
                Candidates::Webhooks(planned.collect())
            }
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.policies().len() + self.webhooks().len()
    }

    /// The index in the engine of the candidate at this position.
    pub(crate) fn hook(&self, position: u32) -> Option<u32> {
        match self {
            Candidates::Policies(policies) => policies.get(position as usize).map(|planned| planned.index),
            Candidates::Webhooks(webhooks) => webhooks.get(position as usize).map(|planned| planned.index),
        }
    }

    pub(super) fn policies(&self) -> &[PlannedPolicy] {
        match self {
            Candidates::Policies(policies) => policies,
            Candidates::Webhooks(_) => &[],
        }
    }

    pub(super) fn webhooks(&self) -> &[PlannedWebhook] {
        match self {
            Candidates::Policies(_) => &[],
            Candidates::Webhooks(webhooks) => webhooks,
        }
    }

    /// The programs that are evaluated if their policy or webhook matches.
    pub(super) fn programs(&self) -> impl Iterator<Item = &Program> {
        self.evaluated().map(|(program, _)| program)
    }

    /// As [`Self::programs`], each with whether its mutations are omitted.
    pub(super) fn evaluated(&self) -> impl Iterator<Item = (&Program, bool)> {
        let policies = self.policies().iter().filter(|planned| !planned.bindings.is_empty() && planned.error.is_none());
        let webhooks = self.webhooks().iter().filter_map(PlannedWebhook::program).map(|program| (program, false));
        policies.map(|planned| (planned.policy.program(), planned.omits_mutations)).chain(webhooks)
    }

    /// Omits the mutations of all policies whose index in the engine is not in `mutating`.
    pub(super) fn omit_other_mutations(&mut self, mutating: &BTreeSet<u32>) {
        let Candidates::Policies(policies) = self else { return };
        for planned in policies {
            planned.omits_mutations =
                !planned.policy.program().mutations.is_empty() && !mutating.contains(&planned.index);
        }
    }

    pub(super) fn constraints(&self) -> impl Iterator<Item = &PlannedConstraints> {
        let bindings = self.policies().iter().flat_map(|planned| &planned.bindings).map(|binding| &binding.constraints);
        let policies = self.policies().iter().map(|planned| &planned.constraints);
        bindings.chain(policies).flatten().chain(self.webhooks().iter().map(|planned| &planned.constraints))
    }
}
