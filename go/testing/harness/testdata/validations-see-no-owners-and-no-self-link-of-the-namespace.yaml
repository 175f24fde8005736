# Validations do not see all fields of a namespace. auditAnnotations do.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "!has(dyn(namespaceObject).metadata.ownerReferences)"}
    - {expression: "!has(dyn(namespaceObject).metadata.managedFields)"}
    - {expression: "!has(dyn(namespaceObject).metadata.selfLink)"}
    - {expression: "!has(dyn(namespaceObject).kind) && !has(dyn(namespaceObject).apiVersion)"}
    auditAnnotations:
    - {key: owners, valueExpression: "string(dyn(namespaceObject).metadata.ownerReferences.size())"}
    - {key: managed, valueExpression: "string(dyn(namespaceObject).metadata.managedFields.size())"}
    - {key: self, valueExpression: "string(dyn(namespaceObject).metadata.selfLink)"}
namespaces:
- metadata:
    name: ns
    uid: u
    selfLink: /x
    ownerReferences: [{apiVersion: v1, kind: Node, name: "n", uid: u}]
    managedFields: [{manager: m, operation: Update}]
requests:
- name: one
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    annotations:
      p/managed: "1"
      p/owners: "1"
      p/self: /x
