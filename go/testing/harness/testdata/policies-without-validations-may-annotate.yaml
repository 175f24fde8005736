# A policy may have auditAnnotations without validations.
# Upstream: policy/validating/validator.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    auditAnnotations:
    - {key: name, valueExpression: "'name is ' + object.metadata.name"}
    - {key: none, valueExpression: "null"}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    annotations:
      p/name: name is web
