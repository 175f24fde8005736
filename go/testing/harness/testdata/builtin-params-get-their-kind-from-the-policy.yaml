# T9: Informers return built-in params without apiVersion and kind. The evaluation adds those of paramKind. Custom
# params have their own.
# Upstream: policy/validating/dispatcher.go, wrappedParam.
unordered: true
policies:
- metadata: {name: builtin}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "false", messageExpression: "params.kind + ' ' + params.apiVersion"}]
- metadata: {name: custom}
  spec:
    paramKind: {apiVersion: example.com/v1, kind: Limit}
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    validations: [{expression: "false", messageExpression: "params.kind + ' ' + params.apiVersion"}]
bindings:
- {metadata: {name: builtin}, spec: {policyName: builtin, validationActions: [Deny], paramRef: {name: one}}}
- {metadata: {name: custom}, spec: {policyName: custom, validationActions: [Deny], paramRef: {name: limit}}}
kinds:
- {apiVersion: example.com/v1, kind: Limit}
params:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: ns}}
- {apiVersion: example.com/v1, kind: Limit, metadata: {name: limit}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: builtin
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''builtin'' with binding ''builtin'' denied request: ConfigMap v1'
- name: custom
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''custom'' with binding ''custom'' denied request: Limit example.com/v1'
