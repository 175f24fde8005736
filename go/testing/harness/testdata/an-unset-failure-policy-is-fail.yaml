# A stored policy without failurePolicy uses Fail. Errors of matchConditions, validations and auditAnnotations deny the
# request, and failed validations are also reported.
# Upstream: policy/validating/validator.go, webhook/matchconditions/matcher.go.
stored: true
unordered: true
policies:
- metadata: {name: a-validations}
  spec:
    matchConstraints: &pods {matchPolicy: Equivalent, namespaceSelector: {}, objectSelector: {}, resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods], scope: "*"}]}
    validations: [{expression: "true"}, {expression: "object.spec.nope == 1"}, {expression: "object.spec.none == 1"}, {expression: "false"}]
- metadata: {name: b-conditions}
  spec:
    matchConstraints: *pods
    matchConditions: [{name: holds, expression: "true"}, {name: fails, expression: "object.spec.nope == 1"}, {name: fails-again, expression: "object.spec.none == 1"}]
    validations: [{expression: "false"}]
- metadata: {name: c-false}
  spec:
    matchConstraints: *pods
    matchConditions: [{name: fails, expression: "object.spec.nope == 1"}, {name: "false", expression: "false"}, {name: holds, expression: "true"}]
    validations: [{expression: "false"}]
- metadata: {name: d-annotations}
  spec:
    matchConstraints: *pods
    auditAnnotations: [{key: none, valueExpression: "null"}, {key: fails, valueExpression: "string(object.spec.nope)"}, {key: text, valueExpression: "'string value'"}]
- metadata: {name: e-messages}
  spec:
    matchConstraints: *pods
    validations:
    - {expression: "false", message: of null, messageExpression: "null"}
    - {expression: "false", message: of dyn, messageExpression: "dyn(null)"}
    - {expression: "false", messageExpression: "'without a message'"}
    - {expression: "false", message: stays}
    - {expression: "false", message: is overwritten, messageExpression: "'overwrites'"}
    - {expression: "false", message: of space, messageExpression: "' '"}
    - {expression: "false", message: of an error, messageExpression: "object.spec.nope"}
bindings:
- {metadata: {name: a}, spec: {policyName: a-validations, validationActions: [Audit]}}
- {metadata: {name: b}, spec: {policyName: b-conditions, validationActions: [Audit]}}
- {metadata: {name: c}, spec: {policyName: c-false, validationActions: [Audit]}}
- {metadata: {name: d}, spec: {policyName: d-annotations, validationActions: [Audit]}}
- {metadata: {name: e}, spec: {policyName: e-messages, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''d-annotations'' with binding ''d'' denied request: expression ''string(object.spec.nope)'' resulted in error: no such key: nope'
    failures:
    - 'a-validations/a 1 [Audit]: expression ''object.spec.nope == 1'' resulted in error: no such key: nope'
    - 'a-validations/a 2 [Audit]: expression ''object.spec.none == 1'' resulted in error: no such key: none'
    - 'a-validations/a 3 [Audit]: failed expression: false'
    - 'b-conditions/b 0 [Audit]: [expression ''object.spec.nope == 1'' resulted in error: no such key: nope, expression ''object.spec.none == 1'' resulted in error: no such key: none]'
    - 'e-messages/e 0 [Audit]: of null'
    - 'e-messages/e 1 [Audit]: of dyn'
    - 'e-messages/e 2 [Audit]: without a message'
    - 'e-messages/e 3 [Audit]: stays'
    - 'e-messages/e 4 [Audit]: overwrites'
    - 'e-messages/e 5 [Audit]: of space'
    - 'e-messages/e 6 [Audit]: of an error'
    annotations:
      d-annotations/text: string value
