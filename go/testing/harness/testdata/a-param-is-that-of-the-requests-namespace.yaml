# A paramRef without a namespace selects the param in the request's namespace.
# Upstream: policy/generic/policy_dispatcher.go, CollectParams.
policies:
- metadata: {name: p}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "false", messageExpression: "params.metadata.namespace + ' ' + params.data.key"}]
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit], paramRef: {name: one}}}
params:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: default}, data: {key: a}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: mine}, data: {key: b}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: theirs}, data: {key: c}}
namespaces:
- metadata: {name: default}
- metadata: {name: mine}
- metadata: {name: theirs}
requests:
- name: default
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: default}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: default a'
- name: mine
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: mine}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: mine b'
- name: theirs
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: theirs}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: theirs c'
- name: default again
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: default}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: default a'
