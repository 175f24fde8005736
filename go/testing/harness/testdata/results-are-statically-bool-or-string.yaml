# T19: A validation must have the type bool, not dyn. A messageExpression must be a string. If it is dyn, the message
# is used without an error. Elements of literals must have one type.
# Upstream: admission/plugin/cel/compile.go; pkg/cel/environment/base.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "object.spec.hostNetwork"}
    - {expression: "dyn(true)"}
    - {expression: "1"}
    - {expression: "1 == 2", messageExpression: "object.metadata.name", message: dyn messageExpression}
    - {expression: "1 == 2", messageExpression: "1", message: int messageExpression}
    - {expression: "1 == 2", messageExpression: "string(object.metadata.name)"}
    - {expression: "1 in [1, object.spec.replicas]"}
    - {expression: "{'a': 1, 'b': 'x'} == {}"}
    - {expression: "object.metadata.name in ['a', object.metadata.name]"}
    matchConditions:
    - {name: bool, expression: "object.metadata.name != 'x'"}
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
    - 'p/b 0 [Audit]: compilation error: must evaluate to bool but got dyn'
    - 'p/b 1 [Audit]: compilation error: must evaluate to bool but got dyn'
    - 'p/b 2 [Audit]: compilation error: must evaluate to bool but got int'
    - 'p/b 3 [Audit]: dyn messageExpression'
    - 'p/b 4 [Audit]: int messageExpression'
    - 'p/b 5 [Audit]: web'
    - "p/b 6 [Audit]: compilation error: compilation failed: ERROR: <input>:1:21: expected type 'int' but found 'dyn'\n | 1 in [1, object.spec.replicas]\n | ....................^"
    - "p/b 7 [Audit]: compilation error: compilation failed: ERROR: <input>:1:15: expected type 'int' but found 'string'\n | {'a': 1, 'b': 'x'} == {}\n | ..............^"
    - "p/b 8 [Audit]: compilation error: compilation failed: ERROR: <input>:1:46: expected type 'string' but found 'dyn'\n | object.metadata.name in ['a', object.metadata.name]\n | .............................................^"
