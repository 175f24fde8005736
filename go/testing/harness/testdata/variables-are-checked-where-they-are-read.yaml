# A variable has the type of its expression. If it does not compile or fails, the expressions that read it fail, also
# through other variables.
# Upstream: admission/plugin/cel/composition.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: name, expression: "object.metadata.name"}
    - {name: wrong, expression: "1 == '1'"}
    - {name: far, expression: "object.spec.containers[114514].args.size()"}
    - {name: farther, expression: "variables.far + 1"}
    - {name: fine, expression: "true"}
    - {name: list, expression: "[1, 2, 3, 4]"}
    - {name: words, expression: "['1', '2', '3', '4']"}
    - {name: dict, expression: "{'foo': 'bar'}"}
    validations:
    - {expression: "variables.name == 'web' && variables.name == 'web'"}
    - {expression: "variables.wrong == true"}
    - {expression: "variables.far == 810"}
    - {expression: "variables.farther == 811"}
    - {expression: "variables.fine"}
    - {expression: "variables.list.sum() == 10"}
    - {expression: "variables.dict['foo'].contains('bar')"}
    - {expression: "variables.list['invalid'] == 'invalid'"}
    - {expression: "variables.words[0] == 1"}
    - {expression: "variables.nothing == 1"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}, spec: {containers: [{name: c, image: nginx}]}}
  expect:
    verdict: allowed
    failures:
    - "p/b 1 [Audit]: expression 'variables.wrong == true' resulted in error: composited variable \"wrong\" fails to compile: compilation failed: ERROR: <input>:1:3: found no matching overload for '_==_' applied to '(int, string)'\n | 1 == '1'\n | ..^"
    - 'p/b 2 [Audit]: expression ''variables.far == 810'' resulted in error: composited variable "far" fails to evaluate: index out of bounds: 114514'
    - 'p/b 3 [Audit]: expression ''variables.farther == 811'' resulted in error: composited variable "farther" fails to evaluate: composited variable "far" fails to evaluate: index out of bounds: 114514'
    - "p/b 7 [Audit]: compilation error: compilation failed: ERROR: <input>:1:15: found no matching overload for '_[_]' applied to '(list(int), string)'\n | variables.list['invalid'] == 'invalid'\n | ..............^"
    - "p/b 8 [Audit]: compilation error: compilation failed: ERROR: <input>:1:20: found no matching overload for '_==_' applied to '(string, int)'\n | variables.words[0] == 1\n | ...................^"
    - "p/b 9 [Audit]: compilation error: compilation failed: ERROR: <input>:1:10: undefined field 'nothing'\n | variables.nothing == 1\n | .........^"
