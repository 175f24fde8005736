# T4: Errors of several matchConditions are joined as [e1, e2], without duplicates.
# Upstream: webhook/matchconditions/matcher.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    matchConditions:
    - {name: a, expression: "object.spec.first == 1"}
    - {name: b, expression: "object.spec.first == 2"}
    - {name: c, expression: "object.spec.second == 1"}
    validations: [{expression: "true"}]
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: three errors
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: [expression ''object.spec.first == 1'' resulted in error: no such key: first, expression ''object.spec.first == 2'' resulted in error: no such key: first, expression ''object.spec.second == 1'' resulted in error: no such key: second]'
