# T18, kubernetes#125053: Durations and date-times in objects are strings, so comparing them with duration() has no
# overload. This also holds for namespaceObject, although it declares a timestamp.
# Upstream: pkg/cel/common/typed.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"]}]}
    validations:
    - {expression: "object.spec.ttl >= duration('2h')"}
    - {expression: "duration(object.spec.ttl) >= duration('4h')"}
    - {expression: "object.metadata.creationTimestamp < timestamp('2025-01-01T00:00:00Z')"}
    - {expression: "timestamp(object.metadata.creationTimestamp) > timestamp('2025-01-01T00:00:00Z')"}
    - {expression: "object.metadata.creationTimestamp == 'x'"}
    - {expression: "namespaceObject.metadata.creationTimestamp < timestamp('2025-01-01T00:00:00Z')"}
    - {expression: "dyn(namespaceObject.metadata.creationTimestamp) == '2024-01-02T03:04:05Z'"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, creationTimestamp: "2024-01-02T03:04:05Z"}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
requests:
- name: custom
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, creationTimestamp: "2024-01-02T03:04:05Z"}, spec: {ttl: 3h}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: expression ''object.spec.ttl >= duration(''2h'')'' resulted in error: no such overload'
    - 'p/b 1 [Audit]: failed expression: duration(object.spec.ttl) >= duration(''4h'')'
    - 'p/b 2 [Audit]: expression ''object.metadata.creationTimestamp < timestamp(''2025-01-01T00:00:00Z'')'' resulted in error: no such overload'
    - 'p/b 3 [Audit]: failed expression: timestamp(object.metadata.creationTimestamp) > timestamp(''2025-01-01T00:00:00Z'')'
    - 'p/b 4 [Audit]: failed expression: object.metadata.creationTimestamp == ''x'''
    - 'p/b 5 [Audit]: expression ''namespaceObject.metadata.creationTimestamp < timestamp(''2025-01-01T00:00:00Z'')'' resulted in error: no such overload'
- name: built-in
  object: {apiVersion: v1, kind: Pod, metadata: {name: w, namespace: ns, creationTimestamp: "2024-01-02T03:04:05Z"}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: expression ''object.spec.ttl >= duration(''2h'')'' resulted in error: no such key: ttl'
    - 'p/b 1 [Audit]: expression ''duration(object.spec.ttl) >= duration(''4h'')'' resulted in error: no such key: ttl'
    - 'p/b 2 [Audit]: expression ''object.metadata.creationTimestamp < timestamp(''2025-01-01T00:00:00Z'')'' resulted in error: no such overload'
    - 'p/b 3 [Audit]: failed expression: timestamp(object.metadata.creationTimestamp) > timestamp(''2025-01-01T00:00:00Z'')'
    - 'p/b 4 [Audit]: failed expression: object.metadata.creationTimestamp == ''x'''
    - 'p/b 5 [Audit]: expression ''namespaceObject.metadata.creationTimestamp < timestamp(''2025-01-01T00:00:00Z'')'' resulted in error: no such overload'
