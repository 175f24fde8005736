# Errors of every kind under failurePolicy Ignore.
policies:
- metadata: {name: p}
  spec:
    failurePolicy: Ignore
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
    verdict: allowed
    annotations:
      p/k: v a
- name: b
  object: {apiVersion: v1, kind: Pod, metadata: {name: b, namespace: ns}}
  expect:
    verdict: allowed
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
  expect: {verdict: allowed}
- name: e
  object: {apiVersion: v1, kind: Pod, metadata: {name: e, namespace: ns}}
  expect: {verdict: allowed}
