//! Snapshots of the objects that one admission plugin decides by.

use std::ops::Range;
use std::sync::Arc;

use crate::policy::{Binding, Policy};
use crate::webhook::Webhook;

/// A policy of a snapshot with its bindings (upstream's `PolicyHook`).
#[derive(Debug, Clone)]
pub struct Hook {
    /// The policy.
    pub policy: Arc<Policy>,
    /// Its bindings: a range of the engine's bindings.
    pub bindings: Range<u32>,
    /// The index of its param set; `None` if the policy has no paramKind.
    pub params: Option<u32>,
    /// The configuration error of the policy, which upstream reports for every request that matches.
    pub error: Option<String>,
    /// Whether its paramKind is namespaced.
    pub namespaced_params: bool,
}

/// An immutable snapshot of policies and bindings, or of webhooks.
#[derive(Debug)]
pub struct Engine(pub(crate) Content);

#[derive(Debug)]
pub(crate) enum Content {
    /// Static policies come first, then the others by name. The bindings of a policy are sorted by name.
    Policies(Policies),
    /// In upstream's order.
    Webhooks(Vec<Arc<Webhook>>),
}

#[derive(Debug)]
pub(crate) struct Policies {
    hooks: Vec<Hook>,
    bindings: Vec<Arc<Binding>>,
}

const _: () = {
    const fn shared<T: Send + Sync>() {}
    shared::<Engine>();
};

impl Engine {
    /// Makes a snapshot of policies. Parts of ranges that lie beyond the end of `bindings` are ignored.
    pub fn new(hooks: Vec<Hook>, bindings: Vec<Arc<Binding>>) -> Engine {
        Engine(Content::Policies(Policies { hooks, bindings }))
    }

    /// Makes a snapshot of webhooks.
    pub fn of_webhooks(webhooks: Vec<Arc<Webhook>>) -> Engine {
        Engine(Content::Webhooks(webhooks))
    }
}

impl Policies {
    pub(crate) fn hooks(&self) -> &[Hook] {
        &self.hooks
    }

    /// The bindings of a policy, with their indices.
    pub(crate) fn bindings(&self, hook: &Hook) -> impl Iterator<Item = (u32, &Arc<Binding>)> {
        let Range { start, end } = hook.bindings;
        (start..end).filter_map(|index| Some((index, self.bindings.get(index as usize)?)))
    }
}
