# A policy has no effect if the apiVersion of its paramKind cannot be parsed. An unknown kind is a configuration error.
# Upstream: policy/generic/policy_source.go.
unordered: true
policies:
- metadata: {name: invalid}
  spec:
    paramKind: {apiVersion: a/b/c, kind: X}
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "false"}]
- metadata: {name: unknown}
  spec:
    paramKind: {apiVersion: v1, kind: Nope}
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    validations: [{expression: "true"}]
bindings:
- {metadata: {name: invalid}, spec: {policyName: invalid, validationActions: [Deny], paramRef: {name: x}}}
- {metadata: {name: unknown}, spec: {policyName: unknown, validationActions: [Deny], paramRef: {name: x}}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: invalid
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
- name: unknown
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''unknown'' denied request: failed to configure policy: failed to find resource referenced by paramKind: ''/v1, Kind=Nope'''
