# T27: A variable sees only the variables before it. A reference to a later one does not compile, which matters only
# when the variable is read.
# Upstream: admission/plugin/cel/composition.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: early, expression: "variables.late + 1"}
    - {name: late, expression: "1"}
    validations:
    - {expression: "variables.early == 2"}
    - {expression: "variables.early == 2 || true"}
    - {expression: "variables.late == 2"}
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
    - "p/b 0 [Audit]: expression 'variables.early == 2' resulted in error: composited variable \"early\" fails to compile: compilation failed: ERROR: <input>:1:10: undefined field 'late'\n | variables.late + 1\n | .........^"
    - 'p/b 2 [Audit]: failed expression: variables.late == 2'
