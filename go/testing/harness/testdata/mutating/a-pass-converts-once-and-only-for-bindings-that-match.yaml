# An update makes five conversions, however many mutations run: object and oldObject in each pass, and the result back.
# A binding whose conversion has failed stays without effect when that of the next binding succeeds.
# Upstream: admission/plugin/policy/generic/policy_dispatcher.go.
mutating:
- metadata: {name: p}
  spec:
    failurePolicy: Ignore
    reinvocationPolicy: Never
    matchConstraints:
      matchPolicy: Equivalent
      namespaceSelector: {}
      objectSelector: {matchLabels: {selected: "yes"}}
      resourceRules: [{apiGroups: [example.com], apiVersions: [v2], operations: ["*"], resources: [widgets]}]
    mutations:
    - {patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/spec/replicas', value: object.spec.replicas + 1}]"}}
    - {patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/spec/replicas', value: object.spec.replicas + 1}]"}}
    - {patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/spec/replicas', value: object.spec.replicas + 1}]"}}
mutatingBindings:
- {metadata: {name: a}, spec: {policyName: p}}
- {metadata: {name: b}, spec: {policyName: p}}
- {metadata: {name: c}, spec: {policyName: p}}
namespaces:
- metadata: {name: ns}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
- {apiVersion: example.com/v2, kind: Widget, namespaced: true}
requests:
- name: not selected
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {replicas: 0}}
  outage: {service: converter, hangs: true}
- name: a sixth call would fail
  operation: UPDATE
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {selected: "yes"}}, spec: {replicas: 0}}
  oldObject: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {selected: "yes"}}, spec: {replicas: 0}}
  reinvocation: IfAsked
  outage: {service: converter, after: 5}
- name: the first binding fails
  operation: UPDATE
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {selected: "yes"}}, spec: {replicas: 0}}
  oldObject: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {selected: "yes"}}, spec: {replicas: 0}}
  reinvocation: IfAsked
  outage: {service: converter, for: 1}
- name: the first two bindings fail
  operation: UPDATE
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {selected: "yes"}}, spec: {replicas: 0}}
  oldObject: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {selected: "yes"}}, spec: {replicas: 0}}
  reinvocation: IfAsked
  outage: {service: converter, after: 1, for: 2}
- name: the result cannot be converted back
  operation: UPDATE
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {selected: "yes"}}, spec: {replicas: 0}}
  oldObject: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {selected: "yes"}}, spec: {replicas: 0}}
  reinvocation: IfAsked
  outage: {service: converter, after: 2}
