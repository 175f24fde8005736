# namespaceSelectors and objectSelectors of policies and bindings, excludeResourceRules, resourceNames, scopes and
# subresources.
unordered: true
policies:
- metadata: {name: namespaces}
  spec:
    matchConstraints:
      namespaceSelector: {matchExpressions: [{key: env, operator: In, values: [prod, test]}]}
      resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods, nodes, namespaces]}]
    validations: [{expression: "false", messageExpression: "'namespace ' + (namespaceObject == null ? 'null' : namespaceObject.metadata.name)"}]
- metadata: {name: objects}
  spec:
    matchConstraints:
      objectSelector: {matchLabels: {app: web}}
      resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE, DELETE], resources: [configmaps]}]
      excludeResourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps], resourceNames: [spared]}]
    validations: [{expression: "false"}]
- metadata: {name: subresources}
  spec:
    matchConstraints:
      resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: ["deployments/*"], scope: Namespaced}
      - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: ["deployments"], scope: Cluster}
    validations: [{expression: "false", messageExpression: "request.subResource + request.operation + request.requestSubResource"}]
bindings:
- {metadata: {name: ns-prod}, spec: {policyName: namespaces, validationActions: [Deny], matchResources: {namespaceSelector: {matchLabels: {env: prod}}}}}
- {metadata: {name: ns-test}, spec: {policyName: namespaces, validationActions: [Warn], matchResources: {namespaceSelector: {matchLabels: {env: test}}}}}
- {metadata: {name: objects}, spec: {policyName: objects, validationActions: [Deny], matchResources: {objectSelector: {matchExpressions: [{key: skip, operator: DoesNotExist}]}, resourceRules: []}}}
- {metadata: {name: subresources}, spec: {policyName: subresources, validationActions: [Deny]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
- metadata: {name: test, labels: {env: test}}
- metadata: {name: dev}
requests:
- name: prod
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}}, spec: {containers: [{name: c, image: nginx}]}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''namespaces'' with binding ''ns-prod'' denied request: namespace ns'
- name: test
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: test}}
  expect:
    verdict: allowed
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''namespaces'' with binding ''ns-test'': namespace test'
- name: dev
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: dev}}
  expect: {verdict: allowed}
- name: missing namespace
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: gone}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''namespaces'' denied request: failed to configure policy: namespaces "gone" not found'
- name: node
  object: {apiVersion: v1, kind: Node, metadata: {name: web}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'nodes "web" is forbidden: ValidatingAdmissionPolicy ''namespaces'' with binding ''ns-prod'' denied request: namespace null'
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''namespaces'' with binding ''ns-test'': namespace null'
- name: namespace of prod
  object: {apiVersion: v1, kind: Namespace, metadata: {name: new, labels: {env: prod}}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'namespaces "new" is forbidden: ValidatingAdmissionPolicy ''namespaces'' with binding ''ns-prod'' denied request: namespace null'
- name: namespace without labels
  object: {apiVersion: v1, kind: Namespace, metadata: {name: new}}
  expect: {verdict: allowed}
- name: namespace deleted
  operation: DELETE
  oldObject: {apiVersion: v1, kind: Namespace, metadata: {name: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'namespaces "ns" is forbidden: ValidatingAdmissionPolicy ''namespaces'' with binding ''ns-prod'' denied request: namespace null'
- name: unknown namespace deleted
  operation: DELETE
  oldObject: {apiVersion: v1, kind: Namespace, metadata: {name: gone}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'namespaces "gone" is forbidden: ValidatingAdmissionPolicy ''namespaces'' denied request: failed to configure policy: namespaces "gone" not found'
- name: labelled
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: ns, labels: {app: web}}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'configmaps "a" is forbidden: ValidatingAdmissionPolicy ''objects'' with binding ''objects'' denied request: failed expression: false'
- name: other label
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: ns, labels: {app: db}}}
  expect: {verdict: allowed}
- name: skipped
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: ns, labels: {app: web, skip: "1"}}}
  expect: {verdict: allowed}
- name: spared
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: spared, namespace: ns, labels: {app: web}}}
  expect: {verdict: allowed}
- name: old label
  operation: UPDATE
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: ns}}
  oldObject: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: ns, labels: {app: web}}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'configmaps "a" is forbidden: ValidatingAdmissionPolicy ''objects'' with binding ''objects'' denied request: failed expression: false'
- name: deleted
  operation: DELETE
  oldObject: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: ns, labels: {app: web}}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'configmaps "a" is forbidden: ValidatingAdmissionPolicy ''objects'' with binding ''objects'' denied request: failed expression: false'
- name: status
  operation: UPDATE
  subresource: status
  object: {apiVersion: apps/v1, kind: Deployment, metadata: {name: a, namespace: ns}}
  oldObject: {apiVersion: apps/v1, kind: Deployment, metadata: {name: a, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'deployments.apps "a" is forbidden: ValidatingAdmissionPolicy ''subresources'' with binding ''subresources'' denied request: statusUPDATEstatus'
- name: whole
  operation: UPDATE
  object: {apiVersion: apps/v1, kind: Deployment, metadata: {name: a, namespace: ns}}
  oldObject: {apiVersion: apps/v1, kind: Deployment, metadata: {name: a, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'deployments.apps "a" is forbidden: ValidatingAdmissionPolicy ''subresources'' with binding ''subresources'' denied request: failed expression: false'
- name: created
  object: {apiVersion: apps/v1, kind: Deployment, metadata: {name: a, namespace: ns}}
  expect: {verdict: allowed}
