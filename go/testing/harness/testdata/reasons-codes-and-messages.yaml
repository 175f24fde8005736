# Reasons with their status codes. Each request fails another validation first.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "object.metadata.name != 'a'", reason: Unauthorized}
    - {expression: "object.metadata.name != 'b'", reason: RequestEntityTooLarge, message: "  trimmed \n inside\n"}
    - {expression: "object.metadata.name != 'c'", reason: Invalid, message: " "}
    - {expression: " \n object.metadata.name != 'd'\n  && true ", messageExpression: "'no ' + object.metadata.name + ' '"}
    - {expression: "object.metadata.name != 'e'", messageExpression: "'two\\nlines'", message: fallback}
    - {expression: "object.metadata.name != 'f'", messageExpression: "object.metadata.nope", message: fallback}
    - {expression: "object.metadata.name != 'g'", messageExpression: "'  '"}
    - {expression: "object.metadata.nope != 'h'"}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: a
  object: {apiVersion: v1, kind: Pod, metadata: {name: a, namespace: ns}}
  expect:
    verdict: denied
    code: 401
    reason: Unauthorized
    message: 'pods "a" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: object.metadata.name != ''a'''
- name: b
  object: {apiVersion: v1, kind: Pod, metadata: {name: b, namespace: ns}}
  expect:
    verdict: denied
    code: 413
    reason: RequestEntityTooLarge
    message: "pods \"b\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'p' denied request: trimmed \n inside"
- name: c
  object: {apiVersion: v1, kind: Pod, metadata: {name: c, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "c" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: object.metadata.name != ''c'''
- name: d
  object: {apiVersion: v1, kind: Pod, metadata: {name: d, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "d" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: no d'
- name: e
  object: {apiVersion: v1, kind: Pod, metadata: {name: e, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "e" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: fallback'
- name: f
  object: {apiVersion: v1, kind: Pod, metadata: {name: f, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "f" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: fallback'
- name: g
  object: {apiVersion: v1, kind: Pod, metadata: {name: g, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "g" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: failed expression: object.metadata.name != ''g'''
- name: h
  object: {apiVersion: v1, kind: Pod, metadata: {name: h, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "h" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: expression ''object.metadata.nope != ''h'''' resulted in error: no such key: nope'
