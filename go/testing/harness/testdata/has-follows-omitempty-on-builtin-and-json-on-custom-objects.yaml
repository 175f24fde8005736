# T17: has() on built-in objects follows omitempty, so `paused: false` is absent. On custom resources it follows the
# JSON.
# Upstream: pkg/cel/common/typed.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"]}]}
    validations:
    - {expression: "has(object.spec.paused)"}
    - {expression: "has(object.spec.replicas)"}
    - {expression: "has(object.spec.nothing)"}
    - {expression: "has(object.status)"}
    - {expression: "has(object.spec.template)"}
    - {expression: "has(object.spec.selector)"}
    - {expression: "has(object.metadata.labels)"}
    - {expression: "has(object.metadata.creationTimestamp)"}
    - {expression: "has(object.spec.strategy)"}
    - {expression: "object.spec.selector == null"}
    - {expression: "object.spec.paused == false"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
requests:
- name: built-in
  object: {apiVersion: apps/v1, kind: Deployment, metadata: {name: d, namespace: ns, labels: {}}, spec: {paused: false, replicas: 0}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: failed expression: has(object.spec.paused)'
    - 'p/b 2 [Audit]: failed expression: has(object.spec.nothing)'
    - 'p/b 6 [Audit]: failed expression: has(object.metadata.labels)'
    - 'p/b 7 [Audit]: failed expression: has(object.metadata.creationTimestamp)'
    - 'p/b 10 [Audit]: expression ''object.spec.paused == false'' resulted in error: no such key: paused'
- name: custom
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {}}, spec: {paused: false, replicas: 0, nothing: null}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 3 [Audit]: failed expression: has(object.status)'
    - 'p/b 4 [Audit]: failed expression: has(object.spec.template)'
    - 'p/b 5 [Audit]: failed expression: has(object.spec.selector)'
    - 'p/b 7 [Audit]: failed expression: has(object.metadata.creationTimestamp)'
    - 'p/b 8 [Audit]: failed expression: has(object.spec.strategy)'
    - 'p/b 9 [Audit]: expression ''object.spec.selector == null'' resulted in error: no such key: selector'
