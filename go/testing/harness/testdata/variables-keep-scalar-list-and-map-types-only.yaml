# T27: A variable keeps its type only if it is a scalar, a list or a map. Otherwise it is dyn, so comparing a quantity
# with a number compiles and fails at evaluation.
# Upstream: admission/plugin/cel/composition.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: q, expression: "quantity('1')"}
    - {name: i, expression: "1"}
    - {name: l, expression: "[1, 2]"}
    validations:
    - {expression: "variables.q == 1"}
    - {expression: "quantity('1') == 1"}
    - {expression: "variables.i == 'a'"}
    - {expression: "variables.l == ['a']"}
    - {expression: "variables.q.isLessThan(quantity('1'))"}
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
    - 'p/b 0 [Audit]: expression ''variables.q == 1'' resulted in error: no such overload'
    - "p/b 1 [Audit]: compilation error: compilation failed: ERROR: <input>:1:15: found no matching overload for '_==_' applied to '(kubernetes.Quantity, int)'\n | quantity('1') == 1\n | ..............^"
    - "p/b 2 [Audit]: compilation error: compilation failed: ERROR: <input>:1:13: found no matching overload for '_==_' applied to '(int, string)'\n | variables.i == 'a'\n | ............^"
    - "p/b 3 [Audit]: compilation error: compilation failed: ERROR: <input>:1:13: found no matching overload for '_==_' applied to '(list(int), list(string))'\n | variables.l == ['a']\n | ............^"
    - 'p/b 4 [Audit]: failed expression: variables.q.isLessThan(quantity(''1''))'
