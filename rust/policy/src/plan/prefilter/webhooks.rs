//! Finds the webhooks whose match conditions have a known result, without evaluating them.

use celgate_cel::prefilter::{Builder, CompiledPredicate, Prefilter, Session, SlotCache};
use celgate_cel::record::Record;
use celgate_cel::regex::Patterns;

use super::predicates::conditions;
use crate::plan::request_kind::RequestKind;
use crate::plan::webhooks::PlannedWebhook;

/// The prefilter of a plan's webhooks.
#[derive(Debug)]
pub(crate) struct WebhookPrefilter {
    pub(crate) prefilter: Prefilter,
    /// By the position of the webhook in the plan; `None` for a webhook that is always evaluated.
    webhooks: Box<[Option<CompiledPredicate>]>,
}

impl WebhookPrefilter {
    /// `None` if it could not decide any webhook. `limit` is the cost limit of an expression.
    pub(crate) fn new(kind: &RequestKind, webhooks: &[PlannedWebhook], limit: u64) -> Option<WebhookPrefilter> {
        let mut builder = Builder::default();
        let indices: Vec<_> = webhooks.iter().map(|webhook| add(&mut builder, kind, webhook, limit)).collect();
        if indices.iter().all(Option::is_none) {
            return None;
        }
        let (prefilter, predicates) = builder.build(true)?;
        let predicate = |number: Option<usize>| predicates.get(number?).copied().flatten();
        Some(WebhookPrefilter { prefilter, webhooks: indices.into_iter().map(predicate).collect() })
    }

    /// Begins a session for one request.
    pub(crate) fn session<'l>(
        &'l self,
        record: &'l Record<'l>,
        cache: &'l mut SlotCache,
        patterns: &'l Patterns,
    ) -> WebhookSession<'l> {
        WebhookSession { session: self.prefilter.session(record, cache).keeping(patterns), webhooks: &self.webhooks }
    }
}

/// The prefilter at work on one request.
pub(crate) struct WebhookSession<'l> {
    session: Session<'l>,
    webhooks: &'l [Option<CompiledPredicate>],
}

impl WebhookSession<'_> {
    /// Whether all conditions of a webhook are true. False means that one condition is false and none before it failed.
    /// `None` if the result is not known.
    #[inline]
    pub(crate) fn conditions_hold(&mut self, position: usize) -> Option<bool> {
        self.session.eval(self.webhooks.get(position)?.as_ref()?)
    }
}

fn add(builder: &mut Builder, kind: &RequestKind, webhook: &PlannedWebhook, limit: u64) -> Option<usize> {
    conditions(builder, kind, (webhook.program()?, &webhook.constraints), false, limit)
}
