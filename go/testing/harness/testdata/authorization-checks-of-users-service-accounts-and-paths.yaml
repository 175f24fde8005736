# Authorization checks of the user, of a service account, of paths and with selectors, and their errors.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: canCreate, expression: "authorizer.group('apps').resource('deployments').namespace('ns').check('create')"}
    validations:
    - {expression: "object.metadata.name != 'a' || variables.canCreate.allowed()", messageExpression: "'reason'"}
    - {expression: "object.metadata.name != 'b' || authorizer.path('/healthz').check('get').allowed()"}
    - {expression: "object.metadata.name != 'c' || authorizer.serviceAccount('kube-system', 'robot').group('').resource('pods').check('list').allowed()"}
    - {expression: "object.metadata.name != 'd' || authorizer.group('').resource('pods').check('explode').errored()"}
    - {expression: "object.metadata.name != 'e' || authorizer.group('').resource('pods').check('explode').error() == 'other'"}
    - {expression: "object.metadata.name != 'f' || authorizer.group('').resource('pods').fieldSelector('spec.nodeName=x').labelSelector('a=b').check('list').reason() == 'no'"}
    - {expression: "object.metadata.name != 'g' || authorizer.requestResource.check('own').allowed()"}
    - {expression: "object.metadata.name != 'h' || authorizer.serviceAccount('Bad Name', 'robot').path('/').check('get').allowed()"}
    - {expression: "object.metadata.name != 'i' || ['a','c'].exists(x, authorizer.group(x).resource('r').check('get').allowed())"}
allowed:
- bob create apps/deployments
- bob get /healthz
- system:serviceaccount:kube-system:robot list /pods
- bob own /pods
- bob get c/r
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: a alice
  user: {name: alice}
  object: {apiVersion: v1, kind: Pod, metadata: {name: a, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "a" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: reason'
- name: a bob
  user: {name: bob}
  object: {apiVersion: v1, kind: Pod, metadata: {name: a, namespace: ns}}
  expect: {verdict: allowed}
- name: b alice
  user: {name: alice}
  object: {apiVersion: v1, kind: Pod, metadata: {name: b, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "b" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: object.metadata.name != ''b'' || authorizer.path(''/healthz'').check(''get'').allowed()'
- name: b bob
  user: {name: bob}
  object: {apiVersion: v1, kind: Pod, metadata: {name: b, namespace: ns}}
  expect: {verdict: allowed}
- name: c alice
  user: {name: alice}
  object: {apiVersion: v1, kind: Pod, metadata: {name: c, namespace: ns}}
  expect: {verdict: allowed}
- name: c bob
  user: {name: bob}
  object: {apiVersion: v1, kind: Pod, metadata: {name: c, namespace: ns}}
  expect: {verdict: allowed}
- name: d alice
  user: {name: alice}
  object: {apiVersion: v1, kind: Pod, metadata: {name: d, namespace: ns}}
  expect: {verdict: allowed}
- name: d bob
  user: {name: bob}
  object: {apiVersion: v1, kind: Pod, metadata: {name: d, namespace: ns}}
  expect: {verdict: allowed}
- name: e alice
  user: {name: alice}
  object: {apiVersion: v1, kind: Pod, metadata: {name: e, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "e" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: object.metadata.name != ''e'' || authorizer.group('''').resource(''pods'').check(''explode'').error() == ''other'''
- name: e bob
  user: {name: bob}
  object: {apiVersion: v1, kind: Pod, metadata: {name: e, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "e" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: object.metadata.name != ''e'' || authorizer.group('''').resource(''pods'').check(''explode'').error() == ''other'''
- name: f alice
  user: {name: alice}
  object: {apiVersion: v1, kind: Pod, metadata: {name: f, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "f" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: object.metadata.name != ''f'' || authorizer.group('''').resource(''pods'').fieldSelector(''spec.nodeName=x'').labelSelector(''a=b'').check(''list'').reason() == ''no'''
- name: f bob
  user: {name: bob}
  object: {apiVersion: v1, kind: Pod, metadata: {name: f, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "f" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: object.metadata.name != ''f'' || authorizer.group('''').resource(''pods'').fieldSelector(''spec.nodeName=x'').labelSelector(''a=b'').check(''list'').reason() == ''no'''
- name: g alice
  user: {name: alice}
  object: {apiVersion: v1, kind: Pod, metadata: {name: g, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "g" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: object.metadata.name != ''g'' || authorizer.requestResource.check(''own'').allowed()'
- name: g bob
  user: {name: bob}
  object: {apiVersion: v1, kind: Pod, metadata: {name: g, namespace: ns}}
  expect: {verdict: allowed}
- name: h alice
  user: {name: alice}
  object: {apiVersion: v1, kind: Pod, metadata: {name: h, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "h" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: expression ''object.metadata.name != ''h'' || authorizer.serviceAccount(''Bad Name'', ''robot'').path(''/'').check(''get'').allowed()'' resulted in error: Invalid service account namespace'
- name: h bob
  user: {name: bob}
  object: {apiVersion: v1, kind: Pod, metadata: {name: h, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "h" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: expression ''object.metadata.name != ''h'' || authorizer.serviceAccount(''Bad Name'', ''robot'').path(''/'').check(''get'').allowed()'' resulted in error: Invalid service account namespace'
- name: i alice
  user: {name: alice}
  object: {apiVersion: v1, kind: Pod, metadata: {name: i, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "i" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: object.metadata.name != ''i'' || [''a'',''c''].exists(x, authorizer.group(x).resource(''r'').check(''get'').allowed())'
- name: i bob
  user: {name: bob}
  object: {apiVersion: v1, kind: Pod, metadata: {name: i, namespace: ns}}
  expect: {verdict: allowed}
