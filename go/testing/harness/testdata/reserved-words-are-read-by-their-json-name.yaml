# kubernetes#122777, #129514, #126188: object is dyn. So `object.metadata.namespace` works, and the escaped
# `__namespace__` of CRD rules does not.
# Upstream: admission/plugin/cel/compile.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"]}]}
    validations:
    - {expression: "object.metadata.namespace == 'x'"}
    - {expression: "object.metadata.__namespace__ == 'ns'"}
    - {expression: "object.spec['in'] == 1"}
    - {expression: "object.spec.__in__ == 1"}
    - {expression: "object.spec['with-dash'] == 2"}
    - {expression: "object.spec.with__dash__dash == 2"}
    - {expression: "object.spec.`with-dash` == 2"}
    - {expression: "object.spec.package == 2"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
requests:
- name: custom
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {in: 1, with-dash: 1, package: 1}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: failed expression: object.metadata.namespace == ''x'''
    - 'p/b 1 [Audit]: expression ''object.metadata.__namespace__ == ''ns'''' resulted in error: no such key: __namespace__'
    - 'p/b 3 [Audit]: expression ''object.spec.__in__ == 1'' resulted in error: no such key: __in__'
    - 'p/b 4 [Audit]: failed expression: object.spec[''with-dash''] == 2'
    - 'p/b 5 [Audit]: expression ''object.spec.with__dash__dash == 2'' resulted in error: no such key: with__dash__dash'
    - 'p/b 6 [Audit]: failed expression: object.spec.`with-dash` == 2'
    - 'p/b 7 [Audit]: failed expression: object.spec.package == 2'
