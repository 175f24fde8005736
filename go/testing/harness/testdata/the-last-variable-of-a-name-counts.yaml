# Two variables may have the same name. The case shows which one expressions see, and with which type.
# Upstream: admission/plugin/cel/composition.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: v, expression: "1"}
    - {name: before, expression: "string(variables.v)"}
    - {name: v, expression: "'two'"}
    - {name: after, expression: "variables.v + '!'"}
    validations:
    - {expression: "variables.v == 1"}
    - {expression: "variables.v == 'one'", messageExpression: "'v is ' + variables.v"}
    - {expression: "variables.before == ''", messageExpression: "'before it was ' + variables.before"}
    - {expression: "variables.after == ''", messageExpression: "'after it is ' + variables.after"}
    - {expression: "dyn(variables).size() == 0"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - "p/b 0 [Audit]: compilation error: compilation failed: ERROR: <input>:1:13: found no matching overload for '_==_' applied to '(string, int)'\n | variables.v == 1\n | ............^"
    - 'p/b 1 [Audit]: v is two'
    - 'p/b 2 [Audit]: expression ''variables.before == '''''' resulted in error: composited variable "before" fails to evaluate: no such overload: string(string)'
    - 'p/b 3 [Audit]: after it is two!'
    - 'p/b 4 [Audit]: expression ''dyn(variables).size() == 0'' resulted in error: no such overload: size'
