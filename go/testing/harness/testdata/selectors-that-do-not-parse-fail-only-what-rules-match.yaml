# An invalid selector is an error of the policy or binding for requests that its rules match. It does not affect other
# requests.
# Upstream: policy/matching/matching.go, Matches.
unordered: true
policies:
- metadata: {name: namespaces}
  spec:
    matchConstraints:
      namespaceSelector: {matchExpressions: [{key: env, operator: In, values: ["bad value"]}]}
      resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]
    validations: [{expression: "true"}]
- metadata: {name: objects}
  spec:
    matchConstraints:
      objectSelector: {matchExpressions: [{key: app, operator: In, values: ["bad value"]}]}
      resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [services]}]
    validations: [{expression: "true"}]
- metadata: {name: bound}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [secrets, configmaps]}]}
    validations: [{expression: "true"}]
bindings:
- {metadata: {name: namespaces}, spec: {policyName: namespaces, validationActions: [Deny]}}
- {metadata: {name: objects}, spec: {policyName: objects, validationActions: [Deny]}}
- metadata: {name: bound}
  spec:
    policyName: bound
    validationActions: [Deny]
    matchResources:
      objectSelector: {matchLabels: {app: "bad value"}}
      resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [secrets]}]
namespaces:
- metadata: {name: ns}
requests:
- name: the policy's namespaceSelector
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''namespaces'' denied request: failed to configure  [... 446 bytes in all ...] ''my_value'',  or ''12345'', regex used for validation is ''(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?'')'
- name: the policy's objectSelector
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''objects'' denied request: failed to configure [... 447 bytes in all ...] ''my_value'',  or ''12345'', regex used for validation is ''(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?'')'
- name: the binding's objectSelector
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'secrets "web" is forbidden: ValidatingAdmissionPolicy ''bound'' with binding ''bound'' denied request: f [... 466 bytes in all ...] ''my_value'',  or ''12345'', regex used for validation is ''(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?'')'
- name: the binding's rules do not match
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
- name: no rules match
  object: {apiVersion: v1, kind: Node, metadata: {name: web}}
  expect: {verdict: allowed}
