# T25: Fields of namespaceObject that validations cannot see are also missing if they read them through a variable.
# Upstream: admission/plugin/cel/condition.go, CreateNamespaceObject.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: owner, expression: "namespaceObject"}
    validations:
    - {expression: "has(variables.owner.metadata.managedFields)"}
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
    - 'p/b 0 [Audit]: failed expression: has(variables.owner.metadata.managedFields)'
