# T25: Only auditAnnotations can see managedFields of a namespace, through dyn(namespaceObject).
# Upstream: admission/plugin/cel/condition.go, CreateNamespaceObject.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "has(dyn(namespaceObject).metadata.managedFields)"}
    - {expression: "dyn(namespaceObject).metadata.managedFields.size() == 1"}
    - {expression: "has(dyn(namespaceObject).kind)"}
    auditAnnotations:
    - {key: managed, valueExpression: "string(has(dyn(namespaceObject).metadata.managedFields))"}
    - {key: kind, valueExpression: "string(has(dyn(namespaceObject).kind))"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}, managedFields: [{manager: kubectl, operation: Update}]}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: failed expression: has(dyn(namespaceObject).metadata.managedFields)'
    - 'p/b 1 [Audit]: expression ''dyn(namespaceObject).metadata.managedFields.size() == 1'' resulted in error: no such key: managedFields'
    - 'p/b 2 [Audit]: failed expression: has(dyn(namespaceObject).kind)'
    annotations:
      p/kind: "false"
      p/managed: "true"
