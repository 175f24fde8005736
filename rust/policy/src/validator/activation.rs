//! The variables that expressions read: upstream's `evaluationActivation`. Most of them are the same for all policies
//! that match a request in the same way. They are prepared once for these.

use std::cell::OnceCell;

use bumpalo::Bump;
use celgate_cel::record::Edit;
#[cfg(doc)]
use celgate_cel::record::Record;
use celgate_cel::value::Value;

use crate::compile::inputs::Activation;
use crate::compile::reads::Reads;
use crate::matching::constraints::Match;
use crate::matching::rules::{Kind, Resource};
use crate::plan::Plan;
use crate::request::{RequestView, Unanswered};

/// The kinds of expressions of a policy. Each kind sees other variables.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ExpressionKind {
    /// matchConditions see the requested resource, but the matched kind. Their namespaceObject is null.
    MatchConditions,
    Validations,
    /// messageExpressions have no authorizer.
    MessageExpressions,
    /// auditAnnotations see the whole namespace. They have no authorizer.
    AuditAnnotations,
    /// Mutations see the whole namespace.
    Mutations,
    /// The same, but `object` and `oldObject` are plain values ([`Record::plain`]). Upstream reads them in this way until
    /// the first evaluation of match conditions.
    PlainMutations,
}

impl ExpressionKind {
    /// Whether these expressions can read `authorizer`.
    pub(crate) fn has_authorizer(self) -> bool {
        !matches!(self, ExpressionKind::MessageExpressions | ExpressionKind::AuditAnnotations)
    }
}

/// A request as one match of the plan sees it, for all policies with that match.
pub(crate) struct MatchedRequest<'a> {
    arena: &'a Bump,
    pub(crate) plan: &'a Plan,
    pub(crate) request: &'a RequestView<'a>,
    matched: &'a Match,
    /// `object` and `oldObject` in the matched version.
    objects: (Value<'a>, Value<'a>),
    /// The full Namespace, or null.
    namespace: Value<'a>,
    /// One activation for each kind of expression, in the order of [`ExpressionKind`].
    inputs: [OnceCell<&'a Activation<'a>>; 6],
}

impl<'a> MatchedRequest<'a> {
    pub(crate) fn new(
        arena: &'a Bump,
        plan: &'a Plan,
        request: &'a RequestView<'a>,
        matched: &'a Match,
    ) -> Result<MatchedRequest<'a>, Unanswered> {
        let namespace = match plan.kind.has_namespace_object {
            true => request.namespace_object()?.unwrap_or(Value::Null),
            false => Value::Null,
        };
        Ok(MatchedRequest {
            arena,
            plan,
            request,
            matched,
            objects: request.objects(matched.version).unwrap_or((Value::Null, Value::Null)),
            namespace,
            inputs: Default::default(),
        })
    }

    /// The activation for a policy that reads neither params nor the authorizer nor variables.
    pub(crate) fn inputs(&self, kind: ExpressionKind) -> &'a Activation<'a> {
        let [conditions, validations, messages, annotations, mutations, plain] = &self.inputs;
        let made = match kind {
            ExpressionKind::MatchConditions => conditions,
            ExpressionKind::Validations => validations,
            ExpressionKind::MessageExpressions => messages,
            ExpressionKind::AuditAnnotations => annotations,
            ExpressionKind::Mutations => mutations,
            ExpressionKind::PlainMutations => plain,
        };
        made.get_or_init(|| self.arena.alloc(self.make(kind)))
    }

    fn make(&self, kind: ExpressionKind) -> Activation<'a> {
        let null = Some(Value::Null);
        let authorizer = if kind.has_authorizer() { null } else { None };
        let (request, namespace) = match kind {
            ExpressionKind::MatchConditions => (self.request_as(&self.plan.kind.key.resource), Value::Null),
            ExpressionKind::Validations | ExpressionKind::MessageExpressions => {
                (self.matched_request(), self.visible_namespace())
            }
            ExpressionKind::AuditAnnotations | ExpressionKind::Mutations | ExpressionKind::PlainMutations => {
                (self.matched_request(), self.namespace)
            }
        };
        // In the order of `Input::NAMES`.
        let (object, old_object) = match kind {
            ExpressionKind::PlainMutations => self.request.plain_objects(self.matched.version),
            _ => self.objects,
        };
        [Some(object), Some(old_object), null, Some(request), Some(namespace), authorizer, authorizer, null]
    }

    /// `request` with the matched resource.
    fn matched_request(&self) -> Value<'a> {
        self.request_as(&self.matched.resource)
    }

    /// `request` with this resource and the matched kind: upstream's `CreateAdmissionRequest`.
    fn request_as(&self, resource: &Resource) -> Value<'a> {
        let Kind { group, version, kind } = &self.matched.kind;
        match self.request.attributes() {
            Value::Record(fields) if self.plan.reads.intersects(Reads::REQUEST_MATCH) => fields.with_edits(
                self.arena,
                &[
                    Edit::Add("kind", &[("group", group.as_str()), ("version", version), ("kind", kind)]),
                    Edit::Add(
                        "resource",
                        &[("group", &resource.group), ("version", &resource.version), ("resource", &resource.resource)],
                    ),
                ],
            ),
            attributes => attributes,
        }
    }

    /// `namespaceObject` as validations see it: upstream's `CreateNamespaceObject`, which drops some of the metadata.
    fn visible_namespace(&self) -> Value<'a> {
        match self.namespace {
            Value::Record(fields) if self.plan.reads.intersects(Reads::NAMESPACE_WHOLE) => fields.with_edits(
                self.arena,
                &[
                    Edit::Drop("kind"),
                    Edit::Drop("apiVersion"),
                    Edit::DropInner("metadata", &["managedFields", "ownerReferences", "selfLink"]),
                ],
            ),
            namespace => namespace,
        }
    }
}
