# T8: All fields of request. name (with generateName), namespace, subResource and the fields of userInfo are absent if
# they are empty. options is null if there are none.
# Upstream: admission/plugin/cel/condition.go, CreateAdmissionRequest.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"]}]}
    validations:
    - expression: "false"
      messageExpression: "[request.operation, has(request.name) ? request.name : '-', has(request.namespace) ? request.namespace : '-', request.kind.group + '/' + request.kind.version + '/' + request.kind.kind, request.resource.group + '/' + request.resource.version + '/' + request.resource.resource, has(request.subResource) ? request.subResource : '-', request.requestKind.kind, request.requestResource.resource, has(request.requestSubResource) ? request.requestSubResource : '-', string(request.dryRun)].join(' ')"
    - expression: "false"
      messageExpression: "[has(request.userInfo.username) ? request.userInfo.username : '-', has(request.userInfo.uid) ? request.userInfo.uid : '-', has(request.userInfo.groups) ? request.userInfo.groups.join('+') : '-', has(request.userInfo.extra) ? request.userInfo.extra.map(k, request.userInfo.extra[k].join('+')).join(' ') : '-', string(has(request.options)), request.options == null ? 'null' : string(request.options.kind)].join(' ')"
    - {expression: "request.userInfo.uid == 'x'"}
    - {expression: "request.subResource == 'x'"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create with options
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  options: {apiVersion: meta.k8s.io/v1, kind: CreateOptions, fieldManager: me}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: CREATE web ns /v1/Pod /v1/pods - Pod pods - false'
    - 'p/b 1 [Audit]: alice - developers+system:authenticated - true CreateOptions'
    - 'p/b 2 [Audit]: expression ''request.userInfo.uid == ''x'''' resulted in error: no such key: uid'
    - 'p/b 3 [Audit]: expression ''request.subResource == ''x'''' resulted in error: no such key: subResource'
- name: generated name and dry run
  object: {apiVersion: v1, kind: Pod, metadata: {generateName: web-, namespace: ns}}
  dryRun: true
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: CREATE - ns /v1/Pod /v1/pods - Pod pods - true'
    - 'p/b 1 [Audit]: alice - developers+system:authenticated - true null'
    - 'p/b 2 [Audit]: expression ''request.userInfo.uid == ''x'''' resulted in error: no such key: uid'
    - 'p/b 3 [Audit]: expression ''request.subResource == ''x'''' resulted in error: no such key: subResource'
- name: user with everything
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  user: {name: bob, uid: u-1, groups: [x, z], extra: {k: [v, w]}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: CREATE web ns /v1/Pod /v1/pods - Pod pods - false'
    - 'p/b 1 [Audit]: bob u-1 x+z v+w true null'
    - 'p/b 2 [Audit]: failed expression: request.userInfo.uid == ''x'''
    - 'p/b 3 [Audit]: expression ''request.subResource == ''x'''' resulted in error: no such key: subResource'
- name: subresource
  operation: UPDATE
  subresource: status
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: UPDATE web ns /v1/Pod /v1/pods status Pod pods status false'
    - 'p/b 1 [Audit]: alice - developers+system:authenticated - true null'
    - 'p/b 2 [Audit]: expression ''request.userInfo.uid == ''x'''' resulted in error: no such key: uid'
    - 'p/b 3 [Audit]: failed expression: request.subResource == ''x'''
- name: cluster-scoped
  object: {apiVersion: v1, kind: Node, metadata: {name: node}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: CREATE node - /v1/Node /v1/nodes - Node nodes - false'
    - 'p/b 1 [Audit]: alice - developers+system:authenticated - true null'
    - 'p/b 2 [Audit]: expression ''request.userInfo.uid == ''x'''' resulted in error: no such key: uid'
    - 'p/b 3 [Audit]: expression ''request.subResource == ''x'''' resulted in error: no such key: subResource'
- name: connect has no options
  operation: CONNECT
  subresource: exec
  apiVersion: v1
  kind: PodExecOptions
  resource: pods
  namespace: ns
  objectName: web
  object: {apiVersion: v1, kind: PodExecOptions, command: [sh]}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: CONNECT web ns /v1/PodExecOptions /v1/pods exec PodExecOptions pods exec false'
    - 'p/b 1 [Audit]: alice - developers+system:authenticated - true null'
    - 'p/b 2 [Audit]: expression ''request.userInfo.uid == ''x'''' resulted in error: no such key: uid'
    - 'p/b 3 [Audit]: failed expression: request.subResource == ''x'''
