# The default of orValue makes the checker take the elements for strings, so it chooses int(string). An int then has no overload.
# Upstream: cel-go/common/decls/decls.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [example.com], apiVersions: [v1], operations: [CREATE], resources: [widgets]}]}
    validations:
    - {expression: "dyn(object.spec.?ports).orValue(['80']).all(p, int(p) > 0)"}
namespaces:
- metadata: {name: ns}
requests:
- name: strings
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {ports: ["443"]}}
  expect: {verdict: allowed}
- name: ints
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {ports: [443]}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'widgets.example.com "w" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: expression ''dyn(object.spec.?ports).orValue([''80'']).all(p, int(p) > 0)'' resulted in error: no such overload: int(int)'
