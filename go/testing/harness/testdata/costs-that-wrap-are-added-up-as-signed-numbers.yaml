# has() of a conditional can cost 2^64 - 1 (until 1.37). Such an expression exhausts the budget, whatever was spent before. Such a
# variable counts as 2^63 - 1, and the costs of variables are added up as signed numbers: two of them cost -2.
# Upstream: admission/plugin/cel/composition.go and activation.go.
policies:
- metadata: {name: after-a-condition}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods], resourceNames: [after-a-condition]}]}
    matchConditions: [{name: c, expression: "object.metadata.name != ''"}]
    validations: [{expression: "has((dyn(0) ? oldObject : object).status)"}]
- metadata: {name: in-a-message}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods], resourceNames: [in-a-message]}]}
    validations: [{expression: "object.metadata.name != ''", messageExpression: "has((dyn(0) ? oldObject : object).status) ? 'a' : 'b'"}]
- metadata: {name: in-an-annotation}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods], resourceNames: [in-an-annotation]}]}
    validations: [{expression: "object.metadata.name != ''"}]
    auditAnnotations: [{key: k, valueExpression: "has((dyn(0) ? oldObject : object).status) ? 'a' : 'b'"}]
- metadata: {name: one-variable}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods], resourceNames: [one-variable]}]}
    variables:
    - {name: a, expression: "has((dyn(0) ? oldObject : object).status)"}
    - {name: b, expression: "has((dyn(0) ? oldObject : object).status)"}
    - {name: cheap, expression: "object.metadata.name != ''"}
    validations: [{expression: "variables.a || true"}]
- metadata: {name: two-variables}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods], resourceNames: [two-variables]}]}
    variables:
    - {name: a, expression: "has((dyn(0) ? oldObject : object).status)"}
    - {name: b, expression: "has((dyn(0) ? oldObject : object).status)"}
    - {name: cheap, expression: "object.metadata.name != ''"}
    validations: [{expression: "variables.a || variables.b || variables.a || object.metadata.name != ''"}]
- metadata: {name: with-a-cheap-variable}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods], resourceNames: [with-a-cheap-variable]}]}
    variables:
    - {name: a, expression: "has((dyn(0) ? oldObject : object).status)"}
    - {name: b, expression: "has((dyn(0) ? oldObject : object).status)"}
    - {name: cheap, expression: "object.metadata.name != ''"}
    validations: [{expression: "variables.a || variables.cheap"}]
namespaces:
- metadata: {name: ns}
requests:
- name: after-a-condition
  object: {apiVersion: v1, kind: Pod, metadata: {name: after-a-condition, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "after-a-condition" is forbidden: ValidatingAdmissionPolicy ''after-a-condition'' with binding ''after-a-condition'' denied request: validation failed due to running out of cost budget, no further validation rules will be run'
  since:
    38:
      expect:
        verdict: denied
        code: 422
        reason: Invalid
        message: 'pods "after-a-condition" is forbidden: ValidatingAdmissionPolicy ''after-a-condition'' with binding ''after-a-condition'' denied request: expression ''has((dyn(0) ? oldObject : object).status)'' resulted in error: no such overload'
- name: in-a-message
  object: {apiVersion: v1, kind: Pod, metadata: {name: in-a-message, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "in-a-message" is forbidden: ValidatingAdmissionPolicy ''in-a-message'' with binding ''in-a-message'' denied request: failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
  since:
    38:
      expect: {verdict: allowed}
- name: in-an-annotation
  object: {apiVersion: v1, kind: Pod, metadata: {name: in-an-annotation, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "in-an-annotation" is forbidden: ValidatingAdmissionPolicy ''in-an-annotation'' with binding ''in-an-annotation'' denied request: validation failed due to running out of cost budget, no further validation rules will be run'
  since:
    38:
      expect:
        verdict: denied
        code: 422
        reason: Invalid
        message: 'pods "in-an-annotation" is forbidden: ValidatingAdmissionPolicy ''in-an-annotation'' with binding ''in-an-annotation'' denied request: expression ''has((dyn(0) ? oldObject : object).status) ? ''a'' : ''b'''' resulted in error: no such overload'
- name: one-variable
  object: {apiVersion: v1, kind: Pod, metadata: {name: one-variable, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "one-variable" is forbidden: ValidatingAdmissionPolicy ''one-variable'' with binding ''one-variable'' denied request: validation failed due to running out of cost budget, no further validation rules will be run'
  since:
    38:
      expect: {verdict: allowed}
- name: two-variables
  object: {apiVersion: v1, kind: Pod, metadata: {name: two-variables, namespace: ns}}
  expect: {verdict: allowed}
- name: with-a-cheap-variable
  object: {apiVersion: v1, kind: Pod, metadata: {name: with-a-cheap-variable, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "with-a-cheap-variable" is forbidden: ValidatingAdmissionPolicy ''with-a-cheap-variable'' with binding ''with-a-cheap-variable'' denied request: validation failed due to running out of cost budget, no further validation rules will be run'
  since:
    38:
      expect: {verdict: allowed}
