# Since 1.37 a struct of a built-in param equals one of the object if their quantities have the same amounts.
# Upstream: admission/plugin/policy/mutating/dispatcher.go; pkg/cel/common/valuesschemalesstyped.go.
mutating:
- metadata: {name: p}
  spec:
    matchConstraints:
      namespaceSelector: {}
      objectSelector: {}
      resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
    paramKind: {apiVersion: apps/v1, kind: Deployment}
    matchConditions:
    - {name: other-resources, expression: "object.spec.containers[0].resources != params.spec.template.spec.containers[0].resources"}
    mutations:
    - {patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{metadata: Object.metadata{labels: {'resources': 'custom'}}}"}}
mutatingBindings:
- {metadata: {name: b}, spec: {policyName: p, paramRef: {name: defaults, parameterNotFoundAction: Deny}}}
namespaces:
- metadata: {name: ns}
params:
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: defaults, namespace: ns}
  spec: {template: {spec: {containers: [{name: app, resources: {limits: {memory: 1Ki}}}]}}}
requests:
- name: the same amount
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}, spec: {containers: [{name: app, resources: {limits: {memory: "1024"}}}]}}
- name: another amount
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}, spec: {containers: [{name: app, resources: {limits: {memory: 1k}}}]}}
