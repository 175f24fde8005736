//! Files of cases: `Case` of `go/testing/harness/case.go`.

use std::collections::BTreeMap;

use celgate_review::{
    Authorization, AuthorizationCheck, GroupVersionKind, GroupVersionResource, Operation, Request, UserInfo,
};
use serde::Deserialize;
use serde_json::{Value, json};

use super::expect::Expect;

/// A cluster with requests.
#[derive(Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub(crate) struct Case {
    pub(crate) policies: Vec<Value>,
    pub(crate) bindings: Vec<Value>,
    pub(crate) namespaces: Vec<Value>,
    pub(crate) r#static: Value,
    pub(crate) params: Vec<Value>,
    pub(crate) kinds: Vec<Kind>,
    pub(crate) allowed: Vec<String>,
    pub(crate) by_verb: bool,
    pub(crate) requests: Vec<Sent>,
    pub(crate) unordered: bool,
    pub(crate) stored: bool,
}

#[derive(Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Kind {
    api_version: String,
    pub(crate) kind: String,
    #[serde(default)]
    namespaced: bool,
}

#[derive(Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub(crate) struct Sent {
    pub(crate) name: String,
    pub(crate) changes: Vec<Change>,
    operation: Option<Operation>,
    object: Value,
    old_object: Value,
    options: Value,
    api_version: String,
    kind: String,
    resource_version: String,
    resource: String,
    subresource: String,
    namespace: Option<String>,
    object_name: Option<String>,
    dry_run: bool,
    pub(crate) ended: bool,
    kindless: bool,
    user: Option<User>,
    pub(crate) expect: Option<Expect>,
    pub(crate) differs: Value,
    /// The answers of other versions. These tests decide as the default one.
    #[serde(rename = "since")]
    _since: Value,
    #[serde(rename = "until")]
    _until: Value,
    /// Cases in which a service fails are left out.
    #[serde(rename = "outage")]
    _outage: Value,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Change {
    pub(crate) apply: Value,
    pub(crate) delete: Value,
    unseen: bool,
    pub(crate) r#static: Value,
    pub(crate) kinds: Option<Vec<Kind>>,
}

/// Go's `user.DefaultInfo`.
#[derive(Clone, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(crate) struct User {
    #[serde(alias = "name")]
    pub(crate) name: String,
    #[serde(rename = "UID", alias = "uid")]
    uid: String,
    #[serde(alias = "groups")]
    groups: Vec<String>,
    #[serde(alias = "extra")]
    extra: BTreeMap<String, Vec<String>>,
}

/// The kinds without a namespace, as `objects.go` has them.
const CLUSTER_SCOPED: [&str; 13] = [
    "Namespace",
    "Node",
    "PersistentVolume",
    "StorageClass",
    "ClusterRole",
    "ClusterRoleBinding",
    "CustomResourceDefinition",
    "MutatingWebhookConfiguration",
    "ValidatingWebhookConfiguration",
    "ValidatingAdmissionPolicy",
    "ValidatingAdmissionPolicyBinding",
    "PriorityClass",
    "RuntimeClass",
];

/// `UnsafeGuessKindToResource` of apimachinery.
fn resource_of(kind: &str) -> String {
    let name = kind.to_lowercase();
    match name.as_bytes().last() {
        Some(b's') => name + "es",
        Some(b'y') => name.trim_end_matches('y').to_owned() + "ies",
        _ => name + "s",
    }
}

fn definition(Kind { api_version, kind, namespaced }: &Kind) -> Value {
    let (group, version) = api_version.split_once('/').unwrap();
    let plural = resource_of(kind);
    json!({"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
        "metadata": {"name": format!("{plural}.{group}")},
        "spec": {"group": group, "scope": if *namespaced { "Namespaced" } else { "Cluster" },
            "names": {"plural": plural, "kind": kind}, "versions": [{"name": version, "served": true}]}})
}

impl Case {
    /// The objects of the cluster.
    pub(crate) fn objects(&self) -> Vec<Value> {
        let with_kind = |object: &Value, api_version: &str, kind: &str| {
            let mut object = object.clone();
            (object["apiVersion"], object["kind"]) = (api_version.into(), kind.into());
            object
        };
        let registration = "admissionregistration.k8s.io/v1";
        let mut bindings = self.bindings.clone();
        if bindings.is_empty() {
            bindings.extend(self.policies.iter().map(|policy| {
                let name = &policy["metadata"]["name"];
                json!({"metadata": {"name": name}, "spec": {"policyName": name, "validationActions": ["Deny"]}})
            }));
        }
        let mut objects: Vec<Value> = self.kinds.iter().map(definition).collect();
        objects.extend(self.policies.iter().map(|object| with_kind(object, registration, "ValidatingAdmissionPolicy")));
        objects
            .extend(bindings.iter().map(|object| with_kind(object, registration, "ValidatingAdmissionPolicyBinding")));
        objects.extend(self.namespaces.iter().map(|object| with_kind(object, "v1", "Namespace")));
        objects.extend(self.params.clone());
        objects.iter_mut().for_each(default);
        objects
    }

    /// What answers authorization checks.
    pub(crate) fn authorizer(&self) -> impl Fn(&AuthorizationCheck) -> Authorization + use<> {
        let (allowed, by_verb) = (self.allowed.clone(), self.by_verb);
        move |check| {
            let user = &check.user.username;
            let path = check.path.clone().unwrap_or_default();
            if by_verb {
                return match check.verb.as_str() {
                    "allow" => Authorization::allow().because(format!("allowed {}", check.resource)),
                    "deny" => Authorization::deny(format!("denied {user}")),
                    "explode" => Authorization::error(format!("no answer for {}{path}", check.resource)),
                    _ => Authorization::no_opinion(""),
                };
            }
            let text = match &check.path {
                Some(path) => format!("{user} {} {path}", check.verb),
                None => format!("{user} {} {}/{}", check.verb, check.group, check.resource),
            };
            match check.verb.as_str() {
                "explode" => Authorization::error("down"),
                _ if allowed.contains(&text) => Authorization::allow(),
                _ => Authorization::no_opinion(format!("no rule for {text}")),
            }
        }
    }
}

/// The default that the API server sets before it stores a binding.
fn default(object: &mut Value) {
    if let Some(param_ref) = object.pointer_mut("/spec/paramRef").filter(|param_ref| param_ref.is_object())
        && param_ref["parameterNotFoundAction"].is_null()
    {
        param_ref["parameterNotFoundAction"] = "Deny".into();
    }
}

impl Change {
    /// Changes the objects of a cluster.
    pub(crate) fn apply_to(&self, objects: &mut Vec<Value>) {
        let is_same = |a: &Value, b: &Value| {
            ["/kind", "/metadata/namespace", "/metadata/name"].iter().all(|part| a.pointer(part) == b.pointer(part))
        };
        for changed in [&self.apply, &self.delete].into_iter().filter(|object| !object.is_null()) {
            objects.retain(|object| !is_same(object, changed));
        }
        if !self.apply.is_null() {
            let mut object = self.apply.clone();
            default(&mut object);
            objects.push(object);
        }
        if let Some(kinds) = &self.kinds {
            objects.retain(|object| object["kind"] != "CustomResourceDefinition");
            objects.extend(kinds.iter().map(definition));
        }
    }
}

impl Sent {
    /// The request, as `CaseRequest.Request` makes it.
    pub(crate) fn request(&self) -> Request {
        let mut object = if self.object.is_null() { self.old_object.clone() } else { self.object.clone() };
        let text = |object: &Value, name: &str| object[name].as_str().unwrap_or_default().to_owned();
        if object.is_null() || object["metadata"].is_null() {
            object = json!({"apiVersion": self.api_version, "kind": self.kind, "metadata": {}});
        }
        let (api_version, kind) = (text(&object, "apiVersion"), text(&object, "kind"));
        let namespaced = !CLUSTER_SCOPED.contains(&kind.as_str());
        let mut objects = [self.object.clone(), self.old_object.clone()];
        if namespaced && object["metadata"]["namespace"].is_null() {
            object["metadata"]["namespace"] = "default".into();
            // Only the first object gets the namespace.
            if let Some(subject) = objects.iter_mut().find(|object| object["metadata"].is_object()) {
                subject["metadata"]["namespace"] = "default".into();
            }
        }
        let mut request = Request::new(Operation::Create, &api_version, &resource_of(&kind), object).unwrap();
        [request.object, request.old_object] = objects;
        request.options = self.options.clone();
        request.operation = self.operation.unwrap_or(Operation::Create);
        if !self.kind.is_empty() {
            request.kind = GroupVersionKind::new(&self.api_version, &self.kind);
        }
        if !self.resource.is_empty() {
            let version = if self.resource_version.is_empty() { &self.api_version } else { &self.resource_version };
            request.resource = GroupVersionResource::new(version, &self.resource);
        }
        if let Some(namespace) = &self.namespace {
            request.namespace = namespace.clone();
        }
        if let Some(name) = &self.object_name {
            request.name = name.clone();
        }
        (request.sub_resource, request.dry_run) = (self.subresource.clone(), self.dry_run);
        request.user_info = UserInfo::default();
        match self.user.clone() {
            Some(User { name, uid, groups, extra }) => {
                (request.user_info.username, request.user_info.uid) = (name, uid);
                (request.user_info.groups, request.user_info.extra) = (groups, extra);
            }
            None => {
                request.user_info.username = "alice".to_owned();
                request.user_info.groups = vec!["developers".to_owned(), "system:authenticated".to_owned()];
            }
        }
        request
    }
}
