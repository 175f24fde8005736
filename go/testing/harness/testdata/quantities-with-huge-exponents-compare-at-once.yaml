# kubernetes#142013: Quantities with very different scales compare correctly and at once. Kubernetes 1.37 divides by
# zero or does not finish.
# Upstream: inf.v0, rounding.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "object.metadata.annotations.a == '' || quantity(object.metadata.annotations.a).isLessThan(quantity('1n'))"}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: beyond int32
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, annotations: {a: "1e2147483647"}}}
  expect: &answer1 {verdict: denied, code: 422, message: "pods \"web\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'p' denied request: failed expression: object.metadata.annotations.a == '' || quantity(object.metadata.annotations.a).isLessThan(quantity('1n'))"}
  since: {38: {expect: *answer1}}
  differs:
    because: "Quantities with huge exponents compare correctly and at once"
    says: {verdict: denied, code: 422, message: "pods \"web\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'p' denied request: expression 'object.metadata.annotations.a == '' || quantity(object.metadata.annotations.a).isLessThan(quantity('1n'))' resulted in error: internal error: runtime error: integer divide by zero"}
- name: just below
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, annotations: {a: "3e300000000"}}}
  expect: &answer2 {verdict: denied, code: 422, message: "pods \"web\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'p' denied request: failed expression: object.metadata.annotations.a == '' || quantity(object.metadata.annotations.a).isLessThan(quantity('1n'))"}
  since: {38: {expect: *answer2}}
  differs: {because: "Quantities with huge exponents compare correctly and at once", does: hangs}
