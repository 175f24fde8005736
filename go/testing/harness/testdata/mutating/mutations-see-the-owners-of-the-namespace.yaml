# Mutations get the whole namespace, including the metadata that validations do not see.
# Upstream: admission/plugin/policy/mutating/dispatcher.go.
mutating:
- metadata: {name: p}
  spec:
    matchConstraints:
      namespaceSelector: {}
      objectSelector: {}
      resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]
    mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: "[JSONPatch{op: 'add', path: '/metadata/labels', value: {'owner': dyn(namespaceObject.metadata).ownerReferences[0].name}}]"
mutatingBindings:
- {metadata: {name: b}, spec: {policyName: p}}
namespaces:
- metadata: {name: ns, ownerReferences: [{apiVersion: example.com/v1, kind: Team, name: payments, uid: u}]}
requests:
- object: {apiVersion: v1, kind: Secret, metadata: {name: token, namespace: ns}}
