# T27: A variable between two declarations of one name reads the later one, and so other fields of the object.
# Upstream: admission/plugin/cel/composition.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
    variables:
    - {name: checked, expression: "object.spec.containers"}
    - {name: safe, expression: "variables.checked.all(c, !c.?securityContext.?privileged.orValue(false))"}
    - {name: checked, expression: "object.spec.initContainers + object.spec.containers"}
    validations:
    - {expression: "variables.safe == true", message: containers must not be privileged}
namespaces:
- metadata: {name: ns}
requests:
- name: a privileged init container
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: web, namespace: ns}
    spec:
      containers: [{name: app}]
      initContainers: [{name: setup, securityContext: {privileged: true}}]
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: containers must not be privileged'
- name: no privileged container
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: web, namespace: ns}
    spec:
      containers: [{name: app}]
      initContainers: [{name: setup, securityContext: {privileged: false}}]
  expect: {verdict: allowed}
