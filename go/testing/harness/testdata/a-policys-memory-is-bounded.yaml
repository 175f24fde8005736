# The core limits the memory for the evaluation of one policy. Upstream collects garbage that the cost does not count.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "lists.range(900000).size() < 0"}
    - {expression: "lists.range(900000).size() < 1"}
    - {expression: "lists.range(900000).size() < 2"}
    - {expression: "lists.range(900000).size() < 3"}
    - {expression: "lists.range(900000).size() < 4"}
    - {expression: "lists.range(900000).size() < 5"}
    - {expression: "lists.range(900000).size() < 6"}
    - {expression: "lists.range(900000).size() < 7"}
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
    - "p/b 0 [Audit]: failed expression: lists.range(900000).size() < 0"
    - "p/b 1 [Audit]: failed expression: lists.range(900000).size() < 1"
    - "p/b 2 [Audit]: failed expression: lists.range(900000).size() < 2"
    - "p/b 3 [Audit]: failed expression: lists.range(900000).size() < 3"
    - "p/b 4 [Audit]: failed expression: lists.range(900000).size() < 4"
    - "p/b 5 [Audit]: failed expression: lists.range(900000).size() < 5"
    - "p/b 6 [Audit]: expression 'lists.range(900000).size() < 6' resulted in error: operation cancelled: actual cost limit exceeded"
    - "p/b 7 [Audit]: expression 'lists.range(900000).size() < 7' resulted in error: operation cancelled: actual cost limit exceeded"
  differs:
    because: Evaluating a policy with one param takes at most 128 MiB
    says:
      verdict: allowed
      failures:
      - "p/b 0 [Audit]: failed expression: lists.range(900000).size() < 0"
      - "p/b 1 [Audit]: failed expression: lists.range(900000).size() < 1"
      - "p/b 2 [Audit]: failed expression: lists.range(900000).size() < 2"
      - "p/b 3 [Audit]: failed expression: lists.range(900000).size() < 3"
      - "p/b 4 [Audit]: failed expression: lists.range(900000).size() < 4"
      - "p/b 5 [Audit]: failed expression: lists.range(900000).size() < 5"
      - "p/b 6 [Audit]: failed expression: lists.range(900000).size() < 6"
      - "p/b 7 [Audit]: failed expression: lists.range(900000).size() < 7"
