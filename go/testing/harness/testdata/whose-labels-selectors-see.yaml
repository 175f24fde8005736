# For a Namespace that is created or updated, a namespaceSelector uses the new labels. For a deletion or a subresource
# it uses the stored ones. For objects without metadata, an objectSelector sees no labels.
# Upstream: webhook/predicates/namespace/matcher.go, webhook/predicates/object/matcher.go.
unordered: true
policies:
- metadata: {name: a-two}
  spec:
    matchConstraints: {namespaceSelector: {matchLabels: {runlevel: "2"}}, resourceRules: &all [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: ["*/*"]}]}
    validations: &no [{expression: "false"}]
- metadata: {name: b-one}
  spec: {matchConstraints: {namespaceSelector: {matchLabels: {runlevel: "1"}}, resourceRules: *all}, validations: *no}
- metadata: {name: c-objects-not-of-one}
  spec: {matchConstraints: {objectSelector: {matchExpressions: [{key: runlevel, operator: NotIn, values: ["1"]}]}, resourceRules: *all}, validations: *no}
- metadata: {name: d-objects-without}
  spec: {matchConstraints: {objectSelector: {matchExpressions: [{key: runlevel, operator: DoesNotExist}]}, resourceRules: *all}, validations: *no}
- metadata: {name: e-all-objects}
  spec: {matchConstraints: {objectSelector: {}, resourceRules: *all}, validations: *no}
bindings:
- {metadata: {name: a}, spec: {policyName: a-two, validationActions: [Audit]}}
- {metadata: {name: b}, spec: {policyName: b-one, validationActions: [Audit]}}
- {metadata: {name: c}, spec: {policyName: c-objects-not-of-one, validationActions: [Audit]}}
- {metadata: {name: d}, spec: {policyName: d-objects-without, validationActions: [Audit]}}
- {metadata: {name: e}, spec: {policyName: e-all-objects, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {runlevel: "1"}}
requests:
- name: namespace created
  object: {apiVersion: v1, kind: Namespace, metadata: {name: new, labels: {runlevel: "2"}}}
  expect:
    verdict: allowed
    failures:
    - 'a-two/a 0 [Audit]: failed expression: false'
    - 'c-objects-not-of-one/c 0 [Audit]: failed expression: false'
    - 'e-all-objects/e 0 [Audit]: failed expression: false'
- name: namespace updated
  operation: UPDATE
  object: {apiVersion: v1, kind: Namespace, metadata: {name: ns, labels: {runlevel: "2"}}}
  oldObject: {apiVersion: v1, kind: Namespace, metadata: {name: ns, labels: {runlevel: "1"}}}
  expect:
    verdict: allowed
    failures:
    - 'a-two/a 0 [Audit]: failed expression: false'
    - 'c-objects-not-of-one/c 0 [Audit]: failed expression: false'
    - 'e-all-objects/e 0 [Audit]: failed expression: false'
- name: namespace deleted
  operation: DELETE
  oldObject: {apiVersion: v1, kind: Namespace, metadata: {name: ns, labels: {runlevel: "2"}}}
  expect:
    verdict: allowed
    failures:
    - 'b-one/b 0 [Audit]: failed expression: false'
    - 'c-objects-not-of-one/c 0 [Audit]: failed expression: false'
    - 'e-all-objects/e 0 [Audit]: failed expression: false'
- name: namespace finalized
  operation: UPDATE
  object: {apiVersion: v1, kind: Namespace, metadata: {name: ns, labels: {runlevel: "2"}}}
  oldObject: {apiVersion: v1, kind: Namespace, metadata: {name: ns, labels: {runlevel: "2"}}}
  subresource: finalize
  expect:
    verdict: allowed
    failures:
    - 'b-one/b 0 [Audit]: failed expression: false'
    - 'c-objects-not-of-one/c 0 [Audit]: failed expression: false'
    - 'e-all-objects/e 0 [Audit]: failed expression: false'
- name: pod
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {runlevel: "2"}}}
  expect:
    verdict: allowed
    failures:
    - 'b-one/b 0 [Audit]: failed expression: false'
    - 'c-objects-not-of-one/c 0 [Audit]: failed expression: false'
    - 'e-all-objects/e 0 [Audit]: failed expression: false'
- name: pod of the label
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {runlevel: "1"}}}
  expect:
    verdict: allowed
    failures:
    - 'b-one/b 0 [Audit]: failed expression: false'
    - 'e-all-objects/e 0 [Audit]: failed expression: false'
- name: pod that was of the label
  operation: DELETE
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {runlevel: "1"}}}
  expect:
    verdict: allowed
    failures:
    - 'b-one/b 0 [Audit]: failed expression: false'
    - 'e-all-objects/e 0 [Audit]: failed expression: false'
- name: an object without metadata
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
    - 'b-one/b 0 [Audit]: failed expression: false'
    - 'e-all-objects/e 0 [Audit]: failed expression: false'
