# T27: A variable with `__dot__` in its name is never found.
# Upstream: admission/plugin/cel/composition.go; pkg/cel/escaping.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: a__dot__b, expression: "1"}
    - {name: __namespace__, expression: "2"}
    - {name: with_underscores__, expression: "3"}
    validations:
    - {expression: "variables.a__dot__b == 1"}
    - {expression: "variables.__namespace__ == 2"}
    - {expression: "variables.with_underscores__ == 4"}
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
    - 'p/b 0 [Audit]: expression ''variables.a__dot__b == 1'' resulted in error: no such key: a__dot__b'
    - 'p/b 1 [Audit]: expression ''variables.__namespace__ == 2'' resulted in error: no such key: __namespace__'
    - 'p/b 2 [Audit]: failed expression: variables.with_underscores__ == 4'
