# T9: Without parameterNotFoundAction, a missing param allows the request, as Allow does. The API server's default is
# Deny.
# Upstream: policy/generic/policy_dispatcher.go, CollectParams.
stored: true
policies:
- metadata: {name: p}
  spec:
    failurePolicy: Fail
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {matchPolicy: Equivalent, namespaceSelector: {}, objectSelector: {}, resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods], scope: "*"}]}
    validations: [{expression: "false"}]
bindings:
- {metadata: {name: name}, spec: {policyName: p, validationActions: [Deny], paramRef: {name: gone}}}
- {metadata: {name: selector}, spec: {policyName: p, validationActions: [Deny], paramRef: {selector: {matchLabels: {a: b}}}}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
