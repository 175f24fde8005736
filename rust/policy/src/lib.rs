//! Decides admission requests exactly as kube-apiserver does: whether ValidatingAdmissionPolicies admit them, which
//! patches MutatingAdmissionPolicies make, and which webhooks of a ValidatingWebhookConfiguration are called.
//!
//! Programs that have their requests in JSON use the crate `celgate-review`, which is on top of this one.
//!
//! ```
//! use std::sync::Arc;
//!
//! use celgate_policy::{Binding, Engine, Hook, Outcome, Plan, Policy, Scratch};
//! use celgate_testkit::{report, request::Request};
//! use serde_json::json;
//!
//! let policy = json!({"metadata": {"name": "no-host-network"}, "spec": {
//!     "matchConstraints": {"resourceRules": [
//!         {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]},
//!     ]},
//!     "validations": [{"expression": "!has(object.spec.hostNetwork)", "message": "no host network"}],
//! }});
//! let binding = json!({"metadata": {"name": "everywhere"}, "spec": {"policyName": "no-host-network"}});
//! let hook = Hook {
//!     policy: Arc::new(Policy::from_json(policy.to_string().as_bytes())?),
//!     bindings: 0..1,
//!     params: None,
//!     error: None,
//!     namespaced_params: false,
//! };
//! let binding = Binding::from_json(binding.to_string().as_bytes())?;
//! let engine = Engine::new(vec![hook], vec![Arc::new(binding)]);
//!
//! // One plan serves all requests of a kind.
//! let key = json!({"operation": "CREATE", "namespaced": true, "resource": {"version": "v1", "resource": "pods"},
//!     "kind": {"version": "v1", "kind": "Pod"}});
//! let plan = Plan::new(Arc::new(engine), key.to_string().as_bytes())?;
//!
//! // A request is a record (docs/reference/record-format.md). Test helpers write this one.
//! let request = Request::create(json!({"metadata": {"name": "web"}, "spec": {"hostNetwork": true}})).encode();
//! let mut scratch = Scratch::new();
//! assert_eq!(plan.evaluate(&mut scratch, &request, &[], &[])?, Outcome::Done);
//! assert_eq!(report::lines(scratch.output()), ["decision 0/0 expression 0 deny denied Invalid: no host network"]);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! [`Policy`], [`Binding`] and [`Webhook`] are compiled once. An [`Engine`] is an immutable snapshot of them. A
//! [`Plan`] is the part of an engine that can match one kind of request. [`Plan::evaluate`] decides a request. If it
//! needs facts that only the caller has, such as the answer of an authorizer, it asks for them and is called again
//! (docs/reference/abi.md, "Questions and answers").
//!
//! A [`Policy`] is validating or mutating. This crate never changes an object: it reports each mutation as a patch,
//! which the caller applies (docs/reference/abi.md, "Mutations").
//!
//! Tests compare all results with `k8s.io/apiserver/pkg/admission/plugin/{policy,webhook}`.
#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, clippy::panic, reason = "a test that cannot go on has failed"))]

// A module imports only from its own group and the groups above it. `tests/house-rules` checks that there are no import
// cycles.

pub mod api;
mod encoding;
mod error;
mod limits;
mod metrics;
mod profile;
mod report;
pub mod selector;
mod serial;

mod findings;

mod params;
mod request;

mod compile;
mod matching;

mod engine;
mod policy;
mod webhook;

mod plan;

mod validator;

mod deprecated;
mod dispatcher;
mod scratch;

pub mod expression;
pub mod typecheck;

pub use celgate_k8s::environment::Version;
pub use dispatcher::Outcome;
pub use engine::{Engine, Hook};
pub use error::InvalidRequest;
pub use matching::rules;
pub use metrics::Totals;
pub use params::{Param, ParamSet};
pub use plan::Plan;
pub use policy::{Binding, Policy};
pub use profile::Lap;
pub use scratch::Scratch;
pub use webhook::Webhook;
