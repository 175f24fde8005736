# kubernetes#124542: Kubernetes' own functions cost something. Thousands of url() calls exceed the limit.
# Upstream: pkg/cel/library/cost.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "lists.range(100).all(x, url('https://' + object.metadata.name + '/a').getHost() != '')"}
    - {expression: "lists.range(1000).all(x, lists.range(100).all(y, url('https://' + object.metadata.name + '/' + object.metadata.annotations.a).getHost() != ''))"}
    - {expression: "authorizer.path('/a').check('get').allowed() || authorizer.path('/b').check('get').allowed() || authorizer.path('/c').check('get').allowed()"}
    - {expression: "lists.range(1000).all(x, lists.range(100).all(y, quantity('1').isLessThan(quantity(string(y) + 'Mi'))))"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, annotations: {a: "0123456789012345678901234567890123456789"}}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 1 [Audit]: expression ''lists.range(1000).all(x, lists.range(100).all(y, url(''https://'' + object.metadata.name + ''/'' + object.metadata.annotations.a).getHost() != ''''))'' resulted in error: operation cancelled: actual cost limit exceeded'
    - 'p/b 2 [Audit]: expression ''authorizer.path(''/a'').check(''get'').allowed() || authorizer.path(''/b'').check(''get'').allowed() || authorizer.path(''/c'').check(''get'').allowed()'' resulted in error: operation cancelled: actual cost limit exceeded'
    - 'p/b 3 [Audit]: failed expression: lists.range(1000).all(x, lists.range(100).all(y, quantity(''1'').isLessThan(quantity(string(y) + ''Mi''))))'
