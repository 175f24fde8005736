# T4, kubernetes#116609: All matchConditions are evaluated. A false one wins over errors of others, but not over an
# exceeded budget of 2,500,000. That is an error under Fail, and no match under Ignore.
# Upstream: webhook/matchconditions/matcher.go.
unordered: true
policies:
- metadata: {name: fail}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    matchConditions:
    - {name: error, expression: "object.metadata.name == 'heavy' || object.spec.nope == 1"}
    - {name: "false", expression: "object.metadata.name == 'error'"}
    - {name: heavy1, expression: "object.metadata.name != 'heavy' || sets.contains(lists.range(950), lists.range(945))"}
    - {name: heavy2, expression: "object.metadata.name != 'heavy' || sets.contains(lists.range(950), lists.range(945))"}
    - {name: heavy3, expression: "object.metadata.name != 'heavy' || sets.contains(lists.range(950), lists.range(945))"}
    validations: [{expression: "false"}]
- metadata: {name: ignore}
  spec:
    failurePolicy: Ignore
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    matchConditions:
    - {name: error, expression: "object.metadata.name == 'heavy' || object.spec.nope == 1"}
    - {name: "false", expression: "object.metadata.name == 'error'"}
    - {name: heavy1, expression: "object.metadata.name != 'heavy' || sets.contains(lists.range(950), lists.range(945))"}
    - {name: heavy2, expression: "object.metadata.name != 'heavy' || sets.contains(lists.range(950), lists.range(945))"}
    - {name: heavy3, expression: "object.metadata.name != 'heavy' || sets.contains(lists.range(950), lists.range(945))"}
    validations: [{expression: "false"}]
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: an error and a false one
  object: {apiVersion: v1, kind: Pod, metadata: {name: both, namespace: ns}}
  expect: {verdict: allowed}
- name: an error alone
  object: {apiVersion: v1, kind: Pod, metadata: {name: error, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "error" is forbidden: ValidatingAdmissionPolicy ''fail'' with binding ''fail'' denied request: expression ''object.metadata.name == ''heavy'' || object.spec.nope == 1'' resulted in error: no such key: nope'
- name: a false one and no budget
  object: {apiVersion: v1, kind: Pod, metadata: {name: heavy, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "heavy" is forbidden: ValidatingAdmissionPolicy ''fail'' with binding ''fail'' denied request: validation failed due to running out of cost budget, no further validation rules will be run'
- name: an error alone under Ignore
  object: {apiVersion: v1, kind: Service, metadata: {name: error, namespace: ns}}
  expect: {verdict: allowed}
- name: a false one and no budget under Ignore
  object: {apiVersion: v1, kind: Service, metadata: {name: heavy, namespace: ns}}
  expect: {verdict: allowed}
