# T30: A namespaceSelector uses the labels of the object itself if the resource is called `namespaces`, in any group.
# Upstream: webhook/predicates/namespace/matcher.go, GetNamespaceLabels.
policies:
- metadata: {name: p}
  spec:
    matchConstraints:
      namespaceSelector: {matchLabels: {env: prod}}
      resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [namespaces]}]
    validations: [{expression: "false"}]
namespaces:
- metadata: {name: plain}
- metadata: {name: ns, labels: {env: prod}}
kinds:
- {apiVersion: example.com/v1, kind: Namespace, namespaced: true}
requests:
- name: custom with the label
  object: {apiVersion: example.com/v1, kind: Namespace, metadata: {name: x, namespace: plain, labels: {env: prod}}}
  namespace: plain
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'namespaces.example.com "x" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: false'
- name: custom without the label
  object: {apiVersion: example.com/v1, kind: Namespace, metadata: {name: x, namespace: ns}}
  namespace: ns
  expect: {verdict: allowed}
- name: core with the label
  object: {apiVersion: v1, kind: Namespace, metadata: {name: plain, labels: {env: prod}}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'namespaces "plain" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: false'
- name: core without the label
  object: {apiVersion: v1, kind: Namespace, metadata: {name: plain}}
  expect: {verdict: allowed}
