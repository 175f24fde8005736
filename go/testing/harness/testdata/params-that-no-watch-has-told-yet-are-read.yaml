# kubernetes#125737: A named param that the informer does not know yet is read from the API server. So a policy, its
# binding and its param can be created together.
# Upstream: policy/generic/policy_dispatcher.go, getParamDirectly.
policies:
- metadata: {name: p}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "object.metadata.name == params.data.name"}]
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Deny], paramRef: {name: new}}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: nowhere
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''b'' denied request: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction'
- name: stored and not told
  changes: [{apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: new, namespace: ns}, data: {name: web}}, unseen: true}]
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
  until:
    36:
      expect:
        verdict: denied
        code: 422
        reason: Invalid
        message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''b'' denied request: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction'
- name: stored and not told and another name
  object: {apiVersion: v1, kind: Pod, metadata: {name: db, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "db" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''b'' denied request: failed expression: object.metadata.name == params.data.name'
  until:
    36:
      expect:
        verdict: denied
        code: 422
        reason: Invalid
        message: 'pods "db" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''b'' denied request: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction'
- name: told
  changes: [{apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: new, namespace: ns}, data: {name: db}}}]
  object: {apiVersion: v1, kind: Pod, metadata: {name: db, namespace: ns}}
  expect: {verdict: allowed}
