# T19: A matchCondition of type dyn does not compile, which is an error of the policy.
# Upstream: webhook/matchconditions/matcher.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "true"}]
    matchConditions:
    - {name: dyn, expression: "dyn(true)"}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: compilation error: must evaluate to bool but got dyn'
