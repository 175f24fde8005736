# T4, kubernetes commit 09a47412b: In matchConditions, namespaceObject is null, request.resource and
# authorizer.requestResource are the original resource, and request.kind is the converted kind. Validations have the
# matched resource.
# Upstream: webhook/matchconditions/matcher.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [example.com], apiVersions: [v2], operations: ["*"], resources: [widgets]}]}
    matchConditions:
    - {name: namespace, expression: "namespaceObject == null"}
    - {name: resource, expression: "request.resource.version == (object.metadata.name == 'old' ? 'v1' : 'v2')"}
    - {name: kind, expression: "request.kind.version == 'v2' && object.apiVersion == 'example.com/v2'"}
    - {name: authorizer, expression: "authorizer.requestResource.check('get').allowed()"}
    validations:
    - expression: "false"
      messageExpression: "[request.resource.version, request.kind.version, request.requestResource.version, request.requestKind.version, namespaceObject.metadata.name].join(' ')"
allowed:
- alice get example.com/widgets
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
- {apiVersion: example.com/v2, kind: Widget, namespaced: true}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: converted
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: old, namespace: ns}, spec: {}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'widgets.example.com "old" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: v2 v2 v1 v1 ns'
- name: as it is
  object: {apiVersion: example.com/v2, kind: Widget, metadata: {name: new, namespace: ns}, spec: {}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'widgets.example.com "new" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: v2 v2 v2 v2 ns'
