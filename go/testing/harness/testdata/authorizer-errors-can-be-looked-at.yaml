# kubernetes#118804: An authorizer's error does not end the expression. errored() and error() return it.
# Upstream: pkg/cel/library/authz.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "authorizer.group('g').resource('r').check('explode').allowed()"}
    - {expression: "!authorizer.group('g').resource('r').check('explode').errored()"}
    - {expression: "authorizer.group('g').resource('r').check('explode').error() != 'down'"}
    - {expression: "authorizer.group('g').resource('r').check('explode').reason() == 'x'"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
allowed:
- nobody get g/r
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: failed expression: authorizer.group(''g'').resource(''r'').check(''explode'').allowed()'
    - 'p/b 1 [Audit]: failed expression: !authorizer.group(''g'').resource(''r'').check(''explode'').errored()'
    - 'p/b 2 [Audit]: failed expression: authorizer.group(''g'').resource(''r'').check(''explode'').error() != ''down'''
    - 'p/b 3 [Audit]: failed expression: authorizer.group(''g'').resource(''r'').check(''explode'').reason() == ''x'''
