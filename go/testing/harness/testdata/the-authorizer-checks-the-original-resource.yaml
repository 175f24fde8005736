# In validations, too, authorizer.requestResource is the original resource, while request.resource is the one that the
# rule matched.
# Upstream: admission/plugin/cel/activation.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [extensions], apiVersions: [v1beta1], operations: ["*"], resources: [deployments]}]}
    validations:
    - {expression: "request.resource.group != 'extensions'", message: matched as extensions}
    - {expression: "!authorizer.requestResource.check('get').allowed()", message: checked as apps}
allowed:
- alice get apps/deployments
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns}
requests:
- name: create
  object: {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: matched as extensions'
    - 'p/b 1 [Audit]: checked as apps'
