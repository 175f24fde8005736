# Only == itself compares every value with null. Optionals call the method of their values, which a Go struct answers with an error.
# Upstream: cel-go/common/types/optional.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
    validations:
    - {expression: "!(object.?spec == optional.of(dyn(null)))"}
namespaces:
- metadata: {name: ns}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}, spec: {hostname: web}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: expression ''!(object.?spec == optional.of(dyn(null)))'' resulted in error: no such overload'
  until:
    36:
      expect: {verdict: allowed}
