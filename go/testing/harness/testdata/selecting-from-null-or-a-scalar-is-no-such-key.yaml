# T26: Selecting a field of null or of a scalar is the error "no such key", and has() on it is false. has() below a
# missing field is an error.
# Upstream: cel-go/interpreter/attributes.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [deployments, widgets]}]}
    validations:
    - {expression: "has(object.kind)"}
    - {expression: "object.kind == 'x'"}
    - {expression: "has(object.spec.replicas.x)"}
    - {expression: "object.spec.replicas.x == 1"}
    - {expression: "has(object.spec.nope.x)"}
    - {expression: "object.?spec.?nope.?x.hasValue()"}
    - {expression: "oldObject == null"}
    - {expression: "has(oldObject.kind)"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
requests:
- name: delete
  operation: DELETE
  oldObject: {apiVersion: apps/v1, kind: Deployment, metadata: {name: d, namespace: ns}, spec: {replicas: 1}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: failed expression: has(object.kind)'
    - 'p/b 1 [Audit]: expression ''object.kind == ''x'''' resulted in error: no such key: kind'
    - 'p/b 2 [Audit]: expression ''has(object.spec.replicas.x)'' resulted in error: no such key: spec'
    - 'p/b 3 [Audit]: expression ''object.spec.replicas.x == 1'' resulted in error: no such key: spec'
    - 'p/b 4 [Audit]: expression ''has(object.spec.nope.x)'' resulted in error: no such key: spec'
    - 'p/b 5 [Audit]: failed expression: object.?spec.?nope.?x.hasValue()'
    - 'p/b 6 [Audit]: failed expression: oldObject == null'
- name: create
  object: {apiVersion: apps/v1, kind: Deployment, metadata: {name: d, namespace: ns}, spec: {replicas: 1}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 1 [Audit]: failed expression: object.kind == ''x'''
    - 'p/b 2 [Audit]: failed expression: has(object.spec.replicas.x)'
    - 'p/b 3 [Audit]: expression ''object.spec.replicas.x == 1'' resulted in error: no such key: x'
    - 'p/b 4 [Audit]: expression ''has(object.spec.nope.x)'' resulted in error: no such key: nope'
    - 'p/b 5 [Audit]: failed expression: object.?spec.?nope.?x.hasValue()'
    - 'p/b 7 [Audit]: failed expression: has(oldObject.kind)'
- name: create custom
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {replicas: 1}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 1 [Audit]: failed expression: object.kind == ''x'''
    - 'p/b 2 [Audit]: failed expression: has(object.spec.replicas.x)'
    - 'p/b 3 [Audit]: expression ''object.spec.replicas.x == 1'' resulted in error: no such key: x'
    - 'p/b 4 [Audit]: expression ''has(object.spec.nope.x)'' resulted in error: no such key: nope'
    - 'p/b 5 [Audit]: failed expression: object.?spec.?nope.?x.hasValue()'
    - 'p/b 7 [Audit]: failed expression: has(oldObject.kind)'
