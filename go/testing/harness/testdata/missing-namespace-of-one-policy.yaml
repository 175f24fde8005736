# Without a selector, the namespace is read only for the evaluation. If that fails, the evaluation of all policies
# ends.
policies:
- metadata: {name: a-first}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "true"}]
requests:
- name: gone
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: gone}}
  expect:
    verdict: denied
    code: 404
    reason: NotFound
    message: namespaces "gone" not found
- name: another resource
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: gone}}
  expect: {verdict: allowed}
