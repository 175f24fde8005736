# T5: In auditAnnotations, authorizer compiles but has no value. namespaceObject is the full object, including
# managedFields. The budget is separate.
# Upstream: policy/validating/validator.go.
unordered: true
policies:
- metadata: {name: authorizer}
  spec:
    failurePolicy: Fail
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    auditAnnotations: [{key: k, valueExpression: "authorizer.path('/').check('get').allowed() ? 'yes' : 'no'"}]
- metadata: {name: namespace}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    validations:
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
    auditAnnotations:
    - {key: managers, valueExpression: "string(dyn(namespaceObject).metadata.managedFields[0].manager)"}
    - {key: budget, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'fresh' : ''"}
namespaces:
- metadata: {name: ns, labels: {env: prod}, managedFields: [{manager: kubectl, operation: Update}]}
requests:
- name: authorizer
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''authorizer'' with binding ''authorizer'' denied request: expression ''authorizer.path(''/'').check(''get'').allowed() ? ''yes'' : ''no'''' resulted in error: no such attribute(s): authorizer'
- name: namespaceObject and budget
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    annotations:
      namespace/budget: fresh
      namespace/managers: kubectl
