# T3: messageExpressions have what validations left of the budget of 10,000,000. If it is exceeded, every decision that
# is not an error becomes one. So under Ignore, a failed validation allows the request, and under Fail, a passed one
# denies it.
# Upstream: policy/validating/validator.go.
unordered: true
policies:
- metadata: {name: fail}
  spec: &spec
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "object.metadata.name != 'bad'", messageExpression: "sets.contains(lists.range(450), lists.range(445)) ? 'is bad' : ''"}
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
- metadata: {name: ignore}
  spec:
    failurePolicy: Ignore
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    validations:
    - {expression: "object.metadata.name != 'bad'", messageExpression: "sets.contains(lists.range(450), lists.range(445)) ? 'is bad' : ''"}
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
- name: all pass and Fail denies
  object: {apiVersion: v1, kind: Pod, metadata: {name: good, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "good" is forbidden: ValidatingAdmissionPolicy ''fail'' with binding ''fail'' denied request: failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
- name: one fails and Ignore admits
  object: {apiVersion: v1, kind: Service, metadata: {name: bad, namespace: ns}}
  expect: {verdict: allowed}
