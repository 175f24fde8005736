# An expression that does not compile is an error at its index. The others are still evaluated.
policies:
- metadata: {name: p}
  spec:
    failurePolicy: Fail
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
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "a" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''warn'' denied request: compilation error: must evaluate to one of [string null_type] but got int'
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''p'' with binding ''warn'': compilation error: must evaluate to bool but got dyn'
    failures:
    - 'p/warn 0 [Warn Audit]: compilation error: must evaluate to bool but got dyn'
- name: b
  object: {apiVersion: v1, kind: Pod, metadata: {name: b, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "b" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''warn'' denied request: compilation error: must evaluate to one of [string null_type] but got int'
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''p'' with binding ''warn'': compilation error: must evaluate to bool but got dyn'
    - 'Validation failed for ValidatingAdmissionPolicy ''p'' with binding ''warn'': must be a'
    failures:
    - 'p/warn 0 [Warn Audit]: compilation error: must evaluate to bool but got dyn'
    - 'p/warn 1 [Warn Audit]: must be a'
