# Audit annotations of several bindings and params are joined. Long ones are cut.
unordered: true
policies:
- metadata: {name: p}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    auditAnnotations:
    - {key: same, valueExpression: "string(object.metadata.name)"}
    - {key: param, valueExpression: "params == null ? 'none' : string(params.metadata.name)"}
    - {key: long, valueExpression: "['a','b','c','d','e','f','g','h','i','j','k','l'].map(x, ['0123456789','0123456789','0123456789','0123456789','0123456789','0123456789','0123456789','0123456789','0123456789','0123456789'].map(y, x + y + y + y + y + y + y + y + y + y + y).join('-')).join(' ')"}
bindings:
- {metadata: {name: a}, spec: {policyName: p, validationActions: [Deny], paramRef: {name: one}}}
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit], paramRef: {name: two}}}
- {metadata: {name: c}, spec: {policyName: p, validationActions: [Warn]}}
params:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: ns}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: two, namespace: ns}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}}, spec: {containers: [{name: c, image: nginx}]}}
  expect:
    verdict: allowed
    annotations:
      p/long: a012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789012345678 [... 10240 bytes in all ...] 12345678901234567890123456789012345678901234567890123456789 k012345678901234567890123456789012345678
      p/param: one, two, none
      p/same: web
