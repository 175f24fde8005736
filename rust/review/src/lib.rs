//! Reviews admission requests by ValidatingAdmissionPolicies, with the answers of kube-apiserver word for word.
//!
//! ```
//! use celgate_review::{Operation, Policies, Request};
//! use serde_json::json;
//!
//! let policies = Policies::parse(r#"
//! apiVersion: admissionregistration.k8s.io/v1
//! kind: ValidatingAdmissionPolicy
//! metadata: {name: replica-limit}
//! spec:
//!   matchConstraints:
//!     resourceRules:
//!     - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}
//!   validations:
//!   - expression: object.spec.replicas <= 5
//! ---
//! apiVersion: admissionregistration.k8s.io/v1
//! kind: ValidatingAdmissionPolicyBinding
//! metadata: {name: everywhere}
//! spec: {policyName: replica-limit, validationActions: [Deny]}
//! "#)?;
//!
//! let web = json!({"apiVersion": "apps/v1", "kind": "Deployment",
//!     "metadata": {"name": "web", "namespace": "default"}, "spec": {"replicas": 6}});
//! let response = policies.review(&Request::new(Operation::Create, "apps/v1", "deployments", web)?)?;
//! assert!(!response.allowed);
//! assert_eq!(response.status.unwrap().message, "deployments.apps \"web\" is forbidden: \
//!     ValidatingAdmissionPolicy 'replica-limit' with binding 'everywhere' denied request: \
//!     failed expression: object.spec.replicas <= 5");
//! # Ok::<(), celgate_review::Error>(())
//! ```
//!
//! # Requests of an API server
//!
//! A webhook gets AdmissionReviews, and answers with the same:
//!
//! ```
//! # use celgate_review::{Error, Policies, Request};
//! fn answer(policies: &Policies, body: &[u8]) -> Result<String, Error> {
//!     let request = Request::parse(body)?;
//!     Ok(policies.review(&request)?.to_review().to_string())
//! }
//! # let review = r#"{"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": {"uid": "7", "operation": "CREATE",
//! #     "kind": {"version": "v1", "kind": "Pod"}, "resource": {"version": "v1", "resource": "pods"}, "namespace": "default"}}"#;
//! # assert_eq!(answer(&Policies::parse("")?, review.as_bytes())?,
//! #     r#"{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{"allowed":true,"uid":"7"}}"#);
//! # Ok::<(), Error>(())
//! ```
//!
//! # What decisions depend on
//!
//! Nothing is guessed. If a policy needs a Namespace, a CustomResourceDefinition, the user or an authorizer that it was
//! not given, [`Policies::review`] returns an [`Error`] that names it:
//!
//! ```
//! # use celgate_review::{Operation, Policies, Request};
//! # use serde_json::json;
//! let policy = json!({"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicy",
//!     "metadata": {"name": "no-pods-in-production"}, "spec": {
//!         "matchConstraints": {"resourceRules": [
//!             {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]},
//!         ]},
//!         "validations": [{"expression": "namespaceObject.metadata.labels.env != 'production'"}],
//!     }});
//! let binding = json!({"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicyBinding",
//!     "metadata": {"name": "everywhere"},
//!     "spec": {"policyName": "no-pods-in-production", "validationActions": ["Deny"]}});
//! let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "web", "namespace": "shop"}});
//! let request = Request::new(Operation::Create, "v1", "pods", pod)?;
//!
//! let policies = Policies::from_objects([policy.clone(), binding.clone()])?;
//! let error = policies.review(&request).unwrap_err();
//! assert_eq!(error.to_string(), "the decision depends on Namespace \"shop\": add it to the policies");
//!
//! let shop = json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop", "labels": {"env": "test"}}});
//! assert!(Policies::from_objects([policy, binding, shop])?.review(&request)?.allowed);
//! # Ok::<(), celgate_review::Error>(())
//! ```
//!
//! Params are the exception: one that is not among the objects does not exist, and `parameterNotFoundAction` decides.
//! The server's time zone is taken to be UTC. Whole structs compare their raw JSON, such as `fieldsV1`, by value, while
//! the server compares its bytes.
//!
//! Webhooks, MutatingAdmissionPolicies and role-based access control are not part of this. [`Authorizer`] answers the
//! authorization checks of policies.
#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, clippy::panic, reason = "a test that cannot go on has failed"))]

// A module imports only from those above it. `tests/house-rules` checks that there are no import cycles.

mod error;
mod input;
mod quantity;
mod types;

mod record;
mod request;
mod response;

mod authorizer;
mod catalog;
mod manifests;
mod params;
mod snapshot;

mod plan;

mod encode;
mod evaluate;
mod report;

mod outcome;

mod policies;

pub use authorizer::{Authorization, AuthorizationCheck, Authorizer};
pub use error::Error;
pub use input::objects;
pub use policies::Policies;
pub use request::{GroupVersionKind, GroupVersionResource, Operation, Request, UserInfo};
pub use response::{Response, Status, StatusCause, StatusDetails};
