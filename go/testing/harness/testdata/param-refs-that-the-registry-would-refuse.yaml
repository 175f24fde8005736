# paramRefs that the API server would reject: with name and selector, with neither, with a namespace for a
# cluster-scoped kind, and without parameterNotFoundAction. Also a cluster-scoped request with namespaced params.
# Upstream: policy/generic/policy_dispatcher.go, CollectParams.
unordered: true
policies:
- metadata: {name: both}
  spec: {paramKind: {apiVersion: v1, kind: ConfigMap}, matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}, validations: [{expression: "true"}]}
- metadata: {name: neither}
  spec: {paramKind: {apiVersion: v1, kind: ConfigMap}, matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}, validations: [{expression: "true"}]}
- metadata: {name: namespace-of-cluster-kind}
  spec: {paramKind: {apiVersion: example.com/v1, kind: Limit}, matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [secrets]}]}, validations: [{expression: "true"}]}
- metadata: {name: cluster-request}
  spec: {paramKind: {apiVersion: v1, kind: ConfigMap}, matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [nodes]}]}, validations: [{expression: "true"}]}
- metadata: {name: cluster-request-with-namespace}
  spec: {paramKind: {apiVersion: v1, kind: ConfigMap}, matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [persistentvolumes]}]}, validations: [{expression: "params.data.x == 'z'"}]}
bindings:
- {metadata: {name: both}, spec: {policyName: both, validationActions: [Deny], paramRef: {name: one, selector: {}}}}
- {metadata: {name: neither}, spec: {policyName: neither, validationActions: [Deny], paramRef: {}}}
- {metadata: {name: namespace-of-cluster-kind}, spec: {policyName: namespace-of-cluster-kind, validationActions: [Deny], paramRef: {name: limit, namespace: ns}}}
- {metadata: {name: cluster-request}, spec: {policyName: cluster-request, validationActions: [Deny], paramRef: {name: one}}}
- {metadata: {name: cluster-request-with-namespace}, spec: {policyName: cluster-request-with-namespace, validationActions: [Deny], paramRef: {name: one, namespace: ns}}}
kinds:
- {apiVersion: example.com/v1, kind: Limit}
params:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: ns}, data: {x: "1"}}
- {apiVersion: example.com/v1, kind: Limit, metadata: {name: limit}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: name and selector
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''both'' with binding ''both'' denied request: failed to configure binding: paramRef.name and paramRef.selector are mutually exclusive'
- name: neither
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''neither'' with binding ''neither'' denied request: failed to configure binding: one of name or selector must be provided'
- name: namespace of a cluster-scoped kind
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'secrets "web" is forbidden: ValidatingAdmissionPolicy ''namespace-of-cluster-kind'' with binding ''namespace-of-cluster-kind'' denied request: failed to configure binding: paramRef.namespace must not be provided for a cluster-scoped `paramKind`'
- name: cluster-scoped request
  object: {apiVersion: v1, kind: Node, metadata: {name: node}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'nodes "node" is forbidden: ValidatingAdmissionPolicy ''cluster-request'' with binding ''cluster-request'' denied request: failed to configure binding: cannot use namespaced paramRef in policy binding that matches cluster-scoped resources'
- name: cluster-scoped request with a namespace
  object: {apiVersion: v1, kind: PersistentVolume, metadata: {name: pv}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'persistentvolumes "pv" is forbidden: ValidatingAdmissionPolicy ''cluster-request-with-namespace'' with binding ''cluster-request-with-namespace'' denied request: failed expression: params.data.x == ''z'''
