# The policy and the binding must both match. If resourceRules of a binding are unset or empty, they match everything.
# excludeResourceRules of both apply.
# Upstream: policy/matching/matching.go.
unordered: true
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods, services]}], excludeResourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods], resourceNames: [spared]}]}
    validations: [{expression: "false"}]
bindings:
- {metadata: {name: empty}, spec: {policyName: p, validationActions: [Audit], matchResources: {resourceRules: []}}}
- {metadata: {name: excludes}, spec: {policyName: p, validationActions: [Audit], matchResources: {excludeResourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [services]}]}}}
- {metadata: {name: narrower}, spec: {policyName: p, validationActions: [Audit], matchResources: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}}}
- {metadata: {name: object}, spec: {policyName: p, validationActions: [Audit], matchResources: {objectSelector: {matchLabels: {app: web}}}}}
- {metadata: {name: unset}, spec: {policyName: p, validationActions: [Audit]}}
- {metadata: {name: wider}, spec: {policyName: p, validationActions: [Audit], matchResources: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"]}]}}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: pod
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/empty 0 [Audit]: failed expression: false'
    - 'p/excludes 0 [Audit]: failed expression: false'
    - 'p/narrower 0 [Audit]: failed expression: false'
    - 'p/unset 0 [Audit]: failed expression: false'
    - 'p/wider 0 [Audit]: failed expression: false'
- name: labelled pod
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}}}
  expect:
    verdict: allowed
    failures:
    - 'p/empty 0 [Audit]: failed expression: false'
    - 'p/excludes 0 [Audit]: failed expression: false'
    - 'p/narrower 0 [Audit]: failed expression: false'
    - 'p/object 0 [Audit]: failed expression: false'
    - 'p/unset 0 [Audit]: failed expression: false'
    - 'p/wider 0 [Audit]: failed expression: false'
- name: service
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/empty 0 [Audit]: failed expression: false'
    - 'p/unset 0 [Audit]: failed expression: false'
    - 'p/wider 0 [Audit]: failed expression: false'
- name: spared
  object: {apiVersion: v1, kind: Pod, metadata: {name: spared, namespace: ns}}
  expect: {verdict: allowed}
- name: only the binding matches
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
- name: update
  operation: UPDATE
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
