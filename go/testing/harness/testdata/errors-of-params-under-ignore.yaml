# Under failurePolicy Ignore, configuration errors of params allow the request.
unordered: true
policies:
- metadata: {name: unknown-kind}
  spec:
    failurePolicy: Ignore
    paramKind: {apiVersion: example.com/v1, kind: Nope}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
    validations: [{expression: "true"}]
- metadata: {name: missing-deny}
  spec:
    failurePolicy: Ignore
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]}
    validations: [{expression: "params.data.x == 'y'"}]
- metadata: {name: missing-allow}
  spec:
    failurePolicy: Ignore
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [services]}]}
    validations: [{expression: "params.data.x == 'y'"}]
- metadata: {name: cluster-request}
  spec:
    failurePolicy: Ignore
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [nodes]}]}
    validations: [{expression: "params.data.x == 'y'"}]
- metadata: {name: namespace-of-cluster-param}
  spec:
    failurePolicy: Ignore
    paramKind: {apiVersion: example.com/v1, kind: Limit}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
    validations: [{expression: "params.max > 1"}]
bindings:
- {metadata: {name: unknown-kind}, spec: {policyName: unknown-kind, validationActions: [Warn], paramRef: {name: x}}}
- {metadata: {name: missing-deny}, spec: {policyName: missing-deny, validationActions: [Audit], paramRef: {name: x}}}
- {metadata: {name: missing-deny-selector}, spec: {policyName: missing-deny, validationActions: [Audit], paramRef: {selector: {matchLabels: {a: b}}}}}
- {metadata: {name: missing-allow}, spec: {policyName: missing-allow, validationActions: [Deny], paramRef: {name: x, parameterNotFoundAction: Allow}}}
- {metadata: {name: missing-allow-selector}, spec: {policyName: missing-allow, validationActions: [Deny], paramRef: {selector: {}, parameterNotFoundAction: Allow}}}
- {metadata: {name: cluster-request}, spec: {policyName: cluster-request, validationActions: [Deny], paramRef: {name: x}}}
- {metadata: {name: namespace-of-cluster-param}, spec: {policyName: namespace-of-cluster-param, validationActions: [Deny], paramRef: {name: x, namespace: ns}}}
kinds:
- {apiVersion: example.com/v1, kind: Limit}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: unknown kind
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
- name: missing and denied
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
- name: missing and allowed
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
- name: cluster-scoped request
  object: {apiVersion: v1, kind: Node, metadata: {name: web}}
  expect: {verdict: allowed}
- name: namespace of a cluster-scoped param
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}}, spec: {containers: [{name: c, image: nginx}]}}
  expect: {verdict: allowed}
