# kubernetes#118804: An authorizer's error does not end a matchCondition either.
# Upstream: pkg/cel/library/authz.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    matchConditions: [{name: m, expression: "authorizer.group('g').resource('r').check('explode').errored()"}]
    validations: [{expression: "false", message: reached}]
namespaces:
- metadata: {name: ns, labels: {env: prod}}
allowed:
- nobody get g/r
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: reached'
