//! Policies and bindings that can match one kind of request.

use std::sync::Arc;

use crate::engine::{Hook, Policies};
use crate::matching::constraints::{Matches, PlannedConstraints};
use crate::matching::rules::Key;
use crate::policy::{Binding, Policy};

/// A policy that can match, with the bindings that can match.
#[derive(Debug)]
pub(crate) struct PlannedPolicy {
    /// Index in the engine.
    pub(crate) index: u32,
    pub(crate) policy: Arc<Policy>,
    /// `None` if the policy has no matchConstraints, which is an error upstream.
    pub(crate) constraints: Option<PlannedConstraints>,
    pub(crate) error: Option<Box<str>>,
    pub(crate) bindings: Box<[PlannedBinding]>,
    /// The index of its param set.
    pub(crate) params: Option<u32>,
    pub(crate) namespaced_params: bool,
    /// Whether one evaluation gives the result of all bindings that match. This requires that every binding evaluates
    /// the policy without a param, and that no binding can fail to match once the labels of the namespace are known.
    pub(crate) bindings_are_interchangeable: bool,
    /// Whether a namespaceSelector of any binding reads the labels of the namespace.
    pub(crate) bindings_read_namespace: bool,
    /// Whether only the match conditions of this mutating policy are evaluated.
    pub(crate) omits_mutations: bool,
}

/// A binding that can match.
#[derive(Debug)]
pub(crate) struct PlannedBinding {
    /// Index in the engine.
    pub(crate) index: u32,
    pub(crate) binding: Arc<Binding>,
    /// `None` if the binding has no matchResources and so matches everything.
    pub(crate) constraints: Option<PlannedConstraints>,
}

impl PlannedPolicy {
    /// `None` if the policy has no effect on requests of this kind, not even an error.
    pub(super) fn new(
        policies: &Policies,
        index: u32,
        hook: &Hook,
        key: &Key,
        matches: &mut Matches,
    ) -> Option<PlannedPolicy> {
        let rules_first = hook.policy.matches_rules_first();
        let constraints = match hook.policy.constraints() {
            Some(constraints) => Some(PlannedConstraints::new(constraints, key, rules_first, Some(matches))?),
            None => None,
        };
        let bindings = policies.bindings(hook);
        let bindings: Box<[PlannedBinding]> =
            bindings.filter_map(|(index, binding)| PlannedBinding::new(index, binding, key, rules_first)).collect();
        let may_fail = hook.error.is_some() || constraints.as_ref().is_none_or(PlannedConstraints::may_fail);
        if bindings.is_empty() && !may_fail {
            return None;
        }
        let constrained = || bindings.iter().filter_map(|binding| binding.constraints.as_ref());
        let without_params =
            hook.policy.param_kind().is_none() || bindings.iter().all(|binding| binding.binding.param_ref().is_none());
        Some(PlannedPolicy {
            index,
            bindings_are_interchangeable: without_params
                && !constrained().any(PlannedConstraints::may_fail_with_labels),
            bindings_read_namespace: constrained().any(PlannedConstraints::reads_namespace_labels),
            omits_mutations: false,
            policy: Arc::clone(&hook.policy),
            constraints,
            error: hook.error.as_deref().map(Into::into),
            bindings,
            params: hook.params,
            namespaced_params: hook.namespaced_params,
        })
    }

    pub(super) fn has_param_ref(&self) -> bool {
        self.bindings.iter().any(|binding| binding.binding.param_ref().is_some())
    }

    /// Whether params can be looked up in the request's namespace.
    pub(super) fn reads_request_namespace(&self) -> bool {
        self.namespaced_params && self.has_param_ref()
    }
}

impl PlannedBinding {
    /// `None` if the binding cannot match a request of this kind.
    fn new(index: u32, binding: &Arc<Binding>, key: &Key, rules_first: bool) -> Option<PlannedBinding> {
        let constraints = match binding.constraints() {
            Some(constraints) => Some(PlannedConstraints::new(constraints, key, rules_first, None)?),
            None => None,
        };
        Some(PlannedBinding { index, binding: Arc::clone(binding), constraints })
    }
}
