# kubernetes#140001: The failures of several policies and bindings with the action Audit are one JSON list. Up to 1.36,
# only the first failure was kept.
# Upstream: policy/validating/dispatcher.go, publishValidationFailureAnnotations.
unordered: true
policies:
- metadata: {name: a}
  spec: {matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}, validations: [{expression: "1 == 2", message: first}]}
- metadata: {name: b}
  spec: {matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}, validations: [{expression: "1 == 3", message: second}]}
bindings:
- {metadata: {name: x}, spec: {policyName: a, validationActions: [Audit]}}
- {metadata: {name: "y"}, spec: {policyName: a, validationActions: [Audit, Warn]}}
- {metadata: {name: z}, spec: {policyName: b, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''a'' with binding ''y'': first'
    failures:
    - 'a/x 0 [Audit]: first'
    - 'a/y 0 [Audit Warn]: first'
    - 'b/z 0 [Audit]: second'
