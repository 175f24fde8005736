# T20: For operands of different types, values of built-in objects cause an error where values of custom resources are
# only unequal. In some places it is the other way round.
# Upstream: pkg/cel/common/typed.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"]}]}
    validations:
    - {expression: "object.spec == 1"}
    - {expression: "1 == object.spec"}
    - {expression: "object.spec != 1"}
    - {expression: "[object.spec] == [1]"}
    - {expression: "1 in object.metadata.labels"}
    - {expression: "object.spec.containers[0u].name == 'x'"}
    - {expression: "object.spec.containers[dyn(0.0)].name == 'x'"}
    - {expression: "optional.ofNonZeroValue(object.status).hasValue()"}
    - {expression: "!optional.ofNonZeroValue(object.status).hasValue()"}
    - {expression: "object.spec == null"}
    - {expression: "object.metadata.labels == null"}
    - {expression: "object.metadata.labels == 1"}
    - {expression: "object.spec.containers == 1"}
    - {expression: "object.spec in [1]"}
    - {expression: "object.metadata.name == 1"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
requests:
- name: built-in
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {a: b}}, spec: {containers: [{name: c}]}, status: {}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: expression ''object.spec == 1'' resulted in error: no such overload'
    - 'p/b 1 [Audit]: failed expression: 1 == object.spec'
    - 'p/b 4 [Audit]: expression ''1 in object.metadata.labels'' resulted in error: unsupported map key type: types.Int'
    - 'p/b 5 [Audit]: expression ''object.spec.containers[0u].name == ''x'''' resulted in error: unsupported index type: types.Uint'
    - 'p/b 6 [Audit]: expression ''object.spec.containers[dyn(0.0)].name == ''x'''' resulted in error: unsupported index type: types.Double'
    - 'p/b 8 [Audit]: failed expression: !optional.ofNonZeroValue(object.status).hasValue()'
    - 'p/b 9 [Audit]: failed expression: object.spec == null'
    - 'p/b 10 [Audit]: failed expression: object.metadata.labels == null'
    - 'p/b 11 [Audit]: expression ''object.metadata.labels == 1'' resulted in error: no such overload'
    - 'p/b 12 [Audit]: expression ''object.spec.containers == 1'' resulted in error: no such overload'
    - 'p/b 13 [Audit]: failed expression: object.spec in [1]'
    - 'p/b 14 [Audit]: failed expression: object.metadata.name == 1'
  until:
    36:
      expect:
        verdict: allowed
        failures:
        - 'p/b 0 [Audit]: failed expression: object.spec == 1'
- name: custom
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: web, namespace: ns, labels: {a: b}}, spec: {containers: [{name: c}]}, status: {}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: failed expression: object.spec == 1'
    - 'p/b 1 [Audit]: failed expression: 1 == object.spec'
    - 'p/b 3 [Audit]: failed expression: [object.spec] == [1]'
    - 'p/b 4 [Audit]: failed expression: 1 in object.metadata.labels'
    - 'p/b 5 [Audit]: failed expression: object.spec.containers[0u].name == ''x'''
    - 'p/b 6 [Audit]: failed expression: object.spec.containers[dyn(0.0)].name == ''x'''
    - 'p/b 7 [Audit]: failed expression: optional.ofNonZeroValue(object.status).hasValue()'
    - 'p/b 9 [Audit]: failed expression: object.spec == null'
    - 'p/b 10 [Audit]: failed expression: object.metadata.labels == null'
    - 'p/b 11 [Audit]: failed expression: object.metadata.labels == 1'
    - 'p/b 12 [Audit]: failed expression: object.spec.containers == 1'
    - 'p/b 13 [Audit]: failed expression: object.spec in [1]'
    - 'p/b 14 [Audit]: failed expression: object.metadata.name == 1'
