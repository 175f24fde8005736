# A binding of a missing policy is ignored. A policy without a binding has no effect.
# Upstream: policy/generic/policy_source.go.
unordered: true
policies:
- metadata: {name: unbound}
  spec: {matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}, validations: [{expression: "false"}]}
- metadata: {name: bound}
  spec: {matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}, validations: [{expression: "false"}]}
bindings:
- {metadata: {name: missing}, spec: {policyName: nobody, validationActions: [Deny]}}
- {metadata: {name: bound}, spec: {policyName: bound, validationActions: [Deny]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: unbound
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
- name: bound
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''bound'' with binding ''bound'' denied request: failed expression: false'
