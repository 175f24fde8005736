# An expression that does not compile is an error at its index. The others are still evaluated.
policies:
- metadata: {name: p}
  spec:
    failurePolicy: Ignore
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "object.spec.hostNetwork"}
    - {expression: "object.metadata.name == 'a'", message: "must be a"}
    auditAnnotations:
    - {key: "n", valueExpression: "1"}
bindings:
- {metadata: {name: warn}, spec: {policyName: p, validationActions: [Warn, Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: a
  object: {apiVersion: v1, kind: Pod, metadata: {name: a, namespace: ns}}
  expect: {verdict: allowed}
- name: b
  object: {apiVersion: v1, kind: Pod, metadata: {name: b, namespace: ns}}
  expect:
    verdict: allowed
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''p'' with binding ''warn'': must be a'
    failures:
    - 'p/warn 1 [Warn Audit]: must be a'
