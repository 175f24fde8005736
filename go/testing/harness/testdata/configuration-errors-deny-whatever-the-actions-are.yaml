# T1: A configuration error denies the request even if the binding only warns or audits. failurePolicy Ignore allows
# it.
# Upstream: policy/validating/dispatcher.go, addConfigError.
unordered: true
policies:
- metadata: {name: audits}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "true"}]
- metadata: {name: warns}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    validations: [{expression: "true"}]
- metadata: {name: unknown-kind}
  spec:
    paramKind: {apiVersion: example.com/v1, kind: Nope}
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [secrets]}]}
    validations: [{expression: "true"}]
- metadata: {name: ignores}
  spec:
    failurePolicy: Ignore
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [configmaps]}]}
    validations: [{expression: "true"}]
bindings:
- {metadata: {name: audits}, spec: {policyName: audits, validationActions: [Audit], paramRef: {name: gone}}}
- {metadata: {name: warns}, spec: {policyName: warns, validationActions: [Warn], paramRef: {name: gone}}}
- {metadata: {name: unknown-kind}, spec: {policyName: unknown-kind, validationActions: [Warn, Audit], paramRef: {name: gone}}}
- {metadata: {name: ignores}, spec: {policyName: ignores, validationActions: [Deny], paramRef: {name: gone}}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: audit only
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''audits'' with binding ''audits'' denied request: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction'
- name: warn only
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''warns'' with binding ''warns'' denied request: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction'
- name: unknown kind
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'secrets "web" is forbidden: ValidatingAdmissionPolicy ''unknown-kind'' denied request: failed to configure policy: failed to find resource referenced by paramKind: ''example.com/v1, Kind=Nope'''
- name: ignored
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
