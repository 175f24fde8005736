# T7: If a namespaceSelector needs a namespace that does not exist, it is a configuration error of the policy or
# binding, and Ignore allows the request.
# Upstream: webhook/predicates/namespace/matcher.go.
unordered: true
policies:
- metadata: {name: fail}
  spec:
    matchConstraints:
      namespaceSelector: {matchLabels: {env: prod}}
      resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]
    validations: [{expression: "true"}]
- metadata: {name: ignore}
  spec:
    failurePolicy: Ignore
    matchConstraints:
      namespaceSelector: {matchLabels: {env: prod}}
      resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [services]}]
    validations: [{expression: "true"}]
- metadata: {name: binding}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [secrets]}]}
    validations: [{expression: "true"}]
bindings:
- {metadata: {name: fail}, spec: {policyName: fail, validationActions: [Warn]}}
- {metadata: {name: ignore}, spec: {policyName: ignore, validationActions: [Deny]}}
- {metadata: {name: binding}, spec: {policyName: binding, validationActions: [Audit], matchResources: {namespaceSelector: {matchLabels: {env: prod}}}}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: fail
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: gone}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''fail'' denied request: failed to configure policy: namespaces "gone" not found'
- name: ignore
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: gone}}
  expect: {verdict: allowed}
- name: of the binding
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: gone}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'secrets "web" is forbidden: ValidatingAdmissionPolicy ''binding'' with binding ''binding'' denied request: failed to configure binding: namespaces "gone" not found'
