# Rules have lists of groups, versions, operations and resources, or `*`. Namespaces and their subresources have the
# scope Cluster.
# Upstream: webhook/predicates/rules/rules.go.
unordered: true
policies:
- metadata: {name: a-groups}
  spec: {matchConstraints: {matchPolicy: Exact, resourceRules: [{apiGroups: [apps, batch], apiVersions: ["*"], operations: ["*"], resources: ["*"]}]}, validations: &no [{expression: "false"}]}
- metadata: {name: b-versions}
  spec: {matchConstraints: {matchPolicy: Exact, resourceRules: [{apiGroups: ["*"], apiVersions: [v2, v1beta1], operations: ["*"], resources: ["*"]}]}, validations: *no}
- metadata: {name: c-creates}
  spec: {matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE], resources: ["*"]}]}, validations: *no}
- metadata: {name: d-updates-and-deletes}
  spec: {matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [UPDATE, DELETE], resources: ["*"]}]}, validations: *no}
- metadata: {name: e-connects}
  spec: {matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CONNECT], resources: ["*/*"]}]}, validations: *no}
- metadata: {name: f-two-subresources}
  spec: {matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/exec", "*/finalize"]}]}, validations: *no}
- metadata: {name: g-pods-and-services}
  spec: {matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["pods/*", services]}]}, validations: *no}
- metadata: {name: h-cluster}
  spec: {matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"], scope: Cluster}]}, validations: *no}
- metadata: {name: i-namespaced}
  spec: {matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"], scope: Namespaced}]}, validations: *no}
bindings:
- {metadata: {name: a}, spec: {policyName: a-groups, validationActions: [Audit]}}
- {metadata: {name: b}, spec: {policyName: b-versions, validationActions: [Audit]}}
- {metadata: {name: c}, spec: {policyName: c-creates, validationActions: [Audit]}}
- {metadata: {name: d}, spec: {policyName: d-updates-and-deletes, validationActions: [Audit]}}
- {metadata: {name: e}, spec: {policyName: e-connects, validationActions: [Audit]}}
- {metadata: {name: f}, spec: {policyName: f-two-subresources, validationActions: [Audit]}}
- {metadata: {name: g}, spec: {policyName: g-pods-and-services, validationActions: [Audit]}}
- {metadata: {name: h}, spec: {policyName: h-cluster, validationActions: [Audit]}}
- {metadata: {name: i}, spec: {policyName: i-namespaced, validationActions: [Audit]}}
kinds:
- {apiVersion: example.com/v2, kind: Widget, namespaced: true}
namespaces:
- metadata: {name: ns}
requests:
- name: pod created
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'c-creates/c 0 [Audit]: failed expression: false'
    - 'g-pods-and-services/g 0 [Audit]: failed expression: false'
    - 'i-namespaced/i 0 [Audit]: failed expression: false'
- name: pod updated
  operation: UPDATE
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'd-updates-and-deletes/d 0 [Audit]: failed expression: false'
    - 'g-pods-and-services/g 0 [Audit]: failed expression: false'
    - 'i-namespaced/i 0 [Audit]: failed expression: false'
- name: pod deleted
  operation: DELETE
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'd-updates-and-deletes/d 0 [Audit]: failed expression: false'
    - 'g-pods-and-services/g 0 [Audit]: failed expression: false'
    - 'i-namespaced/i 0 [Audit]: failed expression: false'
- name: pod connected to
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
    - 'e-connects/e 0 [Audit]: failed expression: false'
    - 'f-two-subresources/f 0 [Audit]: failed expression: false'
    - 'g-pods-and-services/g 0 [Audit]: failed expression: false'
    - 'i-namespaced/i 0 [Audit]: failed expression: false'
- name: service updated
  operation: UPDATE
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  oldObject: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'd-updates-and-deletes/d 0 [Audit]: failed expression: false'
    - 'g-pods-and-services/g 0 [Audit]: failed expression: false'
    - 'i-namespaced/i 0 [Audit]: failed expression: false'
- name: status of a service updated
  operation: UPDATE
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  oldObject: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  subresource: status
  expect:
    verdict: allowed
    failures:
    - 'i-namespaced/i 0 [Audit]: failed expression: false'
- name: apps/v1
  object: {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'a-groups/a 0 [Audit]: failed expression: false'
    - 'c-creates/c 0 [Audit]: failed expression: false'
    - 'i-namespaced/i 0 [Audit]: failed expression: false'
- name: batch/v1
  object: {apiVersion: batch/v1, kind: Job, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'a-groups/a 0 [Audit]: failed expression: false'
    - 'c-creates/c 0 [Audit]: failed expression: false'
    - 'i-namespaced/i 0 [Audit]: failed expression: false'
- name: example.com/v2
  object: {apiVersion: example.com/v2, kind: Widget, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'b-versions/b 0 [Audit]: failed expression: false'
    - 'c-creates/c 0 [Audit]: failed expression: false'
    - 'i-namespaced/i 0 [Audit]: failed expression: false'
- name: node
  object: {apiVersion: v1, kind: Node, metadata: {name: web}}
  expect:
    verdict: allowed
    failures:
    - 'c-creates/c 0 [Audit]: failed expression: false'
    - 'h-cluster/h 0 [Audit]: failed expression: false'
- name: status of a node
  operation: UPDATE
  object: {apiVersion: v1, kind: Node, metadata: {name: web}}
  oldObject: {apiVersion: v1, kind: Node, metadata: {name: web}}
  subresource: status
  expect:
    verdict: allowed
    failures:
    - 'h-cluster/h 0 [Audit]: failed expression: false'
- name: namespace
  object: {apiVersion: v1, kind: Namespace, metadata: {name: ns}}
  expect:
    verdict: allowed
    failures:
    - 'c-creates/c 0 [Audit]: failed expression: false'
    - 'h-cluster/h 0 [Audit]: failed expression: false'
- name: namespace, as a request for it comes
  operation: UPDATE
  object: {apiVersion: v1, kind: Namespace, metadata: {name: ns}}
  oldObject: {apiVersion: v1, kind: Namespace, metadata: {name: ns}}
  namespace: ns
  expect:
    verdict: allowed
    failures:
    - 'd-updates-and-deletes/d 0 [Audit]: failed expression: false'
    - 'h-cluster/h 0 [Audit]: failed expression: false'
- name: namespace without its name as namespace
  object: {apiVersion: v1, kind: Namespace, metadata: {name: ns}}
  namespace: ""
  expect:
    verdict: allowed
    failures:
    - 'c-creates/c 0 [Audit]: failed expression: false'
    - 'h-cluster/h 0 [Audit]: failed expression: false'
- name: namespace finalized
  operation: UPDATE
  object: {apiVersion: v1, kind: Namespace, metadata: {name: ns}}
  oldObject: {apiVersion: v1, kind: Namespace, metadata: {name: ns}}
  subresource: finalize
  expect:
    verdict: allowed
    failures:
    - 'f-two-subresources/f 0 [Audit]: failed expression: false'
    - 'h-cluster/h 0 [Audit]: failed expression: false'
