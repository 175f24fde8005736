# T15: A stored policy is compiled in the newest CEL environment. `includes` is new in 1.37, after the compatibility
# version that new policies are checked with.
# Upstream: pkg/cel/environment/environment.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "dyn(['web']).includes(object.metadata.name)"}
    - {expression: "dyn(['db']).includes(object.metadata.name)"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 1 [Audit]: failed expression: dyn([''db'']).includes(object.metadata.name)'
  until:
    36:
      expect:
        verdict: allowed
        failures:
        - "p/b 0 [Audit]: compilation error: compilation failed: ERROR: <input>:1:22: undeclared reference to 'includes' (in container '')\n | dyn(['web']).includes(object.metadata.name)\n | .....................^"
