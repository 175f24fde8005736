//! Compiled policies and bindings.

use std::sync::Arc;

use celgate_k8s::environment::Version;

use crate::api::{BindingSpec, FailurePolicy, ParamKind, PolicySpec, read};
use crate::compile::Program;
use crate::matching::constraints::Constraints;
use crate::metrics::PolicyCounter;
use crate::report::Action;
use crate::selector::Selector;

/// A compiled ValidatingAdmissionPolicy or MutatingAdmissionPolicy. It is immutable and may be shared between threads.
#[derive(Debug)]
pub struct Policy {
    counter: PolicyCounter,
    failure_policy: FailurePolicy,
    param_kind: Option<Box<ParamKind>>,
    constraints: Option<Constraints>,
    matches_rules_first: bool,
    program: Program,
}

impl Policy {
    /// Compiles a policy from its JSON, in any version of the API (v1 if it names none).
    ///
    /// The error is about the JSON. An expression that does not compile is no error here: evaluation reports it, as
    /// upstream does.
    pub fn from_json(json: &[u8]) -> Result<Policy, String> {
        Policy::for_version(json, Version::STORED)
    }

    /// As [`Policy::from_json`], for a server of another version of Kubernetes.
    pub fn for_version(json: &[u8], version: Version) -> Result<Policy, String> {
        let (metadata, spec, mutations) = match read::mutating_policy(json)? {
            Some(policy) => (policy.metadata, policy.spec.common, policy.spec.mutations),
            None => {
                let policy = read::policy(json)?;
                (policy.metadata, policy.spec, Vec::new())
            }
        };
        let PolicySpec { param_kind, match_constraints, failure_policy, .. } = &spec;
        Ok(Policy {
            failure_policy: *failure_policy,
            constraints: match_constraints.as_ref().map(Constraints::new),
            matches_rules_first: version.matches_rules_first(),
            program: Program::compile(&spec, &mutations, version),
            param_kind: param_kind.clone().map(Box::new),
            counter: PolicyCounter::new(&metadata.name),
        })
    }

    /// The policy's name.
    pub fn name(&self) -> &str {
        self.counter.name()
    }

    /// How often policies of this name were evaluated in this process, counted once for each request and distinct
    /// param. The count starts again after no such policy is left.
    pub fn evaluations(&self) -> u64 {
        self.counter.total()
    }

    /// The expressions that do not compile, as JSON (docs/reference/abi.md, "Handles").
    pub fn compile_errors_json(&self) -> String {
        let errors = self.program.errors().map(|(field, error)| serde_json::json!({"field": field, "error": error}));
        serde_json::Value::from_iter(errors).to_string()
    }

    pub(crate) fn counter(&self) -> &PolicyCounter {
        &self.counter
    }

    /// Whether failurePolicy is Ignore.
    pub(crate) fn ignores_errors(&self) -> bool {
        self.failure_policy == FailurePolicy::Ignore
    }

    /// What an error of an expression does to the request.
    pub(crate) fn on_error(&self) -> Action {
        Action::of_errors(self.failure_policy)
    }

    pub(crate) fn param_kind(&self) -> Option<&ParamKind> {
        self.param_kind.as_deref()
    }

    pub(crate) fn constraints(&self) -> Option<&Constraints> {
        self.constraints.as_ref()
    }

    /// Whether the rules of the policy and its bindings are looked at before their selectors.
    pub(crate) fn matches_rules_first(&self) -> bool {
        self.matches_rules_first
    }

    pub(crate) fn program(&self) -> &Program {
        &self.program
    }
}

/// A ValidatingAdmissionPolicyBinding with parsed selectors. It is immutable and may be shared between threads.
#[derive(Debug)]
pub struct Binding {
    name: Box<str>,
    constraints: Option<Box<Constraints>>,
    param_ref: Option<Box<ParamRef>>,
}

/// A binding's paramRef.
#[derive(Debug)]
pub(crate) struct ParamRef {
    pub(crate) name: Box<str>,
    pub(crate) namespace: Box<str>,
    pub(crate) selector: Option<Result<Selector, String>>,
    /// Whether it is an error if there are no params (`parameterNotFoundAction: Deny`).
    pub(crate) deny_not_found: bool,
}

impl Binding {
    /// Reads a binding from its JSON, in any version of the API (v1 if it names none). The error is about the JSON.
    pub fn from_json(json: &[u8]) -> Result<Binding, String> {
        let binding = read::binding(json)?;
        let BindingSpec { param_ref, match_resources, .. } = binding.spec;
        Ok(Binding {
            name: binding.metadata.name.into(),
            constraints: match_resources.as_ref().map(Constraints::new).map(Box::new),
            param_ref: param_ref.map(|param_ref| {
                Box::new(ParamRef {
                    name: param_ref.name.into(),
                    namespace: param_ref.namespace.into(),
                    selector: param_ref.selector.as_ref().map(Selector::parse),
                    deny_not_found: param_ref.parameter_not_found_action.as_deref() == Some("Deny"),
                })
            }),
        })
    }

    /// The binding's name.
    pub fn name(&self) -> &str {
        &self.name
    }

    pub(crate) fn constraints(&self) -> Option<&Constraints> {
        self.constraints.as_deref()
    }

    pub(crate) fn param_ref(&self) -> Option<&ParamRef> {
        self.param_ref.as_deref()
    }
}

const _: () = {
    const fn shared<T: Send + Sync>() {}
    shared::<Policy>();
    shared::<Binding>();
    shared::<Arc<Policy>>();
};
