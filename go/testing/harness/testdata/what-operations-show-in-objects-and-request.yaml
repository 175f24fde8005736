# object, oldObject and request for each operation.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["", "example.com"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"]}]}
    validations:
    - expression: "false"
      messageExpression: "[request.operation, string(object == null), string(oldObject == null), has(request.name) ? request.name : '-', string(request.dryRun), request.userInfo.username, string(has(request.options)), has(request.namespace) ? request.namespace : '-', request.requestKind.kind].join(' ')"
    auditAnnotations:
    - {key: labels, valueExpression: "object == null ? 'no object' : has(object.metadata.labels) ? object.metadata.labels.map(k, k).join(',') : 'no labels'"}
    - {key: groups, valueExpression: "has(request.userInfo.groups) ? request.userInfo.groups.join('+') : 'none'"}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  options: {apiVersion: meta.k8s.io/v1, kind: CreateOptions, fieldManager: me}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: CREATE false true web false alice true ns Pod'
    annotations:
      p/groups: developers+system:authenticated
      p/labels: no labels
- name: generated name
  object: {apiVersion: v1, kind: Pod, metadata: {generateName: web-, namespace: ns}}
  dryRun: true
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web-" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: CREATE false true - true alice true ns Pod'
    annotations:
      p/groups: developers+system:authenticated
      p/labels: no labels
- name: update
  operation: UPDATE
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}}, spec: {containers: [{name: c, image: nginx}]}}
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}}, spec: {containers: [{name: c, image: nginx}]}}
  user: {name: bob, uid: u, groups: [x, z], extra: {k: [v]}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: UPDATE false false web false bob true ns Pod'
    annotations:
      p/groups: x+z
      p/labels: app
- name: delete
  operation: DELETE
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}}, spec: {containers: [{name: c, image: nginx}]}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: DELETE true false web false alice true ns Pod'
    annotations:
      p/groups: developers+system:authenticated
      p/labels: no object
- name: connect
  operation: CONNECT
  subresource: exec
  apiVersion: v1
  kind: PodExecOptions
  resource: pods
  namespace: ns
  objectName: web
  object: {apiVersion: v1, kind: PodExecOptions, command: [sh]}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: CONNECT false true web false alice true ns PodExecOptions'
    annotations:
      p/groups: developers+system:authenticated
- name: custom
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {a: b}}, spec: {size: 3}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'widgets.example.com "w" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: CREATE false true w false alice true ns Widget'
    annotations:
      p/groups: developers+system:authenticated
      p/labels: a
- name: cluster-scoped
  object: {apiVersion: v1, kind: Node, metadata: {name: "n"}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'nodes "n" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: CREATE false true n false alice true - Node'
    annotations:
      p/groups: developers+system:authenticated
      p/labels: no labels
