# T22: If the budget of validations or of auditAnnotations is exceeded, one error at index 0 replaces all decisions,
# and there are no annotations. So under Ignore, expensive annotations allow a request that fails a validation.
# Upstream: policy/validating/validator.go.
unordered: true
policies:
- metadata: {name: ignore}
  spec:
    failurePolicy: Ignore
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    validations: [{expression: "false"}]
    auditAnnotations: &heavy
    - {key: a, valueExpression: "'a'"}
    - {key: h1, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'a' : ''"}
    - {key: h2, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'a' : ''"}
    - {key: h3, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'a' : ''"}
    - {key: h4, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'a' : ''"}
    - {key: h5, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'a' : ''"}
    - {key: h6, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'a' : ''"}
    - {key: h7, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'a' : ''"}
    - {key: h8, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'a' : ''"}
    - {key: h9, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'a' : ''"}
    - {key: h10, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'a' : ''"}
    - {key: h11, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'a' : ''"}
    - {key: h12, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'a' : ''"}
- metadata: {name: fail}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "true"}]
    auditAnnotations: *heavy
- metadata: {name: validations}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [secrets]}]}
    validations:
    - {expression: "1 == 2"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: annotations under Ignore
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
- name: annotations under Fail
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''fail'' with binding ''fail'' denied request: validation failed due to running out of cost budget, no further validation rules will be run'
- name: validations
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'secrets "web" is forbidden: ValidatingAdmissionPolicy ''validations'' with binding ''validations'' denied request: validation failed due to running out of cost budget, no further validation rules will be run'
