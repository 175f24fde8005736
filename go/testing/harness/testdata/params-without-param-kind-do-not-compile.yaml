# Without a paramKind, `params` is not declared, and a paramRef is ignored.
# Upstream: policy/validating/plugin.go, compilePolicy.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "params == null"}
    - {expression: "1 == 2", messageExpression: "string(params.x)", message: static}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit], paramRef: {name: x}}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - "p/b 0 [Audit]: compilation error: compilation failed: ERROR: <input>:1:1: undeclared reference to 'params' (in container '')\n | params == null\n | ^"
    - 'p/b 1 [Audit]: static'
  since:
    38:
      expect:
        verdict: allowed
        failures:
        - "p/b 0 [Audit]: compilation error: compilation failed: ERROR: <input>:1:1: undeclared reference to 'params'\n | params == null\n | ^"
        - 'p/b 1 [Audit]: static'
