# T27: Upstream visits variables and map entries in random order, so texts made of keys and the cost of `exists` vary.
# celgate visits them by key.
# Upstream: cel-go/common/types/map.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: b, expression: "1"}
    - {name: a, expression: "2"}
    validations:
    - {expression: "false", messageExpression: "object.metadata.labels.map(k, k).join('')"}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: labels
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {e: "1", d: "1", c: "1", b: "1", a: "1", f: "1", g: "1", h: "1", i: "1"}}}
  expect: {verdict: denied, code: 422, message: "pods \"web\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'p' denied request: abcdefghi"}
  differs: {because: "Policies are decided in a fixed order", does: varies}
