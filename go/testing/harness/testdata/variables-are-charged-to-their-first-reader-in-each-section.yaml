# T13, kubescape#2439: A variable is evaluated when it is first read in a section of the policy. The reader pays for
# it, and the next section pays again.
# Upstream: admission/plugin/cel/composition.go.
unordered: true
policies:
- metadata: {name: once}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: never, expression: "object.spec.nope.x"}
    - {name: v0, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v1, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v2, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v3, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v4, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v5, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v6, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v7, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v8, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v9, expression: "sets.contains(lists.range(950), lists.range(945))"}
    validations:
    - {expression: "variables.v0 && variables.v1 && variables.v2 && variables.v3 && variables.v4 && variables.v5 && variables.v6 && variables.v7 && variables.v8 && variables.v9", message: first}
    - {expression: "variables.v0 && variables.v1 && variables.v2 && variables.v3 && variables.v4 && variables.v5 && variables.v6 && variables.v7 && variables.v8 && variables.v9", message: second}
    - {expression: "!(sets.contains(lists.range(950), lists.range(945)))", message: room for one more}
    auditAnnotations:
    - {key: first, valueExpression: "variables.v0 && variables.v1 && variables.v2 && variables.v3 && variables.v4 && variables.v5 && variables.v6 && variables.v7 && variables.v8 && variables.v9 ? 'read' : ''"}
    - {key: second, valueExpression: "variables.v0 && variables.v1 && variables.v2 && variables.v3 && variables.v4 && variables.v5 && variables.v6 && variables.v7 && variables.v8 && variables.v9 ? 'read' : ''"}
    - {key: more, valueExpression: "sets.contains(lists.range(950), lists.range(945)) ? 'room for one more' : ''"}
- metadata: {name: charged}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    variables:
    - {name: v0, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v1, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v2, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v3, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v4, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v5, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v6, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v7, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v8, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v9, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v10, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v11, expression: "sets.contains(lists.range(950), lists.range(945))"}
    validations:
    - {expression: "variables.v0 && variables.v1 && variables.v2 && variables.v3 && variables.v4 && variables.v5 && variables.v6 && variables.v7 && variables.v8 && variables.v9 && variables.v10 && variables.v11", message: first}
- metadata: {name: conditions}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [secrets]}]}
    variables:
    - {name: v0, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v1, expression: "sets.contains(lists.range(950), lists.range(945))"}
    - {name: v2, expression: "sets.contains(lists.range(950), lists.range(945))"}
    matchConditions:
    - {name: reads, expression: "variables.v0 && variables.v1 && variables.v2"}
    validations:
    - {expression: "true"}
bindings:
- {metadata: {name: once}, spec: {policyName: once, validationActions: [Audit]}}
- {metadata: {name: charged}, spec: {policyName: charged, validationActions: [Audit]}}
- {metadata: {name: conditions}, spec: {policyName: conditions, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: read twice and paid once in each section
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'once/once 2 [Audit]: room for one more'
    annotations:
      once/first: read
      once/more: room for one more
      once/second: read
- name: more than the budget
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'charged/charged 0 [Audit]: validation failed due to running out of cost budget, no further validation rules will be run'
- name: more than that of matchConditions
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'conditions/conditions 0 [Audit]: validation failed due to running out of cost budget, no further validation rules will be run'
