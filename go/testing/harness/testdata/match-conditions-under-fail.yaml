# matchConditions that are true, false or fail.
policies:
- metadata: {name: p}
  spec:
    failurePolicy: Fail
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    matchConditions:
    - {name: first, expression: "object.metadata.name != 'first'"}
    - {name: error, expression: "object.metadata.name != 'error' && object.metadata.name != 'both' || object.spec.nope"}
    - {name: error2, expression: "object.metadata.name != 'both' || object.spec.nope2 || object.spec.nope"}
    - {name: last, expression: "!(object.metadata.name in ['last'])"}
    - {name: namespace, expression: "namespaceObject == null && request.resource.resource == 'pods' && request.kind.kind == 'Pod'"}
    validations:
    - {expression: "false", message: "reached"}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: first
  object: {apiVersion: v1, kind: Pod, metadata: {name: first, namespace: ns}}
  expect: {verdict: allowed}
- name: error
  object: {apiVersion: v1, kind: Pod, metadata: {name: error, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "error" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: expression ''object.metadata.name != ''error'' && object.metadata.name != ''both'' || object.spec.nope'' resulted in error: no such key: nope'
- name: both
  object: {apiVersion: v1, kind: Pod, metadata: {name: both, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "both" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: [expression ''object.metadata.name != ''error'' && object.metadata.name != ''both'' || object.spec.nope'' resulted in error: no such key: nope, expression ''object.metadata.name != ''both'' || object.spec.nope2 || object.spec.nope'' resulted in error: no such key: nope2]'
- name: last
  object: {apiVersion: v1, kind: Pod, metadata: {name: last, namespace: ns}}
  expect: {verdict: allowed}
- name: none
  object: {apiVersion: v1, kind: Pod, metadata: {name: none, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "none" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: reached'
