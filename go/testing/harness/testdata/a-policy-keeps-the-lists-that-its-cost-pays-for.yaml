# These variables have 165 MiB in the core. Upstream has only the cost limit.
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
