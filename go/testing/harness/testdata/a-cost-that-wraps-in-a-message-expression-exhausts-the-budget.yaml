# has() refunds a cost of 1, which a conditional never had. If nothing else was charged, the unsigned cost wraps around (until 1.37).
# The validation holds, but its messageExpression is evaluated all the same.
# Upstream: cel-go/interpreter/runtimecost.go; admission/plugin/policy/validating/validator.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
    validations:
    - {expression: "true", messageExpression: "has((dyn(0) ? oldObject : object).status) ? 'with status' : 'without status'"}
namespaces:
- metadata: {name: ns}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
  since:
    38:
      expect: {verdict: allowed}
