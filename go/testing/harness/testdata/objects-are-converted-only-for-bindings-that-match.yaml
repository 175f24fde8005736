# A request that no binding selects does not wait for the conversion webhook. A failed conversion is tried again for the next
# binding.
# Upstream: policy/validating/dispatcher.go.
unordered: true
policies:
- metadata: {name: p}
  spec:
    failurePolicy: Ignore
    matchConstraints: {resourceRules: [{apiGroups: [example.com], apiVersions: [v2], operations: ["*"], resources: [widgets]}]}
    validations: [{expression: "object.spec.convertedTo != 'v2'", message: converted}]
bindings:
- {metadata: {name: a}, spec: {policyName: p, validationActions: [Warn], matchResources: {objectSelector: {matchLabels: {selected: "yes"}}}}}
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Deny], matchResources: {objectSelector: {matchLabels: {selected: "yes"}}}}}
- {metadata: {name: c}, spec: {policyName: p, validationActions: [Deny], matchResources: {namespaceSelector: {matchLabels: {env: prod}}}}}
namespaces:
- metadata: {name: ns}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
- {apiVersion: example.com/v2, kind: Widget, namespaced: true}
requests:
- name: not selected
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {replicas: 0}}
  outage: {service: converter, hangs: true}
  expect: {verdict: allowed}
- name: the converter is down
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {selected: "yes"}}, spec: {replicas: 0}}
  outage: {service: converter}
  expect: {verdict: allowed, warnings: []}
- name: the converter fails once
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {selected: "yes"}}, spec: {replicas: 0}}
  outage: {service: converter, for: 1}
  expect:
    verdict: denied
    message: 'widgets.example.com "w" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''b'' denied request: converted'
    warnings: []
