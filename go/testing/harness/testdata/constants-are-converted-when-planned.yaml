# T24: Constant conversions and literal regular expressions are evaluated when the program is made, even in branches
# that never run.
# Upstream: cel-go/interpreter/planner.go, decorators.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "true || int('a') == 1"}
    - {expression: "true || object.metadata.name.matches('(')"}
    - {expression: "false ? timestamp('x') == timestamp('x') : true"}
    - {expression: "object.metadata.name == 'x' || duration('1q') == duration('1s')"}
    - {expression: "true || int(object.metadata.name) == 1"}
    - {expression: "true || object.metadata.name.matches(object.metadata.name + '(')"}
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
    - 'p/b 0 [Audit]: compilation error: program instantiation failed: type conversion error from ''string'' to ''int'''
    - "p/b 1 [Audit]: compilation error: compilation failed: ERROR: <input>:1:38: invalid matches argument\n | true || object.metadata.name.matches('(')\n | .....................................^"
    - "p/b 2 [Audit]: compilation error: compilation failed: ERROR: <input>:1:19: invalid timestamp argument\n | false ? timestamp('x') == timestamp('x') : true\n | ..................^\nERROR: <input>:1:37: invalid timestamp argument\n | false ? timestamp('x') == timestamp('x') : true\n | ....................................^"
    - "p/b 3 [Audit]: compilation error: compilation failed: ERROR: <input>:1:41: invalid duration argument\n | object.metadata.name == 'x' || duration('1q') == duration('1s')\n | ........................................^"
