# While a policy stays bound, upstream keeps the old scope of its paramKind, and selectors see the params of all namespaces.
# Upstream: admission/plugin/policy/generic/policy_source.go.
mutating:
- metadata: {name: p}
  spec:
    failurePolicy: Ignore
    reinvocationPolicy: Never
    paramKind: {apiVersion: example.com/v1, kind: Limit}
    matchConstraints: {matchPolicy: Equivalent, namespaceSelector: {}, objectSelector: {}, resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [configmaps]}]}
    mutations:
    - {patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/data/plain', value: params.spec.x}]"}}
    - {patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/data/fallback', value: params.spec.x}].filter(p, p.op == 'add')"}}
mutatingBindings:
- {metadata: {name: a}, spec: {policyName: p, paramRef: {selector: {}, parameterNotFoundAction: Deny}}}
namespaces:
- metadata: {name: ns}
kinds:
- {apiVersion: example.com/v1, kind: Limit}
requests:
- object: {apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: ns}, data: {a: b}}
- changes:
  - kinds: [{apiVersion: example.com/v1, kind: Limit, namespaced: true}]
  - apply: {apiVersion: example.com/v1, kind: Limit, metadata: {name: l, namespace: ns}, spec: {x: "1"}}
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: ns}, data: {a: b}}
