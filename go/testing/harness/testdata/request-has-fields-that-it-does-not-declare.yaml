# T8: The declared request has no object, oldObject and uid, but its value has: dyn(request).object and .oldObject are
# null, and .uid is ''.
# Upstream: admission/plugin/cel/condition.go, CreateAdmissionRequest.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "request.object == null"}
    - {expression: "request.uid == ''"}
    - {expression: "dyn(request).object != null"}
    - {expression: "dyn(request).oldObject != null"}
    - {expression: "dyn(request).uid != ''"}
    - {expression: "has(dyn(request).nope)"}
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
    - "p/b 0 [Audit]: compilation error: compilation failed: ERROR: <input>:1:8: undefined field 'object'\n | request.object == null\n | .......^"
    - "p/b 1 [Audit]: compilation error: compilation failed: ERROR: <input>:1:8: undefined field 'uid'\n | request.uid == ''\n | .......^"
    - 'p/b 2 [Audit]: failed expression: dyn(request).object != null'
    - 'p/b 3 [Audit]: failed expression: dyn(request).oldObject != null'
    - 'p/b 4 [Audit]: failed expression: dyn(request).uid != '''''
    - 'p/b 5 [Audit]: failed expression: has(dyn(request).nope)'
