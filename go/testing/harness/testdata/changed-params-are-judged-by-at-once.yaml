# kubernetes#130887: Requests see the current params, even if the policy's only binding was deleted for a while.
# Upstream keeps old built-in params, which this case cannot show as it has no informers.
# TestBuiltinParamsStayFreshWhenBindingsComeBack does.
policies:
- metadata: {name: p}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "object.metadata.name == params.data.name"}]
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Deny], paramRef: {name: param}}}
params:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: param, namespace: ns}, data: {name: one}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: the first value
  object: {apiVersion: v1, kind: Pod, metadata: {name: one, namespace: ns}}
  expect: {verdict: allowed}
- name: another
  object: {apiVersion: v1, kind: Pod, metadata: {name: two, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "two" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''b'' denied request: failed expression: object.metadata.name == params.data.name'
- name: no binding
  changes: [{delete: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: b}}}]
  object: {apiVersion: v1, kind: Pod, metadata: {name: two, namespace: ns}}
  expect: {verdict: allowed}
- name: the binding is back
  changes: [{apply: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: b}, spec: {policyName: p, validationActions: [Deny], paramRef: {name: param}}}}]
  object: {apiVersion: v1, kind: Pod, metadata: {name: two, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "two" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''b'' denied request: failed expression: object.metadata.name == params.data.name'
- name: the param has changed
  changes: [{apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: param, namespace: ns}, data: {name: two}}}]
  object: {apiVersion: v1, kind: Pod, metadata: {name: two, namespace: ns}}
  expect: {verdict: allowed}
- name: the old value
  object: {apiVersion: v1, kind: Pod, metadata: {name: one, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "one" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''b'' denied request: failed expression: object.metadata.name == params.data.name'
- name: the param is gone
  changes: [{delete: {apiVersion: v1, kind: ConfigMap, metadata: {name: param, namespace: ns}}}]
  object: {apiVersion: v1, kind: Pod, metadata: {name: two, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "two" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''b'' denied request: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction'
