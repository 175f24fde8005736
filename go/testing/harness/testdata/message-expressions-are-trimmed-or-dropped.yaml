# T10, deckhouse#9849, #21756: The result of a messageExpression is trimmed. It is not used if it is longer than 5 KiB,
# contains a newline or is an error. Then the static message is used, which is only trimmed, or else the expression.
# Upstream: policy/validating/validator.go, evaluateMessageExpression.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: k, expression: "'0123456789012345678901234567890123456789012345678901234567890123'"}
    - {name: kk, expression: "variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k"}
    - {name: five, expression: "variables.kk+variables.kk+variables.kk+variables.kk+variables.kk"}
    validations:
    - {expression: "object == null || object.metadata.name != 'trimmed'", messageExpression: "'  text\\n'", message: static}
    - {expression: "object == null || object.metadata.name != 'long'", messageExpression: "variables.five + 'x'", message: static}
    - {expression: "object == null || object.metadata.name != 'longest'", messageExpression: "variables.five", message: static}
    - {expression: "object == null || object.metadata.name != 'newline'", messageExpression: "'two\\nlines'", message: " static \n with a newline "}
    - {expression: "object == null || object.metadata.name != 'empty'", messageExpression: "'  '", message: static}
    - {expression: "object == null || object.metadata.name != 'failing'", messageExpression: "object.metadata.nope", message: static}
    - {expression: "object == null || object.metadata.name != 'bare'", messageExpression: "object.metadata.nope"}
    - {expression: "  object == null\n  || object.metadata.name != 'lines'  "}
    - {expression: "object != null", messageExpression: "'no ' + object.kind", message: deleted}
    - {expression: "object == null || object.metadata.name != 'blank'", message: " "}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: trimmed
  object: {apiVersion: v1, kind: Pod, metadata: {name: trimmed, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "trimmed" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: text'
- name: longer than 5 KiB
  object: {apiVersion: v1, kind: Pod, metadata: {name: long, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "long" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: static'
- name: 5 KiB
  object: {apiVersion: v1, kind: Pod, metadata: {name: longest, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "longest" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: 01234567 [... 5212 bytes in all ...] 8901234567890123456789012345678901230123456789012345678901234567890123456789012345678901234567890123'
- name: newline
  object: {apiVersion: v1, kind: Pod, metadata: {name: newline, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: "pods \"newline\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'p' denied request: static \n with a newline"
- name: empty
  object: {apiVersion: v1, kind: Pod, metadata: {name: empty, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "empty" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: static'
- name: failing
  object: {apiVersion: v1, kind: Pod, metadata: {name: failing, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "failing" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: static'
- name: failing without a message
  object: {apiVersion: v1, kind: Pod, metadata: {name: bare, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "bare" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: object == null || object.metadata.name != ''bare'''
- name: expression of several lines
  object: {apiVersion: v1, kind: Pod, metadata: {name: lines, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: "pods \"lines\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'p' denied request: failed expression: object == null\n  || object.metadata.name != 'lines'"
- name: object is null on DELETE
  operation: DELETE
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: deleted'
- name: blank message
  object: {apiVersion: v1, kind: Pod, metadata: {name: blank, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "blank" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: object == null || object.metadata.name != ''blank'''
