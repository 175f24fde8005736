# T14: Whole structs of built-in objects compare with Semantic.DeepEqual, so quantities compare by value and times by
# instant. Maps of quantities and single quantities compare as text. Custom resources compare as JSON.
# Upstream: pkg/cel/common/typed.go (SchemalessTypedToVal).
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"]}]}
    validations:
    - {expression: "object.spec.containers[0].resources == oldObject.spec.containers[0].resources"}
    - {expression: "object.spec.containers[0].resources.limits == oldObject.spec.containers[0].resources.limits"}
    - {expression: "object.spec.containers[0].resources.limits.memory == oldObject.spec.containers[0].resources.limits.memory"}
    - {expression: "object.spec.containers[0] == oldObject.spec.containers[0]"}
    - {expression: "object.spec.containers == oldObject.spec.containers"}
    - {expression: "object.spec == oldObject.spec"}
    - {expression: "oldObject.spec == object.spec"}
    - {expression: "object.spec != oldObject.spec"}
    - {expression: "object == oldObject"}
    - {expression: "object.metadata == oldObject.metadata"}
    - {expression: "object.spec in [oldObject.spec]"}
    - {expression: "[object.spec] == [oldObject.spec]"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
requests:
- name: built-in
  operation: UPDATE
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, creationTimestamp: "2024-01-02T03:04:05Z"}, spec: {containers: [{name: c, resources: {limits: {memory: 64Mi, cpu: "1.5"}}}]}}
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, creationTimestamp: "2024-01-02T04:04:05+01:00", annotations: {}}, spec: {containers: [{name: c, command: [], resources: {limits: {memory: "67108864", cpu: 1500m}}}]}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 1 [Audit]: failed expression: object.spec.containers[0].resources.limits == oldObject.spec.containers[0].resources.limits'
    - 'p/b 2 [Audit]: failed expression: object.spec.containers[0].resources.limits.memory == oldObject.spec.containers[0].resources.limits.memory'
    - 'p/b 7 [Audit]: failed expression: object.spec != oldObject.spec'
  until:
    36:
      expect:
        verdict: allowed
        failures:
        - 'p/b 0 [Audit]: failed expression: object.spec.containers[0].resources == oldObject.spec.containers[0].resources'
- name: custom
  operation: UPDATE
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {containers: [{name: c, resources: {limits: {memory: 64Mi}}}]}}
  oldObject: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {containers: [{name: c, resources: {limits: {memory: "67108864"}}}]}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: failed expression: object.spec.containers[0].resources == oldObject.spec.containers[0].resources'
    - 'p/b 1 [Audit]: failed expression: object.spec.containers[0].resources.limits == oldObject.spec.containers[0].resources.limits'
    - 'p/b 2 [Audit]: failed expression: object.spec.containers[0].resources.limits.memory == oldObject.spec.containers[0].resources.limits.memory'
    - 'p/b 3 [Audit]: failed expression: object.spec.containers[0] == oldObject.spec.containers[0]'
    - 'p/b 4 [Audit]: failed expression: object.spec.containers == oldObject.spec.containers'
    - 'p/b 5 [Audit]: failed expression: object.spec == oldObject.spec'
    - 'p/b 6 [Audit]: failed expression: oldObject.spec == object.spec'
    - 'p/b 8 [Audit]: failed expression: object == oldObject'
    - 'p/b 10 [Audit]: failed expression: object.spec in [oldObject.spec]'
    - 'p/b 11 [Audit]: failed expression: [object.spec] == [oldObject.spec]'
