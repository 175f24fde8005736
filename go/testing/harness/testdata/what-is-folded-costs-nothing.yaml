# T24: Constants that are folded when the program is made cost nothing, such as a constant list after `in` or a
# constant conversion. A comparison of constant lists costs 1. Without folding, these 10,000 iterations would exceed
# the limit.
# Upstream: cel-go/cel/optimizer.go, interpreter/runtimecost.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: l, expression: "[0,1,2,3,4,5,6,7,8,9]"}
    validations:
    - {expression: "!variables.l.all(a, variables.l.all(b, variables.l.all(c, variables.l.all(d, a in [0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20,21,22,23,24,25,26,27,28,29,30,31,32,33,34,35,36,37,38,39,40,41,42,43,44,45,46,47,48,49,50,51,52,53,54,55,56,57,58,59,60,61,62,63,64,65,66,67,68,69,70,71,72,73,74,75,76,77,78,79,80,81,82,83,84,85,86,87,88,89,90,91,92,93,94,95,96,97,98,99]))))", message: constant list}
    - {expression: "!variables.l.all(a, variables.l.all(b, variables.l.all(c, variables.l.all(d, a in [0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20,21,22,23,24,25,26,27,28,29,30,31,32,33,34,35,36,37,38,39,40,41,42,43,44,45,46,47,48,49,50,51,52,53,54,55,56,57,58,59,60,61,62,63,64,65,66,67,68,69,70,71,72,73,74,75,76,77,78,79,80,81,82,83,84,85,86,87,88,89,90,91,92,93,94,95,96,97,98,b+99]))))", message: list that is not constant}
    - {expression: "!variables.l.all(a, variables.l.all(b, variables.l.all(c, variables.l.all(d, string(1.0) == '1'))))", message: constant conversion}
    - {expression: "!variables.l.all(a, variables.l.all(b, variables.l.all(c, variables.l.all(d, [0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20,21,22,23,24,25,26,27,28,29,30,31,32,33,34,35,36,37,38,39] == [0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20,21,22,23,24,25,26,27,28,29,30,31,32,33,34,35,36,37,38,39]))))", message: comparison of constant lists}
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
    - 'p/b 0 [Audit]: constant list'
    - 'p/b 1 [Audit]: expression ''!variables.l.all(a, variables.l.all(b, variables.l.all(c, variables.l.all [... 474 bytes in all ...] 1,92,93,94,95,96,97,98,b+99]))))'' resulted in error: operation cancelled: actual cost limit exceeded'
    - 'p/b 2 [Audit]: constant conversion'
    - 'p/b 3 [Audit]: comparison of constant lists'
