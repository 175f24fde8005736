# T27: `variables.a__underscores__b` compiles if a variable has this name, but reads the variable `a__b`, and so other fields of
# the object. The same holds for an escaped reserved word.
# Upstream: pkg/cel/lazy/lazy.go; pkg/cel/escaping.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
    variables:
    - {name: to__check, expression: "object.spec.initContainers"}
    - {name: to__underscores__check, expression: "object.spec.containers"}
    - {name: namespace, expression: "object.metadata"}
    - {name: __namespace__, expression: "object.status"}
    validations:
    - expression: "variables.to__underscores__check.all(c, !c.?securityContext.?privileged.orValue(false))"
      message: containers must not be privileged
    - expression: "has(variables.__namespace__.name)"
      message: the variable is not the metadata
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
