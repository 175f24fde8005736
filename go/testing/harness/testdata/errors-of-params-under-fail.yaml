# Configuration errors of params deny the request whatever the actions are, unless failurePolicy is Ignore.
unordered: true
policies:
- metadata: {name: unknown-kind}
  spec:
    failurePolicy: Fail
    paramKind: {apiVersion: example.com/v1, kind: Nope}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
    validations: [{expression: "true"}]
- metadata: {name: missing-deny}
  spec:
    failurePolicy: Fail
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]}
    validations: [{expression: "params.data.x == 'y'"}]
- metadata: {name: missing-allow}
  spec:
    failurePolicy: Fail
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [services]}]}
    validations: [{expression: "params.data.x == 'y'"}]
- metadata: {name: cluster-request}
  spec:
    failurePolicy: Fail
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [nodes]}]}
    validations: [{expression: "params.data.x == 'y'"}]
- metadata: {name: namespace-of-cluster-param}
  spec:
    failurePolicy: Fail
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
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'configmaps "web" is forbidden: ValidatingAdmissionPolicy ''unknown-kind'' denied request: failed to configure policy: failed to find resource referenced by paramKind: ''example.com/v1, Kind=Nope'''
- name: missing and denied
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'secrets "web" is forbidden: ValidatingAdmissionPolicy ''missing-deny'' with binding ''missing-deny'' denied request: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction'
- name: missing and allowed
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
- name: cluster-scoped request
  object: {apiVersion: v1, kind: Node, metadata: {name: web}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'nodes "web" is forbidden: ValidatingAdmissionPolicy ''cluster-request'' with binding ''cluster-request'' denied request: failed to configure binding: cannot use namespaced paramRef in policy binding that matches cluster-scoped resources'
- name: namespace of a cluster-scoped param
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}}, spec: {containers: [{name: c, image: nginx}]}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''namespace-of-cluster-param'' with binding ''namespace-of-cluster-param'' denied request: failed to configure binding: paramRef.namespace must not be provided for a cluster-scoped `paramKind`'
