# T10: Values of auditAnnotations are cut at 10 KiB before they are joined. The cut may be within a character.
# Upstream: policy/validating/dispatcher.go, maxAuditAnnotationValueLength.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: k, expression: "'0123456789012345678901234567890123456789012345678901234567890123'"}
    - {name: kk, expression: "variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k+variables.k"}
    - {name: ten, expression: "variables.kk+variables.kk+variables.kk+variables.kk+variables.kk+variables.kk+variables.kk+variables.kk+variables.kk+variables.kk"}
    auditAnnotations:
    - {key: cut, valueExpression: "variables.ten + 'x'"}
    - {key: whole, valueExpression: "variables.ten"}
    - {key: trimmed, valueExpression: "'  ' + variables.ten + ' '"}
    - {key: character, valueExpression: "'x' + variables.ten.substring(2) + 'é'"}
    - {key: blank, valueExpression: "'  '"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    annotations:
      p/character: x234567890123456789012345678901234567890123456789012345678901230123456789012345678901234567890123456 [... 10240 bytes in all ...] 901234567890123456789012345678901230123456789012345678901234567890123456789012345678901234567890123
      p/cut: 0123456789012345678901234567890123456789012345678901234567890123012345678901234567890123456789012345 [... 10240 bytes in all ...] 8901234567890123456789012345678901230123456789012345678901234567890123456789012345678901234567890123
      p/trimmed: 0123456789012345678901234567890123456789012345678901234567890123012345678901234567890123456789012345 [... 10240 bytes in all ...] 8901234567890123456789012345678901230123456789012345678901234567890123456789012345678901234567890123
      p/whole: 0123456789012345678901234567890123456789012345678901234567890123012345678901234567890123456789012345 [... 10240 bytes in all ...] 8901234567890123456789012345678901230123456789012345678901234567890123456789012345678901234567890123
