//! Selects the params that a binding evaluates its policy with: upstream's `generic.CollectParams`.

use std::fmt::Write as _;

use bumpalo::Bump;

use crate::params::{Param, ParamSet};
use crate::plan::policies::PlannedPolicy;
use crate::policy::ParamRef;
use crate::request::answers::{Answer, QuestionKind, json_field};
use crate::request::{RequestView, Unanswered};

/// The params to evaluate with, or upstream's error. `None` stands for one evaluation without a param.
pub(crate) type Collected<'a> = Result<&'a [Option<&'a Param>], &'a str>;

/// Selects the params for the bindings of one policy.
#[derive(Clone, Copy)]
pub(crate) struct ParamCollector<'a> {
    pub(crate) arena: &'a Bump,
    pub(crate) request: &'a RequestView<'a>,
    /// The param set of the policy; `None` if it has not synced.
    pub(crate) set: Option<&'a ParamSet>,
}

impl<'a> ParamCollector<'a> {
    /// Selects the params of a binding.
    pub(crate) fn collect(
        &self,
        planned: &'a PlannedPolicy,
        param_ref: Option<&'a ParamRef>,
    ) -> Result<Collected<'a>, Unanswered> {
        let (Some(kind), Some(param_ref)) = (planned.policy.param_kind(), param_ref) else {
            return Ok(Ok(&[None]));
        };
        let Some(number) = planned.params else {
            return Ok(Err(bumpalo::format!(in self.arena, "paramKind kind `{}` not known", kind).into_bump_str()));
        };
        let namespace = match (planned.namespaced_params, &*param_ref.namespace) {
            (false, _) => "",
            (true, "") => self.request.namespace(),
            (true, namespace) => namespace,
        };
        if planned.namespaced_params && namespace.is_empty() {
            return Ok(Err("cannot use namespaced paramRef in policy binding that matches cluster-scoped resources"));
        }
        // If the set has not synced, upstream waits a second for its informer and then denies. For a named param the
        // caller waits, too, and may then read it from the API server.
        let has_wrong_scope = !planned.namespaced_params && !param_ref.namespace.is_empty();
        let named = !param_ref.name.is_empty() && param_ref.selector.is_none() && !has_wrong_scope;
        let set = if named { self.set } else { self.synced(number)? };
        if set.is_none() && !named {
            let error =
                bumpalo::format!(in self.arena, "paramKind kind `{}` not yet synced to use for admission", kind);
            return Ok(Err(error.into_bump_str()));
        }
        if has_wrong_scope {
            return Ok(Err("paramRef.namespace must not be provided for a cluster-scoped `paramKind`"));
        }
        let found: &'a [Option<&'a Param>] = match (&*param_ref.name, &param_ref.selector) {
            ("", None) => return Ok(Err("one of name or selector must be provided")),
            ("", Some(Err(error))) => return Ok(Err(error)),
            ("", Some(Ok(selector))) => {
                let selected = set.into_iter().flat_map(|set| set.select(namespace, selector));
                let selected = selected.map(|param| Some(&**param));
                bumpalo::collections::Vec::from_iter_in(selected, self.arena).into_bump_slice()
            }
            (_, Some(_)) => return Ok(Err("paramRef.name and paramRef.selector are mutually exclusive")),
            (name, _) => match set.and_then(|set| set.get(namespace, name)) {
                Some(param) => self.arena.alloc([Some(&**param)]),
                None => match self.fetch(number, namespace, name)? {
                    Ok(Some(param)) => self.arena.alloc([Some(param)]),
                    Ok(None) => &[],
                    Err(error) => return Ok(Err(error)),
                },
            },
        };
        if found.is_empty() && param_ref.deny_not_found {
            return Ok(Err("no params found for policy binding with `Deny` parameterNotFoundAction"));
        }
        Ok(Ok(found))
    }

    /// The param set; `None` if it does not sync in time.
    fn synced(&self, number: u32) -> Result<Option<&'a ParamSet>, Unanswered> {
        if self.set.is_some() {
            return Ok(self.set);
        }
        let fields = format!("\"params\":{number}");
        // A caller whose set has synced passes the set with its answer. Without one, the set counts as not synced.
        self.request.host.answer(QuestionKind::ParamSync, &fields).map(|_| None)
    }

    /// Asks the caller to read a param that the set does not have, or not yet, from the API server (upstream's
    /// `getParamDirectly`).
    fn fetch(
        &self,
        number: u32,
        namespace: &str,
        name: &str,
    ) -> Result<Result<Option<&'a Param>, &'a str>, Unanswered> {
        let mut fields = String::new();
        // Writing to a String cannot fail.
        let _ = write!(fields, "\"params\":{number}");
        json_field(&mut fields, "namespace", namespace);
        json_field(&mut fields, "name", name);
        match self.request.host.answer(QuestionKind::Param, &fields)? {
            Answer::Param(Ok(param)) => Ok(Ok(param.as_deref())),
            Answer::Param(Err(error)) => Ok(Err(error)),
            _ => Err(Unanswered),
        }
    }
}
