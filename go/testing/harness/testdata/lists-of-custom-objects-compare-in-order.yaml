# kubernetes#140386: Values have no schema here. Lists that a CRD declares as maps or sets compare in order, and `+`
# joins them.
# Upstream: pkg/cel/common/values.go has the schema-aware ones.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"]}]}
    validations:
    - {expression: "object.spec.l == object.spec.l"}
    - {expression: "object.spec.l == object.spec.m"}
    - {expression: "(object.spec.l + object.spec.l).size() == 2"}
    - {expression: "object.spec.l + object.spec.m == object.spec.l"}
    - {expression: "object.spec.set == object.spec.other"}
    - {expression: "(object.spec.set + object.spec.other).size() == 2"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
requests:
- name: custom
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {l: [{a: 1, b: 1, c: 1}, {a: 2, b: 2, c: 2}], m: [{a: 2, b: 2, c: 2}, {a: 1, b: 1, c: 1}], set: [1, 2], other: [2, 1]}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 1 [Audit]: failed expression: object.spec.l == object.spec.m'
    - 'p/b 2 [Audit]: failed expression: (object.spec.l + object.spec.l).size() == 2'
    - 'p/b 3 [Audit]: failed expression: object.spec.l + object.spec.m == object.spec.l'
    - 'p/b 4 [Audit]: failed expression: object.spec.set == object.spec.other'
    - 'p/b 5 [Audit]: failed expression: (object.spec.set + object.spec.other).size() == 2'
