# T28: add and sub return a quantity of another Go type. Comparing a quantity with such a sum has no overload, but the
# swapped comparison is true, also within lists.
# Upstream: pkg/cel/library/quantity.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "quantity('2') == quantity('1').add(1)"}
    - {expression: "quantity('1').add(1) != quantity('2')"}
    - {expression: "[quantity('1')] != [quantity('1').add(1)]"}
    - {expression: "quantity('2').sub(quantity('1')) != quantity('1')"}
    - {expression: "quantity('2').isLessThan(quantity('1').add(1))"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: expression ''quantity(''2'') == quantity(''1'').add(1)'' resulted in error: no such overload'
    - 'p/b 1 [Audit]: failed expression: quantity(''1'').add(1) != quantity(''2'')'
    - 'p/b 2 [Audit]: failed expression: [quantity(''1'')] != [quantity(''1'').add(1)]'
    - 'p/b 3 [Audit]: failed expression: quantity(''2'').sub(quantity(''1'')) != quantity(''1'')'
    - 'p/b 4 [Audit]: failed expression: quantity(''2'').isLessThan(quantity(''1'').add(1))'
