# T7, kubescape#2416: namespaceObject is null for Namespaces of core/v1 and for cluster-scoped objects. Any other kind
# that is called Namespace has one.
# Upstream: policy/validating/dispatcher.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"]}]}
    validations:
    - expression: "false"
      messageExpression: "namespaceObject == null ? 'null' : 'namespace ' + namespaceObject.metadata.name"
namespaces:
- metadata: {name: ns, labels: {env: prod}}
kinds:
- {apiVersion: example.com/v1, kind: Namespace, namespaced: true}
requests:
- name: created
  object: {apiVersion: v1, kind: Namespace, metadata: {name: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'namespaces "ns" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: null'
- name: deleted
  operation: DELETE
  oldObject: {apiVersion: v1, kind: Namespace, metadata: {name: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'namespaces "ns" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: null'
- name: cluster-scoped
  object: {apiVersion: v1, kind: Node, metadata: {name: node}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'nodes "node" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: null'
- name: pod
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: namespace ns'
- name: custom Namespace
  object: {apiVersion: example.com/v1, kind: Namespace, metadata: {name: other, namespace: ns}}
  namespace: ns
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'namespaces.example.com "other" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: namespace ns'
