# T27: has(variables.x) evaluates x and fails if x does. It is never false.
# Upstream: admission/plugin/cel/composition.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: broken, expression: "object.nope.x"}
    - {name: good, expression: "1"}
    validations:
    - {expression: "has(variables.broken)"}
    - {expression: "has(variables.broken) || true"}
    - {expression: "!has(variables.good)"}
    - {expression: "has(variables.unknown)"}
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
    - 'p/b 0 [Audit]: expression ''has(variables.broken)'' resulted in error: composited variable "broken" fails to evaluate: no such key: nope'
    - 'p/b 2 [Audit]: failed expression: !has(variables.good)'
    - "p/b 3 [Audit]: compilation error: compilation failed: ERROR: <input>:1:4: undefined field 'unknown'\n | has(variables.unknown)\n | ...^"
