//! Writes the record of a request (docs/reference/record-format.md, "The request record").

use std::collections::HashMap;
use std::sync::LazyLock;

use serde_json::{Value, json};

use crate::error::Error;
use crate::plan::{Needs, RequestPlan};
use crate::record::{Mismatch, Writer};
use crate::request::{Operation, Request};
use crate::types::{self, Type};

const REQUEST: usize = 0;
const NAMESPACE: usize = 1;
const LABELS: usize = 2;
const OLD_LABELS: usize = 3;
const NAMESPACE_LABELS: usize = 4;
const VERSIONS: usize = 5;

static LABELS_TYPE: LazyLock<Type> = LazyLock::new(|| Type::Map(Box::new(Type::String)));
static NAMESPACE_TYPE: Type = Type::Struct("core/v1.Namespace");
static REQUEST_TYPE: Type = Type::Struct("admission/v1.AdmissionRequest");
static NO_LABELS: LazyLock<Value> = LazyLock::new(|| Value::Object(serde_json::Map::new()));

/// The record of a request, with what its plan needs. Parts that are left out are asked for.
pub(crate) fn encode(
    request: &Request,
    plan: &RequestPlan,
    namespaces: &HashMap<String, Value>,
) -> Result<Vec<u8>, Error> {
    let needs = &plan.info.needs;
    check(request, plan)?;
    let attributes = if needs.request { attributes(request) } else { Value::Null };
    let mut writer = Writer::new(VERSIONS + 2 * plan.info.versions.len());
    let wrong = |mismatch: Mismatch<'_>, object: &Value| Error::object(object, mismatch.describe(object));
    if needs.request {
        writer
            .object(REQUEST, &attributes, &REQUEST_TYPE)
            .map_err(|mismatch| Error::InvalidRequest(mismatch.describe(&attributes)))?;
    }
    encode_namespace(&mut writer, request, needs, namespaces)?;
    let kind = request.kind.api_version();
    let ty = types::of_kind(&kind, &request.kind.kind);
    for (root, object) in [(LABELS, &request.object), (OLD_LABELS, &request.old_object)] {
        match labels(object, ty) {
            Some(labels) if needs.object_labels => {
                writer.object(root, labels, &LABELS_TYPE).map_err(|mismatch| wrong(mismatch, object))?;
            }
            _ => writer.null(root),
        }
    }
    for version in 0..plan.info.versions.len() {
        let objects = [(needs.object, &request.object), (needs.old_object, &request.old_object)];
        for (root, (needed, object)) in (VERSIONS + 2 * version..).zip(objects) {
            if needed && !object.is_null() {
                writer.object(root, object, ty).map_err(|mismatch| wrong(mismatch, object))?;
            } else {
                writer.null(root);
            }
        }
    }
    Ok(writer.finish())
}

/// Checks that the request has what an API server's requests have, as far as policies read it.
fn check(request: &Request, plan: &RequestPlan) -> Result<(), Error> {
    let needs = &plan.info.needs;
    let missing = |what: &str| Err(Error::InvalidRequest(format!("a policy reads {what}, which is missing")));
    let (object, old_object) = (request.object.is_null(), request.old_object.is_null());
    match request.operation {
        Operation::Create | Operation::Update | Operation::Connect if needs.object && object => {
            return missing("the object");
        }
        Operation::Update | Operation::Delete if needs.old_object && old_object => return missing("oldObject"),
        _ => {}
    }
    for object in [&request.object, &request.old_object] {
        if !object.is_null() && (object["apiVersion"].is_null() || object["kind"].is_null()) {
            return missing("apiVersion and kind of the object");
        }
    }
    if plan.info.reads_user() && request.user_info.username.is_empty() {
        return missing("the user (userInfo.username)");
    }
    if (needs.object || needs.old_object)
        && let Some(wanted) = plan.info.versions.iter().find(|version| **version != request.kind)
    {
        return Err(Error::MissingConversion { wanted: wanted.to_string(), given: request.kind.to_string() });
    }
    Ok(())
}

/// The request as expressions see it (upstream's `CreateAdmissionRequest`). The core adds kind and resource, and the
/// objects are not in it.
fn attributes(request: &Request) -> Value {
    json!({
        "uid": "",
        "subResource": request.sub_resource,
        "requestKind": request.sent_kind(),
        "requestResource": request.sent_resource(),
        "requestSubResource": request.sub_resource,
        "name": request.name,
        "namespace": request.namespace,
        "operation": request.operation,
        "userInfo": request.user_info,
        "dryRun": request.dry_run,
        "options": request.options,
    })
}

fn encode_namespace<'v>(
    writer: &mut Writer<'v>,
    request: &'v Request,
    needs: &Needs,
    namespaces: &'v HashMap<String, Value>,
) -> Result<(), Error> {
    let namespace = namespaces.get(&request.namespace);
    let wrong = |mismatch: Mismatch<'_>| {
        let named = json!({"kind": "Namespace", "metadata": {"name": request.namespace}});
        Error::object(&named, mismatch.describe(mismatch.value))
    };
    let is_namespace = request.sent_kind().kind == "Namespace" && request.sent_kind().api_version() == "v1";
    match namespace {
        _ if request.namespace.is_empty() || is_namespace || !needs.namespace_object => writer.null(NAMESPACE),
        Some(namespace) => writer.object(NAMESPACE, namespace, &NAMESPACE_TYPE).map_err(wrong)?,
        None => {}
    }
    // No lister has the labels of a namespace that is just being written.
    let is_own = request.sent_resource().resource == "namespaces"
        && request.sub_resource.is_empty()
        && matches!(request.operation, Operation::Create | Operation::Update);
    let labels = if is_own { Some(&request.object) } else { namespace };
    if let Some(labels) = labels.and_then(|object| labels_of(object)).filter(|_| needs.namespace_labels) {
        writer.object(NAMESPACE_LABELS, labels, &LABELS_TYPE).map_err(wrong)?;
    }
    Ok(())
}

/// The labels that objectSelectors see; `None` for no object, and for one without metadata.
fn labels<'v>(object: &'v Value, ty: &Type) -> Option<&'v Value> {
    if let Type::Struct(name) = ty
        && !types::structure(name).fields.iter().any(|field| field.name == "metadata")
    {
        return None;
    }
    labels_of(object)
}

fn labels_of(object: &Value) -> Option<&Value> {
    let labels = object.pointer("/metadata/labels").filter(|labels| !labels.is_null());
    (!object.is_null()).then(|| labels.unwrap_or(&NO_LABELS))
}
