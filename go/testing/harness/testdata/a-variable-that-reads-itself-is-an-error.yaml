# A variable that reads an earlier variable with its own name compiles, but it reads itself, which is an error. So are
# variables that read each other. Upstream's process dies.
# Upstream: admission/plugin/cel/composition.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: own, expression: "2"}
    - {name: own, expression: "variables.own + 1"}
    - {name: a, expression: "1"}
    - {name: b, expression: "variables.a"}
    - {name: a, expression: "variables.b"}
    validations:
    - {expression: "variables.own == 3"}
    - {expression: "variables.own == 3 || true"}
    - {expression: "variables.a == 1"}
    - {expression: "variables.b == 1"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: expression ''variables.own == 3'' resulted in error: composited variable "own" fails to evaluate: composited variable "own" fails to evaluate: it reads itself'
    - 'p/b 2 [Audit]: expression ''variables.a == 1'' resulted in error: composited variable "a" fails to evaluate: composited variable "b" fails to evaluate: composited variable "a" fails to evaluate: it reads itself'
    - 'p/b 3 [Audit]: expression ''variables.b == 1'' resulted in error: composited variable "b" fails to evaluate: composited variable "a" fails to evaluate: it reads itself'
  differs:
    because: A variable that reads itself
    does: dies
