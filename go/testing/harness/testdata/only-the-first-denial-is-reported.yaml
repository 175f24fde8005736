# T11: If several policies deny a request, the first denial is the request's error. Its reason is Invalid with code
# 422, unless the validation has another one. All warnings and audited failures are reported.
# Upstream: policy/validating/dispatcher.go.
unordered: true
policies:
- metadata: {name: a}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "1 == 1", message: passes}, {expression: "1 == 2", message: first}, {expression: "1 == 3", message: second, reason: Forbidden}]
- metadata: {name: b}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "1 == 4", message: third}]
- metadata: {name: named}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    validations: [{expression: "1 == 5", message: reasoned, reason: Forbidden}, {expression: "1 == 6"}]
bindings:
- {metadata: {name: a}, spec: {policyName: a, validationActions: [Deny, Audit]}}
- {metadata: {name: b}, spec: {policyName: b, validationActions: [Warn, Deny]}}
- {metadata: {name: named}, spec: {policyName: named, validationActions: [Deny]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: default reason
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''a'' with binding ''a'' denied request: first'
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''b'' with binding ''b'': third'
    failures:
    - 'a/a 1 [Deny Audit]: first'
    - 'a/a 2 [Deny Audit]: second'
- name: named reason
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 403
    reason: Forbidden
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''named'' with binding ''named'' denied request: reasoned'
