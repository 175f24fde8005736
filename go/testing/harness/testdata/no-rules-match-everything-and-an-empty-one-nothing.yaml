# The API server would reject this policy. Without rules, it matches everything that it does not exclude. With an empty
# rule, it matches nothing.
# Upstream: policy/matching/matching.go, Matches.
unordered: true
policies:
- metadata: {name: empty}
  spec:
    matchConstraints: {resourceRules: [{}]}
    validations: [{expression: "false"}]
- metadata: {name: none}
  spec:
    matchConstraints: {resourceRules: []}
    validations: [{expression: "false"}]
- metadata: {name: only-excludes}
  spec:
    matchConstraints: {excludeResourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "false"}]
bindings:
- {metadata: {name: empty}, spec: {policyName: empty, validationActions: [Audit]}}
- {metadata: {name: none}, spec: {policyName: none, validationActions: [Audit]}}
- {metadata: {name: only-excludes}, spec: {policyName: only-excludes, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns}
requests:
- name: pod
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'none/none 0 [Audit]: failed expression: false'
- name: service
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'none/none 0 [Audit]: failed expression: false'
    - 'only-excludes/only-excludes 0 [Audit]: failed expression: false'
- name: a subresource
  operation: CONNECT
  object: {apiVersion: v1, kind: PodExecOptions, command: [sh]}
  apiVersion: v1
  kind: PodExecOptions
  resource: pods
  subresource: exec
  namespace: ns
  objectName: web
  expect:
    verdict: allowed
    failures:
    - 'none/none 0 [Audit]: failed expression: false'
    - 'only-excludes/only-excludes 0 [Audit]: failed expression: false'
