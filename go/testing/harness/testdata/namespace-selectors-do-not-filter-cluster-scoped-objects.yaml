# gatekeeper#615, kubescape#3597, kubernetes#72310: A namespaceSelector matches every cluster-scoped object, except
# that Namespaces are matched by their own labels.
# Upstream: webhook/predicates/namespace/matcher.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints:
      namespaceSelector: {matchLabels: {env: prod}}
      resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [clusterroles, namespaces, pods]}]
    validations: [{expression: "false"}]
namespaces:
- metadata: {name: ns, labels: {env: prod}}
- metadata: {name: dev}
requests:
- name: cluster role
  object: {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: admin}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'clusterroles.rbac.authorization.k8s.io "admin" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: false'
- name: namespace with the label
  object: {apiVersion: v1, kind: Namespace, metadata: {name: new, labels: {env: prod}}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'namespaces "new" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: false'
- name: namespace without it
  object: {apiVersion: v1, kind: Namespace, metadata: {name: new}}
  expect: {verdict: allowed}
- name: pod in prod
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: false'
- name: pod elsewhere
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: dev}}
  expect: {verdict: allowed}
