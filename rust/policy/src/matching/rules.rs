//! Matches resource rules with kinds of requests: `predicates/rules` and `matchesResourceRules` of upstream's
//! `policy/matching`.
//!
//! A plan knows everything about its requests except the object's name. The result is therefore a short list of
//! alternatives, which differ in the names that they apply to.

use std::fmt;

use serde::Deserialize;

use crate::api::{MatchPolicy, NamedRule, Scope};
use crate::encoding::varint::{Packer, Texts, Unpacker};

/// A group, version and resource.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Deserialize, serde::Serialize)]
pub struct Resource {
    /// The API group; empty for the core group.
    #[serde(default)]
    pub group: String,
    /// The API version.
    #[serde(default)]
    pub version: String,
    /// The resource, plural.
    #[serde(default)]
    pub resource: String,
}

/// As Go prints a `schema.GroupVersionResource`.
impl fmt::Display for Resource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}, Resource={}", self.group, self.version, self.resource)
    }
}

/// A group, version and kind.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Deserialize, serde::Serialize)]
pub struct Kind {
    /// The API group; empty for the core group.
    #[serde(default)]
    pub group: String,
    /// The API version.
    #[serde(default)]
    pub version: String,
    /// The kind.
    #[serde(default)]
    pub kind: String,
}

/// Resource rules in a compact form, in which policies and bindings keep them.
#[derive(Debug)]
pub struct Rules(Box<[u8]>);

/// One rule of [`Rules`].
struct Rule<'a> {
    scope: Scope,
    names: Texts<'a>,
    operations: Texts<'a>,
    groups: Texts<'a>,
    versions: Texts<'a>,
    resources: Texts<'a>,
}

impl Rules {
    /// Packs rules.
    pub fn new(rules: &[NamedRule]) -> Rules {
        let mut packer = Packer::default();
        for NamedRule { resource_names, operations, api_groups, api_versions, resources, scope } in rules {
            packer.number(*scope as usize);
            for texts in [resource_names, operations, api_groups, api_versions, resources] {
                packer.texts(texts);
            }
        }
        Rules(packer.finish())
    }

    /// Whether there are no rules.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn iter(&self) -> impl Iterator<Item = Rule<'_>> {
        let mut from = Unpacker::new(&self.0);
        std::iter::from_fn(move || {
            (!from.is_empty()).then(|| Rule {
                scope: [Scope::Cluster, Scope::Namespaced].get(from.number()).copied().unwrap_or(Scope::All),
                names: from.texts(),
                operations: from.texts(),
                groups: from.texts(),
                versions: from.texts(),
                resources: from.texts(),
            })
        })
    }
}

/// A kind of request, for which a plan is made (docs/reference/abi.md, "Plan").
#[derive(Debug, Clone, Default, Deserialize)]
pub struct Key {
    /// The requested resource.
    pub resource: Resource,
    /// The requested subresource.
    #[serde(default)]
    pub subresource: String,
    /// CREATE, UPDATE, DELETE or CONNECT.
    pub operation: String,
    /// Whether the request has a namespace.
    #[serde(default)]
    pub namespaced: bool,
    /// The kind of the request.
    pub kind: Kind,
    /// The other groups and versions of the resource, in upstream's order.
    #[serde(default)]
    pub equivalents: Vec<Equivalent>,
}

/// Another group or version of the requested resource.
#[derive(Debug, Clone, Default, Deserialize)]
pub struct Equivalent {
    /// The resource in this group and version.
    pub resource: Resource,
    /// Its kind; `None` if the REST mapper knows none.
    #[serde(default)]
    pub kind: Option<Kind>,
}

/// One of the possible outcomes for a kind of request. The first alternative that applies to the object's name decides.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Alternative {
    /// The names to which it applies; empty for all names.
    pub names: Box<[Box<str>]>,
    /// The resource and kind as which the request matches, or upstream's error.
    pub outcome: Result<(Resource, Kind), String>,
}

impl Alternative {
    /// Whether the alternative applies to an object of this name.
    pub fn applies(&self, name: &str) -> bool {
        self.names.is_empty() || self.names.iter().any(|candidate| **candidate == *name)
    }
}

/// The alternatives for one kind of request. One that applies to all names is the last.
pub fn alternatives(rules: &Rules, policy: MatchPolicy, key: &Key) -> Vec<Alternative> {
    let mut found = Vec::new();
    for rule in rules.iter().filter(|rule| matches(rule, key, &key.resource)) {
        if add(&mut found, &rule, Ok((key.resource.clone(), key.kind.clone()))) {
            return found;
        }
    }
    if policy == MatchPolicy::Exact {
        return found;
    }
    for rule in rules.iter() {
        for equivalent in key.equivalents.iter().filter(|equivalent| equivalent.resource != key.resource) {
            if !matches(&rule, key, &equivalent.resource) {
                continue;
            }
            let Some(kind) = equivalent.kind.as_ref().filter(|kind| **kind != Kind::default()) else {
                let error = format!("unable to convert to {}: unknown kind", equivalent.resource);
                found.push(Alternative { names: Box::default(), outcome: Err(error) });
                return found;
            };
            if add(&mut found, &rule, Ok((equivalent.resource.clone(), kind.clone()))) {
                return found;
            }
        }
    }
    found
}

/// Adds the alternative of a rule. Returns whether it applies to all names.
fn add(found: &mut Vec<Alternative>, rule: &Rule<'_>, outcome: Result<(Resource, Kind), String>) -> bool {
    let names: Box<[Box<str>]> = rule.names.clone().map(Box::from).collect();
    let all = names.is_empty();
    found.push(Alternative { names, outcome });
    all
}

/// Upstream's `rules.Matcher.Matches`. `resource` is the requested resource or an equivalent one.
fn matches(rule: &Rule<'_>, key: &Key, resource: &Resource) -> bool {
    scope(rule.scope, key.namespaced, resource)
        && exact_or_wildcard(&rule.operations, &key.operation)
        && exact_or_wildcard(&rule.groups, &resource.group)
        && exact_or_wildcard(&rule.versions, &resource.version)
        && rule.resources.clone().any(|pattern| resource_matches(pattern, &resource.resource, &key.subresource))
}

fn exact_or_wildcard(items: &Texts<'_>, requested: &str) -> bool {
    items.clone().any(|item| item == "*" || item == requested)
}

/// A request for a Namespace has the namespace's own name as its namespace, but Namespaces are cluster-scoped.
fn scope(scope: Scope, namespaced: bool, resource: &Resource) -> bool {
    let is_namespace = resource.group.is_empty() && resource.version == "v1" && resource.resource == "namespaces";
    match scope {
        Scope::All => true,
        Scope::Namespaced => namespaced && !is_namespace,
        Scope::Cluster => !namespaced || is_namespace,
    }
}

/// `a` matches no subresource. `a/*` matches `a` and all its subresources.
fn resource_matches(pattern: &str, resource: &str, subresource: &str) -> bool {
    let (res, sub) = pattern.split_once('/').unwrap_or((pattern, ""));
    (res == "*" || res == resource) && (sub == "*" || sub == subresource)
}

#[cfg(test)]
mod tests;
