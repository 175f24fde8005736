# T30: If several bindings or params give the same annotation, its distinct values are joined with ", ".
# Upstream: policy/validating/dispatcher.go, auditAnnotationCollector.
unordered: true
policies:
- metadata: {name: p}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    auditAnnotations:
    - {key: same, valueExpression: "string(object.metadata.name)"}
    - {key: param, valueExpression: "params == null ? 'none' : string(params.data.v)"}
bindings:
- {metadata: {name: a}, spec: {policyName: p, validationActions: [Deny], paramRef: {selector: {}}}}
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit], paramRef: {name: two}}}
- {metadata: {name: c}, spec: {policyName: p, validationActions: [Warn]}}
params:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: ns}, data: {v: x}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: three, namespace: ns}, data: {v: x}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: two, namespace: ns}, data: {v: "y"}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    annotations:
      p/param: x, y, none
      p/same: web
