# T12: An expression that does not compile is an error at its index. The other expressions of the policy are still
# evaluated.
# Upstream: admission/plugin/cel/condition.go.
unordered: true
policies:
- metadata: {name: fail}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "object.metadata.name == 'good'", message: not good}
    - {expression: "nope == 1"}
    - {expression: "object.metadata.name == 'good'", message: still not good}
- metadata: {name: ignore}
  spec:
    failurePolicy: Ignore
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    validations:
    - {expression: "nope == 1"}
    - {expression: "object.metadata.name == 'good'", message: not good}
bindings:
- {metadata: {name: fail}, spec: {policyName: fail, validationActions: [Audit]}}
- {metadata: {name: ignore}, spec: {policyName: ignore, validationActions: [Deny]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: all are told
  object: {apiVersion: v1, kind: Pod, metadata: {name: bad, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'fail/fail 0 [Audit]: not good'
    - "fail/fail 1 [Audit]: compilation error: compilation failed: ERROR: <input>:1:1: undeclared reference to 'nope' (in container '')\n | nope == 1\n | ^"
    - 'fail/fail 2 [Audit]: still not good'
  since:
    38:
      expect:
        verdict: allowed
        failures:
        - 'fail/fail 0 [Audit]: not good'
        - "fail/fail 1 [Audit]: compilation error: compilation failed: ERROR: <input>:1:1: undeclared reference to 'nope'\n | nope == 1\n | ^"
        - 'fail/fail 2 [Audit]: still not good'
- name: only the one that does not compile
  object: {apiVersion: v1, kind: Pod, metadata: {name: good, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - "fail/fail 1 [Audit]: compilation error: compilation failed: ERROR: <input>:1:1: undeclared reference to 'nope' (in container '')\n | nope == 1\n | ^"
  since:
    38:
      expect:
        verdict: allowed
        failures:
        - "fail/fail 1 [Audit]: compilation error: compilation failed: ERROR: <input>:1:1: undeclared reference to 'nope'\n | nope == 1\n | ^"
- name: ignored and another fails
  object: {apiVersion: v1, kind: Service, metadata: {name: bad, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "bad" is forbidden: ValidatingAdmissionPolicy ''ignore'' with binding ''ignore'' denied request: not good'
- name: ignored
  object: {apiVersion: v1, kind: Service, metadata: {name: good, namespace: ns}}
  expect: {verdict: allowed}
