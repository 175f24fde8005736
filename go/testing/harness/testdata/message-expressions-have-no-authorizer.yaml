# T6: A messageExpression cannot use authorizer, and the static message is used instead. A variable that uses
# authorizer compiles, but has no value in messageExpressions and auditAnnotations.
# Upstream: policy/validating/plugin.go, compilePolicy; admission/plugin/cel/composition.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: au, expression: "authorizer.path('/').check('get').allowed()"}
    validations:
    - {expression: "object.metadata.name != 'direct'", messageExpression: "authorizer.path('/').check('get').reason()", message: static}
    - {expression: "object.metadata.name != 'variable'", messageExpression: "string(variables.au)", message: static}
    - {expression: "object.metadata.name != 'none'", messageExpression: "string(variables.au)"}
    - {expression: "object.metadata.name != 'value' || variables.au", message: variables work in validations}
- metadata: {name: annotates}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    variables:
    - {name: au, expression: "authorizer.path('/').check('get').allowed()"}
    auditAnnotations:
    - {key: k, valueExpression: "string(variables.au)"}
allowed:
- alice get /
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: direct
  object: {apiVersion: v1, kind: Pod, metadata: {name: direct, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "direct" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: static'
- name: variable
  object: {apiVersion: v1, kind: Pod, metadata: {name: variable, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "variable" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: static'
- name: without message
  object: {apiVersion: v1, kind: Pod, metadata: {name: none, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "none" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: object.metadata.name != ''none'''
- name: in a validation
  object: {apiVersion: v1, kind: Pod, metadata: {name: value, namespace: ns}}
  expect: {verdict: allowed}
- name: in an annotation
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''annotates'' with binding ''annotates'' denied request: expression ''string(variables.au)'' resulted in error: composited variable "au" fails to evaluate: no such attribute(s): authorizer'
