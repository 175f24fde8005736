# Errors of every kind under failurePolicy Fail.
policies:
- metadata: {name: p}
  spec:
    failurePolicy: Fail
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: broken, expression: "object.nope.x"}
    - {name: ok, expression: "object.metadata.name"}
    validations:
    - {expression: "object.metadata.name != 'a' || object.spec.nope == 1"}
    - {expression: "object.metadata.name != 'b' || variables.broken == 'x'"}
    - {expression: "object.metadata.name != 'c' || variables.ok == 'c'"}
    auditAnnotations:
    - {key: k, valueExpression: "object.metadata.name == 'd' ? string(object.spec.nope) : object.metadata.name == 'e' ? ' ' : ' v ' + string(object.metadata.name)"}
    - {key: nothing, valueExpression: "null"}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: a
  object: {apiVersion: v1, kind: Pod, metadata: {name: a, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "a" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: expression ''object.metadata.name != ''a'' || object.spec.nope == 1'' resulted in error: no such key: nope'
    annotations:
      p/k: v a
- name: b
  object: {apiVersion: v1, kind: Pod, metadata: {name: b, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "b" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: expression ''object.metadata.name != ''b'' || variables.broken == ''x'''' resulted in error: composited variable "broken" fails to evaluate: no such key: nope'
    annotations:
      p/k: v b
- name: c
  object: {apiVersion: v1, kind: Pod, metadata: {name: c, namespace: ns}}
  expect:
    verdict: allowed
    annotations:
      p/k: v c
- name: d
  object: {apiVersion: v1, kind: Pod, metadata: {name: d, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "d" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: expression ''object.metadata.name == ''d'' ? string(object.spec.nope) : object.metadata.name == ''e'' ? '' '' : '' v '' + string(object.metadata.name)'' resulted in error: no such key: nope'
- name: e
  object: {apiVersion: v1, kind: Pod, metadata: {name: e, namespace: ns}}
  expect: {verdict: allowed}
