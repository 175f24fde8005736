# T14: Whole structs of built-in objects compare times with their nanoseconds, which expressions cannot read. The entry
# of managedFields that the API server adds for a request has some.
# Upstream: pkg/cel/common/valuesschemalesstyped.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [configmaps]}]}
    validations:
    - {expression: "object.metadata == oldObject.metadata"}
    - {expression: "object.metadata.managedFields[0].time == oldObject.metadata.managedFields[0].time"}
    - {expression: "dyn(namespaceObject).status.conditions[0] == dyn(namespaceObject).status.conditions[1]"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns}
  status:
    conditions:
    - {type: A, status: "True", lastTransitionTime: "2024-01-02T03:04:05Z"}
    - {type: A, status: "True", lastTransitionTime: "2024-01-02T03:04:05Z"}
requests:
- name: within one second
  operation: UPDATE
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: ns, managedFields: [{time: "2024-01-02T03:04:05.5Z"}]}}
  oldObject: {apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: ns, managedFields: [{time: "2024-01-02T03:04:05Z"}]}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: failed expression: object.metadata == oldObject.metadata'
  until:
    36:
      expect: {verdict: allowed}
- name: the same instant
  operation: UPDATE
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: ns, managedFields: [{time: "2024-01-02T03:04:05.5Z"}]}}
  oldObject: {apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: ns, managedFields: [{time: "2024-01-02T04:04:05.5+01:00"}]}}
  expect: {verdict: allowed}
