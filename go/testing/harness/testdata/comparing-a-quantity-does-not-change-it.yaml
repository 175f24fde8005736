# T28: isInteger is the same before and after a comparison. In Kubernetes 1.37 a comparison changes the value to another
# form, for which isInteger is false.
# Upstream: apimachinery/pkg/api/resource/quantity.go, Cmp.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "[quantity('1')].map(q, [q.isInteger(), q.isLessThan(quantity('123456789012345678901234567890')), q.isInteger()]) == [[true, true, true]]"}
    - {expression: "[quantity('1')].map(q, [q.isInteger(), q.isLessThan(quantity('123456789012345678901234567890')), q.isInteger()]) == [[true, true, false]]"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect: &answer
    verdict: allowed
    failures:
    - "p/b 1 [Audit]: failed expression: [quantity('1')].map(q, [q.isInteger(), q.isLessThan(quantity('123456789012345678901234567890')), q.isInteger()]) == [[true, true, false]]"
  since: {38: {expect: *answer}}
  differs:
    because: "Comparing a quantity never changes it"
    says:
      verdict: allowed
      failures:
      - "p/b 0 [Audit]: failed expression: [quantity('1')].map(q, [q.isInteger(), q.isLessThan(quantity('123456789012345678901234567890')), q.isInteger()]) == [[true, true, true]]"
