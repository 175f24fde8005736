# T1: Under failurePolicy Fail, an error of an auditAnnotation denies the request, even if the binding only warns.
# Ignore drops the annotation.
# Upstream: policy/validating/dispatcher.go, AuditAnnotationActionError.
unordered: true
policies:
- metadata: {name: fails}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    auditAnnotations:
    - {key: good, valueExpression: "'kept'"}
    - {key: bad, valueExpression: "string(object.spec.nope)"}
- metadata: {name: ignores}
  spec:
    failurePolicy: Ignore
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    auditAnnotations:
    - {key: good, valueExpression: "'kept'"}
    - {key: bad, valueExpression: "string(object.spec.nope)"}
bindings:
- {metadata: {name: fails}, spec: {policyName: fails, validationActions: [Warn]}}
- {metadata: {name: ignores}, spec: {policyName: ignores, validationActions: [Warn]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: fail
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''fails'' with binding ''fails'' denied request: expression ''string(object.spec.nope)'' resulted in error: no such key: nope'
    annotations:
      fails/good: kept
- name: ignore
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    annotations:
      ignores/good: kept
