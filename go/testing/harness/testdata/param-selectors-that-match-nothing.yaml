# T9: If a param selector matches nothing, Allow or an unset parameterNotFoundAction allows the request without
# evaluation. Deny makes it a configuration error, so failurePolicy Ignore allows the request.
# Upstream: policy/generic/policy_dispatcher.go, CollectParams.
unordered: true
policies:
- metadata: {name: allow}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "false"}]
    auditAnnotations: [{key: k, valueExpression: "'evaluated'"}]
- metadata: {name: deny}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    validations: [{expression: "true"}]
- metadata: {name: ignore}
  spec:
    failurePolicy: Ignore
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [secrets]}]}
    validations: [{expression: "false"}]
bindings:
- {metadata: {name: allow}, spec: {policyName: allow, validationActions: [Deny], paramRef: {selector: {matchLabels: {a: b}}, parameterNotFoundAction: Allow}}}
- {metadata: {name: deny}, spec: {policyName: deny, validationActions: [Warn], paramRef: {selector: {matchLabels: {a: b}}, parameterNotFoundAction: Deny}}}
- {metadata: {name: ignore}, spec: {policyName: ignore, validationActions: [Deny], paramRef: {selector: {matchLabels: {a: b}}, parameterNotFoundAction: Deny}}}
params:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: ns}, data: {x: "y"}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: allow
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
- name: deny
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''deny'' with binding ''deny'' denied request: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction'
- name: deny under Ignore
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
