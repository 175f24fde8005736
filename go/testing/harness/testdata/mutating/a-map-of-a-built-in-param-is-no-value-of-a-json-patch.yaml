# The mutating dispatcher passes on the informer's Go value. Since 1.37 its maps cannot be converted to JSON.
# Upstream: admission/plugin/policy/mutating/dispatcher.go; pkg/cel/common/valuesschemalesstyped.go.
mutating:
- metadata: {name: p}
  spec:
    matchConstraints:
      namespaceSelector: {}
      objectSelector: {}
      resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
    paramKind: {apiVersion: v1, kind: ConfigMap}
    mutations:
    - {patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/metadata/labels', value: params.data}]"}}
mutatingBindings:
- {metadata: {name: b}, spec: {policyName: p, paramRef: {name: defaults, parameterNotFoundAction: Deny}}}
namespaces:
- metadata: {name: ns}
params:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: defaults, namespace: ns}, data: {tier: gold}}
requests:
- object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
