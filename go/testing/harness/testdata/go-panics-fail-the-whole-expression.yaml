# T23: Where upstream recovers from a Go panic, the whole expression fails, and no operator absorbs the error.
# Since Kubernetes 1.38 distinct() of an error is that error and no panic.
# Upstream: cel-go/cel/program.go recovers it.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "object.nosuch.distinct().size() > 0 || true"}
    - {expression: "true || object.nosuch.distinct().size() > 0"}
    - {expression: "dyn(b'a') in ['a']"}
    - {expression: "dyn(b'a') in ['a'] || true"}
    - {expression: "[1].exists(x, object.nosuch.distinct().size() > 0 || true)"}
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
    - 'p/b 0 [Audit]: expression ''object.nosuch.distinct().size() > 0 || true'' resulted in error: internal error: interface conversion: *types.Err is not traits.Lister: missing method Add'
    - 'p/b 2 [Audit]: expression ''dyn(b''a'') in [''a'']'' resulted in error: internal error: runtime error: hash of unhashable type types.Bytes'
    - 'p/b 3 [Audit]: expression ''dyn(b''a'') in [''a''] || true'' resulted in error: internal error: runtime error: hash of unhashable type types.Bytes'
    - 'p/b 4 [Audit]: expression ''[1].exists(x, object.nosuch.distinct().size() > 0 || true)'' resulted in error: internal error: interface conversion: *types.Err is not traits.Lister: missing method Add'
  since:
    38:
      expect:
        verdict: allowed
        failures:
        - 'p/b 2 [Audit]: expression ''dyn(b''a'') in [''a'']'' resulted in error: internal error: runtime error: hash of unhashable type types.Bytes'
        - 'p/b 3 [Audit]: expression ''dyn(b''a'') in [''a''] || true'' resulted in error: internal error: runtime error: hash of unhashable type types.Bytes'
