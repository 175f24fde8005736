# The core limits the memory of the values that the evaluation of one policy keeps. Upstream has only the cost limit.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: v0, expression: "lists.range(900000)"}
    - {name: v1, expression: "lists.range(900000)"}
    - {name: v2, expression: "lists.range(900000)"}
    - {name: v3, expression: "lists.range(900000)"}
    - {name: v4, expression: "lists.range(900000)"}
    - {name: v5, expression: "lists.range(900000)"}
    - {name: v6, expression: "lists.range(900000)"}
    - {name: v7, expression: "lists.range(900000)"}
    validations:
    - expression: "size(variables.v0) + size(variables.v1) + size(variables.v2) + size(variables.v3) + size(variables.v4) + size(variables.v5) + size(variables.v6) + size(variables.v7) > 0"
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
    - "p/b 0 [Audit]: expression 'size(variables.v0) + size(variables.v1) + size(variables.v2) + size(variables.v3) + size(variables.v4) + size(variables.v5) + size(variables.v6) + size(variables.v7) > 0' resulted in error: composited variable \"v6\" fails to evaluate: operation cancelled: actual cost limit exceeded"
  differs:
    because: Evaluating a policy with one param takes at most 128 MiB
    says: {verdict: allowed}
