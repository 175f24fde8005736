# An optional element that is not optional is an error, whose text has the whole value. No expression reads its fields otherwise.
# Upstream: cel-go/interpreter/interpretable.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [example.com], apiVersions: [v1], operations: [CREATE], resources: [widgets]}]}
    validations:
    - {expression: "size([?optional.none().or(object.spec)]) > 0"}
namespaces:
- metadata: {name: ns}
requests:
- name: create
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {replicas: 2}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'widgets.example.com "w" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: expression ''size([?optional.none().or(object.spec)]) > 0'' resulted in error: cannot initialize optional list element from non-optional value {replicas: 2}'
