# `in` costs the size of its right operand if the checker takes that for a list, even if the value is a map.
# Upstream: cel-go/interpreter/runtimecost.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
    validations:
    - expression: "lists.range(200).all(i, lists.range(200).all(j, !('password' in dyn(object.?data).orValue([]))))"
namespaces:
- metadata: {name: ns}
requests:
- name: many keys
  object:
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: settings, namespace: ns}
    data: {k1: v, k2: v, k3: v, k4: v, k5: v, k6: v, k7: v, k8: v, k9: v, k10: v, k11: v, k12: v, k13: v, k14: v, k15: v, k16: v, k17: v, k18: v, k19: v, k20: v, k21: v, k22: v, k23: v, k24: v}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'configmaps "settings" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: expression ''lists.range(200).all(i, lists.range(200).all(j, !(''password'' in dyn(object.?data).orValue([]))))'' resulted in error: operation cancelled: actual cost limit exceeded'
- name: one key
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: ns}, data: {k1: v}}
  expect: {verdict: allowed}
