# T7: If the namespace does not exist, the evaluation of all policies ends with the original error. This does not
# depend on failurePolicy, and happens even if the binding selects no params. Earlier denials are lost.
# Upstream: policy/validating/dispatcher.go, GetNamespace.
unordered: true
policies:
- metadata: {name: a-selector}
  spec:
    matchConstraints:
      namespaceSelector: {matchLabels: {env: prod}}
      resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods, services]}]
    validations: [{expression: "true"}]
- metadata: {name: b-ignored}
  spec:
    failurePolicy: Ignore
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "true"}]
- metadata: {name: c-no-params}
  spec:
    failurePolicy: Ignore
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [secrets]}]}
    validations: [{expression: "true"}]
bindings:
- {metadata: {name: a}, spec: {policyName: a-selector, validationActions: [Deny]}}
- {metadata: {name: b-ignored}, spec: {policyName: b-ignored, validationActions: [Warn]}}
- {metadata: {name: c}, spec: {policyName: c-no-params, validationActions: [Warn], paramRef: {selector: {}, parameterNotFoundAction: Allow}}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: a denial and then the error
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: gone}}
  expect:
    verdict: denied
    code: 404
    reason: NotFound
    message: namespaces "gone" not found
- name: no params
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: gone}}
  expect:
    verdict: denied
    code: 404
    reason: NotFound
    message: namespaces "gone" not found
- name: the denial alone
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: gone}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''a-selector'' denied request: failed to configure policy: namespaces "gone" not found'
- name: not matched
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: web, namespace: gone}}
  expect: {verdict: allowed}
