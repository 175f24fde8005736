//! Plans for the kinds of requests, made for the first request of each kind.

use std::collections::HashMap;
use std::sync::{Arc, PoisonError, RwLock};

use celgate_policy::Plan;
use celgate_policy::api::{MatchPolicy, MatchResources, NamedRule};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::catalog::Catalog;
use crate::error::Error;
use crate::params::Params;
use crate::request::{GroupVersionKind, GroupVersionResource, Operation, Request};
use crate::snapshot::Snapshot;

/// What requests of one kind have in common.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct Key {
    sent: (GroupVersionResource, GroupVersionKind),
    /// They differ from `sent` if the object was converted.
    given: (GroupVersionResource, GroupVersionKind),
    subresource: String,
    operation: Operation,
    namespaced: bool,
}

/// A plan of the core, with what the record of a request needs.
pub(crate) struct RequestPlan {
    pub(crate) plan: Plan,
    pub(crate) info: Info,
}

/// What the core says about a plan (docs/reference/abi.md, "Plan").
#[derive(Debug, Deserialize)]
pub(crate) struct Info {
    empty: bool,
    pub(crate) versions: Vec<GroupVersionKind>,
    params: Vec<u32>,
    pub(crate) needs: Needs,
    projections: Projections,
}

/// The parts of a request that policies read.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Needs {
    pub(crate) request: bool,
    pub(crate) object: bool,
    pub(crate) old_object: bool,
    pub(crate) namespace_object: bool,
    pub(crate) namespace_labels: bool,
    pub(crate) object_labels: bool,
}

#[derive(Debug, Deserialize)]
struct Projections {
    request: Value,
}

impl Info {
    /// Whether policies read the user.
    pub(crate) fn reads_user(&self) -> bool {
        let request = &self.projections.request;
        self.needs.request && (*request == true || !request["fields"]["userInfo"].is_null())
    }
}

/// Plans by the kind of request.
#[derive(Default)]
pub(crate) struct Plans(RwLock<HashMap<Key, Option<Arc<RequestPlan>>>>);

/// The number of plans that are kept. The kinds of requests come from clients.
const KEPT: usize = 10_000;

impl Plans {
    /// The plan for a request; `None` if no policy can match it.
    pub(crate) fn find(
        &self,
        request: &Request,
        snapshot: &Snapshot,
        catalog: &Catalog,
    ) -> Result<Option<Arc<RequestPlan>>, Error> {
        let key = Key {
            sent: (request.sent_resource().clone(), request.sent_kind().clone()),
            given: (request.resource.clone(), request.kind.clone()),
            subresource: request.sub_resource.clone(),
            operation: request.operation,
            namespaced: !request.namespace.is_empty(),
        };
        if let Some(plan) = self.0.read().unwrap_or_else(PoisonError::into_inner).get(&key) {
            return Ok(plan.clone());
        }
        let plan = key.plan(snapshot, catalog)?.map(Arc::new);
        let mut plans = self.0.write().unwrap_or_else(PoisonError::into_inner);
        if plans.len() >= KEPT {
            plans.clear();
        }
        plans.insert(key, plan.clone());
        Ok(plan)
    }
}

/// The resources that no policy applies to, by group and name: reviews, and what could block its own repair
/// (`pkg/kubeapiserver/admission/exclusion` of Kubernetes, and the plugin's own list).
const EXEMPT: [(&str, &str); 10] = [
    ("authentication.k8s.io", "selfsubjectreviews"),
    ("authentication.k8s.io", "tokenreviews"),
    ("authorization.k8s.io", "localsubjectaccessreviews"),
    ("authorization.k8s.io", "selfsubjectaccessreviews"),
    ("authorization.k8s.io", "selfsubjectrulesreviews"),
    ("authorization.k8s.io", "subjectaccessreviews"),
    ("admissionregistration.k8s.io", "validatingadmissionpolicies"),
    ("admissionregistration.k8s.io", "validatingadmissionpolicybindings"),
    ("admissionregistration.k8s.io", "mutatingadmissionpolicies"),
    ("admissionregistration.k8s.io", "mutatingadmissionpolicybindings"),
];

impl Key {
    fn plan(&self, snapshot: &Snapshot, catalog: &Catalog) -> Result<Option<RequestPlan>, Error> {
        let (resource, kind) = &self.sent;
        if EXEMPT.contains(&(&*resource.group, &*resource.resource)) {
            return Ok(None);
        }
        self.check_resource(catalog)?;
        if catalog.find(resource).is_none() {
            check_versions(resource, &self.subresource, &snapshot.constraints)?;
        }
        let mut equivalents: Vec<_> = catalog
            .equivalents(resource)
            .map(|served| json!({"resource": served.resource, "kind": served.kind}))
            .collect();
        let given = json!({"resource": self.given.0, "kind": self.given.1});
        if self.given.0 != *resource && !equivalents.contains(&given) {
            equivalents.push(given);
        }
        let key = json!({"resource": resource, "kind": kind, "subresource": self.subresource,
            "operation": self.operation, "namespaced": self.namespaced, "equivalents": equivalents});
        let plan = Plan::new(Arc::clone(&snapshot.engine), key.to_string().as_bytes()).map_err(Error::Internal)?;
        let info: Info = serde_json::from_str(&plan.info_json()).map_err(|error| Error::Internal(error.to_string()))?;
        if info.empty {
            return Ok(None);
        }
        for params in info.params.iter().filter_map(|number| snapshot.params.get(*number as usize)) {
            if matches!(params.params, Params::Unknown) {
                return Err(Error::UnknownParamKind { policy: params.policy.clone(), kind: params.kind.to_string() });
            }
        }
        Ok(Some(RequestPlan { plan, info }))
    }
}

impl Key {
    /// Checks that the API server has such requests. Otherwise a wrong name would silently match no policy.
    fn check_resource(&self, catalog: &Catalog) -> Result<(), Error> {
        let (resource, kind) = &self.sent;
        let is_object = self.subresource.is_empty();
        let reason = match catalog.find(resource) {
            Some(served) if served.namespaced && !self.namespaced => {
                format!("{resource} are namespaced, but the namespace is missing")
            }
            Some(served) if is_object && served.kind != *kind => {
                format!("{resource} are objects of {}, not of {kind}", served.kind)
            }
            None if catalog.knows_group(&resource.group) || is_object && catalog.of_kind(kind).is_some() => {
                format!("Kubernetes has no resource {resource} in version {}", resource.version)
            }
            _ => return Ok(()),
        };
        Err(Error::InvalidRequest(reason))
    }
}

/// Checks that it does not matter in which other versions an unknown resource is served. With `matchPolicy: Equivalent`,
/// rules for one version also match requests for others.
fn check_versions(
    resource: &GroupVersionResource,
    subresource: &str,
    constraints: &[MatchResources],
) -> Result<(), Error> {
    let has = |items: &[String], item: &str| items.iter().any(|other| other == "*" || other == item);
    let names = |rule: &&NamedRule| {
        let matches = |pattern: &String| {
            let (name, sub) = pattern.split_once('/').unwrap_or((pattern, ""));
            (name == "*" || name == resource.resource) && (sub == "*" || sub == subresource)
        };
        has(&rule.api_groups, &resource.group) && rule.resources.iter().any(matches)
    };
    for constraints in constraints.iter().filter(|constraints| constraints.match_policy == MatchPolicy::Equivalent) {
        for rules in [&constraints.resource_rules, &constraints.exclude_resource_rules] {
            let mut rules = rules.iter().filter(names).peekable();
            if rules.peek().is_some() && !rules.any(|rule| has(&rule.api_versions, &resource.version)) {
                return Err(Error::UnknownVersions {
                    resource: resource.to_string(),
                    version: resource.version.clone(),
                });
            }
        }
    }
    Ok(())
}
