# `in` on a dynamic list costs 1 and stops at the first match (cel-go's common/types/list.go). Counting the whole list against the
# core's limit of steps would make these expressions errors, which failurePolicy Ignore admits.
policies:
- metadata: {name: p}
  spec:
    failurePolicy: Ignore
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: numbers, expression: "has(object.spec.allowed) ? object.spec.allowed : lists.range(500000)"}
    - {name: joined, expression: "variables.numbers + variables.numbers"}
    validations:
    - {expression: "!lists.range(2000).all(i, 80 in variables.numbers)", message: in a list}
    - {expression: "!lists.range(2000).all(i, 80 in dyn(variables.joined))", message: in joined lists}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Warn]}}
namespaces:
- metadata: {name: ns}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    warnings:
    - "Validation failed for ValidatingAdmissionPolicy 'p' with binding 'b': in a list"
    - "Validation failed for ValidatingAdmissionPolicy 'p' with binding 'b': in joined lists"
