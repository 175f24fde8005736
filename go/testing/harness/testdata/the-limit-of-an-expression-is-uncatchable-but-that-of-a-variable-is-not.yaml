# T22, kyverno#14495: An expression that costs more than 1,000,000 is an error that no operator absorbs. In a variable
# it is an ordinary error, so `variables.heavy || true` is true.
# Upstream: cel-go/cel/program.go, admission/plugin/cel/composition.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: heavy, expression: "lists.range(1000000).size() > 0"}
    validations:
    - {expression: "lists.range(1000000).size() > 0 || true"}
    - {expression: "variables.heavy || true"}
    - {expression: "variables.heavy"}
    - {expression: "lists.range(999987).size() < 0", message: reaching the limit is allowed}
    - {expression: "lists.range(999988).size() < 0", message: above}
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
    - 'p/b 0 [Audit]: expression ''lists.range(1000000).size() > 0 || true'' resulted in error: operation cancelled: actual cost limit exceeded'
    - 'p/b 2 [Audit]: expression ''variables.heavy'' resulted in error: composited variable "heavy" fails to evaluate: operation cancelled: actual cost limit exceeded'
    - 'p/b 3 [Audit]: reaching the limit is allowed'
    - 'p/b 4 [Audit]: expression ''lists.range(999988).size() < 0'' resulted in error: operation cancelled: actual cost limit exceeded'
