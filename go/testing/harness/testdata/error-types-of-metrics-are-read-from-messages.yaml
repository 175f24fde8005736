# T30: The metrics' label error_type is derived from the message. So a static message about compiling counts as
# compile_error, and an exceeded budget of messages as invalid_error. TestScripts compares both engines' metrics.
# Upstream: policy/validating/errors.go.
unordered: true
policies:
- metadata: {name: compile}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "1 == 2", message: compilation of rules}
    - {expression: "nope"}
    - {expression: "object.spec.nope == 1"}
    - {expression: "lists.range(1000000).size() > 0"}
- metadata: {name: messages}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    validations:
    - {expression: "1 == 2", messageExpression: "sets.contains(lists.range(450), lists.range(445)) ? 'text' : ''"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
bindings:
- {metadata: {name: compile}, spec: {policyName: compile, validationActions: [Audit, Deny]}}
- {metadata: {name: messages}, spec: {policyName: messages, validationActions: [Warn, Deny]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: message about compiling
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''compile'' with binding ''compile'' denied request: compilation of rules'
    failures:
    - 'compile/compile 0 [Audit Deny]: compilation of rules'
    - "compile/compile 1 [Audit Deny]: compilation error: compilation failed: ERROR: <input>:1:1: undeclared reference to 'nope' (in container '')\n | nope\n | ^"
    - 'compile/compile 2 [Audit Deny]: expression ''object.spec.nope == 1'' resulted in error: no such key: nope'
    - 'compile/compile 3 [Audit Deny]: expression ''lists.range(1000000).size() > 0'' resulted in error: operation cancelled: actual cost limit exceeded'
  since:
    38:
      expect:
        verdict: denied
        code: 422
        reason: Invalid
        message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''compile'' with binding ''compile'' denied request: compilation of rules'
        failures:
        - 'compile/compile 0 [Audit Deny]: compilation of rules'
        - "compile/compile 1 [Audit Deny]: compilation error: compilation failed: ERROR: <input>:1:1: undeclared reference to 'nope'\n | nope\n | ^"
        - 'compile/compile 2 [Audit Deny]: expression ''object.spec.nope == 1'' resulted in error: no such key: nope'
        - 'compile/compile 3 [Audit Deny]: expression ''lists.range(1000000).size() > 0'' resulted in error: operation cancelled: actual cost limit exceeded'
- name: budget of messages
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''messages'' with binding ''messages'' denied request: failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''messages'' with binding ''messages'': failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
    - 'Validation failed for ValidatingAdmissionPolicy ''messages'' with binding ''messages'': failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
    - 'Validation failed for ValidatingAdmissionPolicy ''messages'' with binding ''messages'': failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
    - 'Validation failed for ValidatingAdmissionPolicy ''messages'' with binding ''messages'': failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
    - 'Validation failed for ValidatingAdmissionPolicy ''messages'' with binding ''messages'': failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
    - 'Validation failed for ValidatingAdmissionPolicy ''messages'' with binding ''messages'': failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
    - 'Validation failed for ValidatingAdmissionPolicy ''messages'' with binding ''messages'': failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
    - 'Validation failed for ValidatingAdmissionPolicy ''messages'' with binding ''messages'': failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
    - 'Validation failed for ValidatingAdmissionPolicy ''messages'' with binding ''messages'': failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
    - 'Validation failed for ValidatingAdmissionPolicy ''messages'' with binding ''messages'': failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
    - 'Validation failed for ValidatingAdmissionPolicy ''messages'' with binding ''messages'': failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
    - 'Validation failed for ValidatingAdmissionPolicy ''messages'' with binding ''messages'': failed messageExpression: validation failed due to running out of cost budget, no further validation rules will be run'
