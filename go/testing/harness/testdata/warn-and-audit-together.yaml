# [Warn, Audit] returns the warning and audits the failure, and the request is allowed.
# Upstream: policy/validating/dispatcher.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "false", message: "not this"}]
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Warn, Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Warn Audit]: not this'
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''p'' with binding ''b'': not this'
