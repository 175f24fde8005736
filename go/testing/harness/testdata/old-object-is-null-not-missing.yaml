# kubescape#2416, #2439: oldObject is null on CREATE, and object is null on DELETE. Each policy has its own budget.
# Upstream: admission/plugin/cel/condition.go.
unordered: true
policies:
- metadata: {name: a}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "oldObject != null", message: oldObject is null}
    - {expression: "object != null", message: object is null}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
- metadata: {name: b}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {expression: "object == null", message: reached}
bindings:
- {metadata: {name: a}, spec: {policyName: a, validationActions: [Audit]}}
- {metadata: {name: b}, spec: {policyName: b, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'a/a 0 [Audit]: oldObject is null'
    - 'b/b 6 [Audit]: reached'
- name: delete
  operation: DELETE
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'a/a 1 [Audit]: object is null'
