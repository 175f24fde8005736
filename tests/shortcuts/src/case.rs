//! Turns the sentences of grammars into engines and requests. README.md has their notation.

use std::sync::Arc;

use celgate_policy::{Binding, Engine, Hook, ParamSet, Policy, Version, Webhook};
use celgate_testkit::record::Root;
use celgate_testkit::request::Request;
use celgate_testkit::wire;
use serde_json::{Value, json};

/// Compiled policies or webhooks.
pub struct Case {
    /// Its sentence.
    pub text: String,
    policies: Vec<(Arc<Policy>, Vec<Arc<Binding>>)>,
    webhooks: Vec<Arc<Webhook>>,
}

impl Case {
    /// Compiles a sentence. `None` if an expression does not compile, unless it is that of a variable.
    pub fn compile(text: &str, version: Version) -> Option<Case> {
        let mut case = Case { text: text.to_owned(), policies: Vec::new(), webhooks: Vec::new() };
        for part in text.split(" ;; ") {
            if let Some(conditions) = part.strip_prefix("webhook; ") {
                case.webhooks.push(Arc::new(Webhook::for_version(&webhook(conditions), version).unwrap()));
                continue;
            }
            let (policy, bindings) = policy(part);
            let policy = Policy::for_version(&policy, version).unwrap();
            let errors: Vec<Value> = serde_json::from_str(&policy.compile_errors_json()).unwrap();
            if errors.iter().any(|error| !error["field"].as_str().unwrap().starts_with("spec.variables")) {
                return None;
            }
            case.policies.push((Arc::new(policy), bindings));
        }
        Some(case)
    }

    /// The case with the policies and webhooks of both.
    #[must_use]
    pub fn with(&self, other: &Case) -> Case {
        Case {
            text: format!("{} ;; {}", self.text, other.text),
            policies: [&*self.policies, &*other.policies].concat(),
            webhooks: [&*self.webhooks, &*other.webhooks].concat(),
        }
    }

    /// An engine of its webhooks or, without any, of its policies.
    pub fn engine(&self) -> Engine {
        if !self.webhooks.is_empty() {
            return Engine::of_webhooks(self.webhooks.clone());
        }
        let (mut hooks, mut bindings) = (Vec::new(), Vec::new());
        for (policy, own) in &self.policies {
            let first = bindings.len() as u32;
            bindings.extend_from_slice(own);
            let (policy, bindings) = (Arc::clone(policy), first..bindings.len() as u32);
            hooks.push(Hook { policy, bindings, params: Some(0), error: None, namespaced_params: false });
        }
        Engine::new(hooks, bindings)
    }
}

fn rules() -> Value {
    json!([{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["*"], "resources": ["pods"], "scope": "*"}])
}

/// The JSON of a policy, and its bindings.
fn policy(text: &str) -> (Vec<u8>, Vec<Arc<Binding>>) {
    let mut lists: [Vec<Value>; 6] = Default::default();
    let [variables, conditions, validations, annotations, mutations, bindings] = &mut lists;
    let mut failure_policy = "Fail";
    for section in text.split("; ") {
        let (keyword, rest) = section.split_once(' ').unwrap_or((section, ""));
        match keyword {
            "variable" => {
                let (name, expression) = rest.split_once(" = ").unwrap();
                variables.push(json!({"name": name, "expression": expression}));
            }
            "condition" => conditions.push(json!({"name": "c", "expression": rest})),
            "validation" => validations.push(json!({"expression": rest})),
            "message" => validations.last_mut().unwrap()["messageExpression"] = json!(rest),
            "annotation" => annotations.push(json!({"key": "k", "valueExpression": rest})),
            "patch" => mutations.push(json!({"patchType": "JSONPatch", "jsonPatch": {"expression": rest}})),
            "binding" => bindings.push(serde_json::from_str(rest).unwrap()),
            "ignore" => failure_policy = "Ignore",
            _ => panic!("unknown section {section:?}"),
        }
    }
    if bindings.is_empty() {
        bindings.push(json!({}));
    }
    let spec = json!({
        "matchConstraints": {"resourceRules": rules()}, "paramKind": {"apiVersion": "v1", "kind": "Param"},
        "failurePolicy": failure_policy, "variables": variables, "matchConditions": conditions,
    });
    let mut policy = json!({"metadata": {"name": "p"}, "spec": spec});
    if mutations.is_empty() {
        policy["spec"]["validations"] = json!(validations);
        policy["spec"]["auditAnnotations"] = json!(annotations);
    } else {
        policy["kind"] = json!("MutatingAdmissionPolicy");
        policy["spec"]["mutations"] = json!(mutations);
    }
    let binding = |spec| Binding::from_json(json!({"metadata": {"name": "b"}, "spec": spec}).to_string().as_bytes());
    (policy.to_string().into(), bindings.iter().map(|spec| Arc::new(binding(spec).unwrap())).collect())
}

/// The JSON of a webhook.
fn webhook(text: &str) -> Vec<u8> {
    let condition = |section: &str| json!({"name": "c", "expression": section.strip_prefix("condition ").unwrap()});
    let webhook = json!({
        "name": "w", "rules": rules(), "namespaceSelector": {}, "objectSelector": {}, "matchPolicy": "Equivalent",
        "failurePolicy": "Fail", "matchConditions": text.split("; ").map(condition).collect::<Vec<_>>(),
    });
    webhook.to_string().into()
}

const PARAMS: [&str; 2] = ["p", "q"];

fn with_params<'v>(set: &ParamSet, params: impl Iterator<Item = (&'v str, &'v Value)>) -> ParamSet {
    let changes: Vec<_> = params.map(|(name, value)| ("", name, Some(value.clone()))).collect();
    set.apply(&wire::batch(&changes)).unwrap()
}

/// A request with the params that exist.
pub struct Input {
    /// Its sentence.
    pub text: String,
    pub(crate) request: Request,
    pub(crate) params: ParamSet,
    /// The content of `p` and `q`.
    param_values: [Value; 2],
}

impl Input {
    /// Reads a sentence: JSON with `object`, and optionally `oldObject`, `typed`, and the params `p` and `q`.
    pub fn parse(text: &str, version: Version) -> Input {
        let input: Value = serde_json::from_str(text).unwrap_or_else(|error| panic!("{text}: {error}"));
        // Until 1.36, upstream converts built-in objects to unstructured ones.
        let has_typed = version > Version::minor(36);
        let root = |typed, value: &Value| if typed { Root::Typed(value.clone()) } else { Root::Plain(value.clone()) };
        let typed = has_typed && input["typed"] == true;
        let mut request = Request::create(json!({"metadata": {"name": "a", "labels": {"a": "a"}}}));
        request.versions = vec![(root(typed, &input["object"]), root(typed, &input["oldObject"]))];
        let metadata = json!({"name": "default", "labels": {"a": "a"}, "ownerReferences": [{"name": "a"}]});
        request.namespace = root(has_typed, &json!({"kind": "Namespace", "metadata": metadata, "spec": {}}));
        let param_values = PARAMS.map(|name| input.get(name).cloned().unwrap_or_else(|| json!({})));
        let params = with_params(&ParamSet::empty(), PARAMS.into_iter().zip(&param_values));
        Input { text: text.to_owned(), request, params, param_values }
    }

    /// The same input, but it keeps those params of the previous one that are equal, and its set if all are. So remembered
    /// outcomes are used.
    #[must_use]
    pub fn after(self, previous: &Input) -> Input {
        let all = PARAMS.into_iter().zip(&self.param_values).zip(&previous.param_values);
        let mut changed = all.filter(|((_, new), old)| new != old).map(|(new, _)| new).peekable();
        let params =
            if changed.peek().is_some() { with_params(&previous.params, changed) } else { previous.params.clone() };
        Input { params, ..self }
    }
}
