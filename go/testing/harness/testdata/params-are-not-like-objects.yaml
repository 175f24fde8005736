# T21: Built-in params are plain maps. Comparing one with a number is false, and no error. For custom params see
# whole-doubles-are-ints-in-params-alone, which is a JSON file as YAML has no whole doubles.
# Upstream: policy/validating/dispatcher.go, wrappedParam; admission/plugin/cel/activation.go.
policies:
- metadata: {name: builtin}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "params.data == 1"}
    - {expression: "object.metadata == 1"}
    - {expression: "params == 1"}
    - {expression: "1 in params.data"}
    - {expression: "has(params.binaryData)"}
    - {expression: "has(params.metadata.creationTimestamp)"}
bindings:
- {metadata: {name: builtin}, spec: {policyName: builtin, validationActions: [Audit], paramRef: {name: one}}}
params:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: ns}, data: {x: "1"}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: built-in
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'builtin/builtin 0 [Audit]: failed expression: params.data == 1'
    - 'builtin/builtin 1 [Audit]: expression ''object.metadata == 1'' resulted in error: no such overload'
    - 'builtin/builtin 2 [Audit]: failed expression: params == 1'
    - 'builtin/builtin 3 [Audit]: failed expression: 1 in params.data'
    - 'builtin/builtin 4 [Audit]: failed expression: has(params.binaryData)'
    - 'builtin/builtin 5 [Audit]: failed expression: has(params.metadata.creationTimestamp)'
