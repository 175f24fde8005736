# headlamp#5013: A missing label is an error with this text, not false.
# Upstream: cel-go/interpreter/attributes.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "has(object.metadata.labels) && object.metadata.labels['a/b'] == 'x'"}
    - {expression: "!('a/b' in object.metadata.labels) && object.metadata.name == 'x'"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: another label
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {c: d}}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: expression ''has(object.metadata.labels) && object.metadata.labels[''a/b''] == ''x'''' resulted in error: no such key: a/b'
    - 'p/b 1 [Audit]: failed expression: !(''a/b'' in object.metadata.labels) && object.metadata.name == ''x'''
- name: no labels
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: failed expression: has(object.metadata.labels) && object.metadata.labels[''a/b''] == ''x'''
    - 'p/b 1 [Audit]: failed expression: !(''a/b'' in object.metadata.labels) && object.metadata.name == ''x'''
