# The second pass converts the object for each binding that matches, even if no policy is reinvoked. That can fail after a change.
# Upstream: admission/plugin/policy/generic/policy_dispatcher.go.
mutating:
- metadata: {name: p}
  spec:
    matchConstraints:
      namespaceSelector: {}
      objectSelector: {}
      matchPolicy: Equivalent
      resourceRules: [{apiGroups: [example.com], apiVersions: [v2], operations: [CREATE], resources: [widgets]}]
    mutations:
    - patchType: JSONPatch
      jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/spec/onlyV1', value: true}]"}
mutatingBindings:
- {metadata: {name: b}, spec: {policyName: p}}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
- {apiVersion: example.com/v2, kind: Widget, namespaced: true}
namespaces:
- metadata: {name: ns}
requests:
- object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {replicas: 1}}
  reinvocation: IfAsked
