# Upstream collects garbage that the cost does not count. The core frees the values of expressions and iterations once there are many.
# The loop makes 2.4 GB, which is more than the limit. Variables that are first read then are kept, and charged once.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: numbers, expression: "lists.range(900000)"}
    - {name: text, expression: "lists.range(1000).map(i, 'aaaaaaaaaa').join()"}
    - {name: short, expression: "variables.text.substring(0, 100)"}
    - {name: names, expression: "[1, 2].map(i, {'name': object.metadata.name + string(i)})"}
    - {name: broken, expression: "object.metadata.missing"}
    validations:
    - {expression: "lists.range(900000).size() > 0"}
    - {expression: "lists.range(900000).size() > 1"}
    - {expression: "lists.range(900000).size() > 2"}
    - {expression: "lists.range(900000).size() > 3"}
    - {expression: "lists.range(900000).size() > 4"}
    - {expression: "lists.range(900000).size() > 5"}
    - {expression: "lists.range(900000).size() > 6"}
    - expression: "lists.range(2400).all(i, [variables.short.replace('', variables.text)].size() == 1 && variables.numbers[i] == i)"
    - expression: "[0, 1].all(i, variables.broken == i || variables.names[i].name == 'web1')"
    - expression: "variables.numbers.size() == 0"
      messageExpression: "variables.names.map(x, x.name).join(', ')"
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
    - "p/b 8 [Audit]: expression '[0, 1].all(i, variables.broken == i || variables.names[i].name == 'web1')' resulted in error: composited variable \"broken\" fails to evaluate: no such key: missing"
    - "p/b 9 [Audit]: web1, web2"
