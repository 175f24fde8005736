# Typed structs compare as upstream's do. Quantities and times in them compare by value.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*", "*/*"]}]}
    validations:
    - {expression: "object.spec.containers[0].resources == oldObject.spec.containers[0].resources"}
    - {expression: "object.spec.containers[0].resources.limits == oldObject.spec.containers[0].resources.limits"}
    - {expression: "object.spec == oldObject.spec"}
    - {expression: "object == oldObject"}
    - {expression: "object.spec.containers == oldObject.spec.containers"}
    - {expression: "object.metadata == oldObject.metadata"}
    - {expression: "object.metadata.labels == oldObject.metadata.labels"}
    - {expression: "object.spec.containers[0].resources.limits.memory == oldObject.spec.containers[0].resources.limits.memory"}
    - {expression: "oldObject.spec == object.spec"}
    - {expression: "object.spec in [oldObject.spec]"}
    - {expression: "[object.spec] == [oldObject.spec]"}
    - {expression: "object.spec.containers[0] == oldObject.spec.containers[0]"}
    - {expression: "object.status == oldObject.status"}
    - {expression: "object.spec.containers[0].ports == oldObject.spec.containers[0].ports"}
    - {expression: "object.spec != oldObject.spec"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, uid: u-1, labels: {env: prod}, annotations: {a: b}, creationTimestamp: "2024-01-02T03:04:05Z"}
  spec: {finalizers: [kubernetes]}
  status: {phase: Active}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
requests:
- name: update
  operation: UPDATE
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}, creationTimestamp: "2024-01-02T03:04:05Z"}, spec: {containers: [{name: c, image: nginx, resources: {limits: {memory: 64Mi, cpu: "1.5"}}, ports: [{containerPort: 80}], livenessProbe: {httpGet: {port: http, path: /}}}], activeDeadlineSeconds: 5, nodeSelector: {disk: ssd}}}
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}, creationTimestamp: "2024-01-02T03:04:05Z"}, spec: {containers: [{name: c, image: nginx, resources: {limits: {memory: "67108864", cpu: 1500m}}, ports: [{containerPort: 80}], livenessProbe: {httpGet: {port: http, path: /}}}], activeDeadlineSeconds: 5, nodeSelector: {disk: ssd}}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 1 [Audit]: failed expression: object.spec.containers[0].resources.limits == oldObject.spec.containers[0].resources.limits'
    - 'p/b 7 [Audit]: failed expression: object.spec.containers[0].resources.limits.memory == oldObject.spec.containers[0].resources.limits.memory'
    - 'p/b 14 [Audit]: failed expression: object.spec != oldObject.spec'
  until:
    36:
      expect:
        verdict: allowed
        failures:
        - 'p/b 0 [Audit]: failed expression: object.spec.containers[0].resources == oldObject.spec.containers[0].resources'
- name: custom
  operation: UPDATE
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {app: web}}, spec: {containers: [{resources: {limits: {memory: 64Mi}}}]}}
  oldObject: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {app: web}}, spec: {containers: [{resources: {limits: {memory: "67108864"}}}]}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: failed expression: object.spec.containers[0].resources == oldObject.spec.containers[0].resources'
    - 'p/b 1 [Audit]: failed expression: object.spec.containers[0].resources.limits == oldObject.spec.containers[0].resources.limits'
    - 'p/b 2 [Audit]: failed expression: object.spec == oldObject.spec'
    - 'p/b 3 [Audit]: failed expression: object == oldObject'
    - 'p/b 4 [Audit]: failed expression: object.spec.containers == oldObject.spec.containers'
    - 'p/b 7 [Audit]: failed expression: object.spec.containers[0].resources.limits.memory == oldObject.spec.containers[0].resources.limits.memory'
    - 'p/b 8 [Audit]: failed expression: oldObject.spec == object.spec'
    - 'p/b 9 [Audit]: failed expression: object.spec in [oldObject.spec]'
    - 'p/b 10 [Audit]: failed expression: [object.spec] == [oldObject.spec]'
    - 'p/b 11 [Audit]: failed expression: object.spec.containers[0] == oldObject.spec.containers[0]'
    - 'p/b 12 [Audit]: expression ''object.status == oldObject.status'' resulted in error: no such key: status'
    - 'p/b 13 [Audit]: expression ''object.spec.containers[0].ports == oldObject.spec.containers[0].ports'' resulted in error: no such key: ports'
