# sapcc/helm-charts#9527: There is no operation DELETECOLLECTION. Each object is deleted separately, with object null
# and oldObject set.
# Upstream: registry/generic/registry/store.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}]}
    validations:
    - {expression: "false", messageExpression: "request.operation + ' ' + oldObject.metadata.name + ' ' + string(object == null)"}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: delete
  operation: DELETE
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: DELETE web true'
- name: delete of a collection without a name
  operation: DELETE
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  objectName: ""
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "Unknown" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: DELETE web true'
- name: create is not matched
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
