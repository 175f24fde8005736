# If discovery no longer knows the kind of a named param, the param counts as not found. parameterNotFoundAction
# decides, and there is no error.
# Upstream: policy/generic/policy_dispatcher.go, getParamDirectly.
unordered: true
stored: true
policies:
- metadata: {name: p}
  spec:
    failurePolicy: Fail
    paramKind: {apiVersion: example.com/v1, kind: Limit}
    matchConstraints: {matchPolicy: Equivalent, namespaceSelector: {}, objectSelector: {}, resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods, services, secrets], scope: "*"}]}
    validations: [{expression: "false", messageExpression: "params.metadata.name"}]
bindings:
- {metadata: {name: allow}, spec: {policyName: p, validationActions: [Audit], paramRef: {name: gone, parameterNotFoundAction: Allow}, matchResources: {matchPolicy: Equivalent, namespaceSelector: {}, objectSelector: {}, resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods], scope: "*"}]}}}
- {metadata: {name: deny}, spec: {policyName: p, validationActions: [Audit], paramRef: {name: gone, parameterNotFoundAction: Deny}, matchResources: {matchPolicy: Equivalent, namespaceSelector: {}, objectSelector: {}, resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [services], scope: "*"}]}}}
- {metadata: {name: unset}, spec: {policyName: p, validationActions: [Audit], paramRef: {name: gone}, matchResources: {matchPolicy: Equivalent, namespaceSelector: {}, objectSelector: {}, resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [secrets], scope: "*"}]}}}
kinds:
- {apiVersion: example.com/v1, kind: Limit}
namespaces:
- metadata: {name: ns}
requests:
- name: Allow
  changes: [{kinds: []}]
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
- name: Deny
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''deny'' denied request: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction'
- name: no action
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
