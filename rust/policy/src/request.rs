//! The request record (docs/reference/record-format.md, "The request record") as evaluations read it.

pub(crate) mod answers;
pub(crate) mod host;
mod time_zones;

use std::cell::RefCell;

use bumpalo::Bump;
use celgate_cel::record::{Record, Tag};
use celgate_cel::value::Value;

use crate::error::InvalidRequest;
use crate::params::ValueLabels;
use answers::{Answer, Answers, Pending, QuestionKind};
use host::RequestHost;

pub(crate) use answers::Unanswered;

pub(crate) const ATTRIBUTES: u32 = 0;
pub(crate) const NAMESPACE: u32 = 1;
pub(crate) const LABELS: u32 = 2;
pub(crate) const OLD_LABELS: u32 = 3;
pub(crate) const NAMESPACE_LABELS: u32 = 4;
pub(crate) const VERSIONS: u32 = 5;

/// A request with the answers to questions about it. The roots of the record are read once, for all policies.
pub(crate) struct RequestView<'a> {
    arena: &'a Bump,
    pub(crate) record: &'a Record<'a>,
    attributes: Value<'a>,
    name: &'a str,
    namespace: &'a str,
    /// The labels of `object` and `oldObject`; `None` for an object that is null.
    object_labels: [Option<ValueLabels<'a>>; 2],
    namespace_labels: Root<'a>,
    namespace_object: Root<'a>,
    versions: &'a [Objects<'a>],
    pub(crate) host: RequestHost<'a>,
}

/// `object` and `oldObject` in one version, or the error of their conversion.
type Objects<'a> = Result<(Value<'a>, Value<'a>), &'a str>;

/// A root of the record about the namespace, or the error of its look-up. `None` if the caller must be asked for it.
type Root<'a> = Option<Result<Value<'a>, &'a str>>;

/// A string field of the request; empty if it is absent or null.
pub(crate) fn text<'a>(attributes: Option<Value<'a>>, name: &str) -> Result<&'a str, InvalidRequest> {
    match attributes {
        None => Ok(""),
        Some(Value::Record(fields)) if !fields.is_list() => match fields.field(name) {
            None | Some(Value::Null) => Ok(""),
            Some(Value::String(text)) => Ok(text),
            Some(_) => Err(InvalidRequest::new(format!("request.{name} is not a string"))),
        },
        Some(_) => Err(InvalidRequest::new("root 0 is not the request")),
    }
}

/// Whether a record has neither `object` nor `oldObject` in a version of the plan.
#[inline]
pub(crate) fn lacks_version(record: &Record<'_>, version: u32) -> bool {
    let object = VERSIONS + version * 2;
    record.root_tag(object) == Tag::Absent && record.root_tag(object + 1) == Tag::Absent
}

impl<'a> RequestView<'a> {
    pub(crate) fn new(
        arena: &'a Bump,
        record: &'a Record<'a>,
        answers: &'a Answers,
        pending: &'a RefCell<Pending>,
    ) -> Result<RequestView<'a>, InvalidRequest> {
        let attributes = record.root(ATTRIBUTES);
        let labels = |root| match record.root(root) {
            None | Some(Value::Null) => None,
            labels => Some(ValueLabels(labels)),
        };
        let result = |root| match record.root(root) {
            Some(Value::Error(error)) => Some(Err(error.message)),
            value => value.map(Ok),
        };
        let version = |number: u32| {
            let first = VERSIONS + number * 2;
            let root = |root: u32| record.root(root).unwrap_or(Value::Null);
            // Upstream converts oldObject first.
            match (root(first), root(first + 1)) {
                (_, Value::Error(error)) | (Value::Error(error), _) => Err(error.message),
                both => Ok(both),
            }
        };
        Ok(RequestView {
            arena,
            record,
            attributes: attributes.unwrap_or(Value::Null),
            name: text(attributes, "name")?,
            namespace: text(attributes, "namespace")?,
            object_labels: [labels(LABELS), labels(OLD_LABELS)],
            namespace_labels: result(NAMESPACE_LABELS),
            namespace_object: result(NAMESPACE),
            versions: arena
                .alloc_slice_fill_iter((0..record.roots().saturating_sub(VERSIONS).div_ceil(2)).map(version)),
            host: RequestHost { answers, pending },
        })
    }

    /// The object's name; empty if the server will generate it.
    #[inline]
    pub(crate) fn name(&self) -> &'a str {
        self.name
    }

    /// The request's namespace; empty for a cluster-scoped resource.
    pub(crate) fn namespace(&self) -> &'a str {
        self.namespace
    }

    /// The AdmissionRequest without `kind` and `resource`.
    pub(crate) fn attributes(&self) -> Value<'a> {
        self.attributes
    }

    /// The labels of `object` and `oldObject`, of those that are not null.
    #[inline]
    pub(crate) fn object_labels(&self) -> impl Iterator<Item = &ValueLabels<'a>> {
        self.object_labels.iter().flatten()
    }

    /// Whether the record has the labels of the namespace, so that the caller need not be asked.
    pub(crate) fn has_namespace_labels(&self) -> bool {
        matches!(self.namespace_labels, Some(Ok(_)))
    }

    /// The labels for namespaceSelectors, or upstream's error about them.
    #[inline]
    pub(crate) fn namespace_labels(&self) -> Result<Result<ValueLabels<'a>, &'a str>, Unanswered> {
        let labels = match self.namespace_labels {
            Some(labels) => labels,
            None => self.answered_namespace(1)?,
        };
        Ok(labels.map(|labels| ValueLabels(Some(labels))))
    }

    /// The full Namespace object, or the error of its look-up. It is null if the caller found the namespace but no
    /// policy reads it.
    #[inline]
    pub(crate) fn namespace_object(&self) -> Result<Result<Value<'a>, &'a str>, Unanswered> {
        match self.namespace_object {
            Some(namespace) => Ok(namespace),
            None => self.answered_namespace(0),
        }
    }

    fn answered_namespace(&self, root: u32) -> Result<Result<Value<'a>, &'a str>, Unanswered> {
        match self.host.answer(QuestionKind::Namespace, "")? {
            Answer::Namespace(Ok(record)) => {
                let record: &'a Record<'a> = self.arena.alloc(record.as_record());
                Ok(Ok(record.root(root).unwrap_or(Value::Null)))
            }
            Answer::Namespace(Err(error)) => Ok(Err(error)),
            _ => Err(Unanswered),
        }
    }

    /// `object` and `oldObject` in a version of the plan, or the error of their conversion.
    #[inline]
    pub(crate) fn objects(&self, version: u32) -> Objects<'a> {
        self.versions.get(version as usize).copied().unwrap_or(Ok((Value::Null, Value::Null)))
    }

    /// `object` and `oldObject` in a version of the plan, as plain values.
    pub(crate) fn plain_objects(&self, version: u32) -> (Value<'a>, Value<'a>) {
        let record: &'a Record<'a> = self.arena.alloc(self.record.plain());
        let root = |root| record.root(VERSIONS + version * 2 + root).unwrap_or(Value::Null);
        (root(0), root(1))
    }
}
