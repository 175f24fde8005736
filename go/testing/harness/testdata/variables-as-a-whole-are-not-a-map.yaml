# T27: dyn(variables) has a size and can be iterated. Upstream's order is random.
# Upstream: admission/plugin/cel/composition.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: only, expression: "1"}
    validations:
    - {expression: "dyn(variables).size() == 2"}
    - {expression: "dyn(variables).map(k, k) == ['x']"}
    - {expression: "dyn(variables).only == 2"}
    - {expression: "dyn(variables).map(v, v) != [1]"}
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
    - 'p/b 0 [Audit]: expression ''dyn(variables).size() == 2'' resulted in error: no such overload: size'
    - 'p/b 1 [Audit]: failed expression: dyn(variables).map(k, k) == [''x'']'
    - 'p/b 2 [Audit]: failed expression: dyn(variables).only == 2'
    - 'p/b 3 [Audit]: failed expression: dyn(variables).map(v, v) != [1]'
