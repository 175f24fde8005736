# An empty selector selects every param in the request's namespace, or in the paramRef's.
# Upstream: policy/generic/policy_dispatcher.go, CollectParams.
unordered: true
policies:
- metadata: {name: p}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "false", messageExpression: "params.metadata.namespace + '/' + params.metadata.name"}]
bindings:
- {metadata: {name: all}, spec: {policyName: p, validationActions: [Audit], paramRef: {selector: {}}}}
- {metadata: {name: elsewhere}, spec: {policyName: p, validationActions: [Audit], paramRef: {selector: {}, namespace: other}}}
params:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: ns}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: two, namespace: ns}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: far, namespace: other}}
namespaces:
- metadata: {name: ns}
- metadata: {name: other}
requests:
- name: in ns
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/all 0 [Audit]: ns/one'
    - 'p/all 0 [Audit]: ns/two'
    - 'p/elsewhere 0 [Audit]: other/far'
- name: in other
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: other}}
  expect:
    verdict: allowed
    failures:
    - 'p/all 0 [Audit]: other/far'
    - 'p/elsewhere 0 [Audit]: other/far'
