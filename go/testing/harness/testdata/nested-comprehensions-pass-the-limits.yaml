# Four nested comprehensions over 32 elements exceed the cost limit of an expression. Three do not.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: l, expression: "[0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20,21,22,23,24,25,26,27,28,29,30,31]"}
    validations:
    - {expression: "object.metadata.name != 'one' || variables.l.all(a, variables.l.all(b, variables.l.all(c, variables.l.all(d, a + b + c + d >= 0))))"}
    - {expression: "object.metadata.name != 'wide' || variables.l.all(a, variables.l.all(b, variables.l.all(c, a + b + c >= 0)))"}
    - {expression: "object.metadata.name != 'false'", message: plain}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: one
  object: {apiVersion: v1, kind: Pod, metadata: {name: one, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "one" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: expression ''object.metadata.name != ''one'' || variables.l.all(a, variables.l.all(b, variables.l.all(c, variables.l.all(d, a + b + c + d >= 0))))'' resulted in error: operation cancelled: actual cost limit exceeded'
- name: wide
  object: {apiVersion: v1, kind: Pod, metadata: {name: wide, namespace: ns}}
  expect: {verdict: allowed}
- name: plain
  object: {apiVersion: v1, kind: Pod, metadata: {name: "false", namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "false" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: plain'
