# T9, kubernetes#113749: A policy with a paramKind and a binding without a paramRef is evaluated once. params is null
# then, not {}.
# Upstream: policy/generic/policy_dispatcher.go, CollectParams.
policies:
- metadata: {name: p}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "params == null", message: "params are something"}
    - {expression: "params != null", message: "params are null"}
    - {expression: "has(params.data)", message: "has no data"}
    - {expression: "params.data.x == 'y'"}
params:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: ns}, data: {x: "y"}}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 1 [Audit]: params are null'
    - 'p/b 2 [Audit]: has no data'
    - 'p/b 3 [Audit]: expression ''params.data.x == ''y'''' resulted in error: no such key: data'
