# Params by name, by selector and without paramRef, of built-in and custom kinds.
unordered: true
policies:
- metadata: {name: builtin}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
    validations:
    - {expression: "params == null || object.metadata.name in params.data", messageExpression: "params == null ? 'null' : params.metadata.name + ' of ' + params.kind + ' ' + params.apiVersion + ' ' + string(has(params.metadata.creationTimestamp))"}
    auditAnnotations:
    - {key: param, valueExpression: "params == null ? 'none' : string(params.metadata.name)"}
- metadata: {name: custom}
  spec:
    paramKind: {apiVersion: example.com/v1, kind: Limit}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [services]}]}
    validations:
    - {expression: "params.spec.max + 1 == 4 && params.spec.half == 0.5", message: another limit}
    - {expression: "object.metadata.name != params.metadata.name", messageExpression: "params.kind + params.apiVersion"}
bindings:
- {metadata: {name: by-name}, spec: {policyName: builtin, validationActions: [Warn], paramRef: {name: one}}}
- {metadata: {name: by-name-elsewhere}, spec: {policyName: builtin, validationActions: [Warn], paramRef: {name: far, namespace: other}}}
- {metadata: {name: by-selector}, spec: {policyName: builtin, validationActions: [Warn], paramRef: {selector: {matchLabels: {use: "yes"}}}}}
- {metadata: {name: all}, spec: {policyName: builtin, validationActions: [Audit], paramRef: {selector: {}}}}
- {metadata: {name: none}, spec: {policyName: builtin, validationActions: [Deny]}}
- {metadata: {name: custom}, spec: {policyName: custom, validationActions: [Deny, Audit], paramRef: {name: limit}}}
kinds:
- {apiVersion: example.com/v1, kind: Limit}
params:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: ns, labels: {use: "yes"}}, data: {web: x}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: two, namespace: ns, labels: {use: "no"}}, data: {db: x}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: far, namespace: other, labels: {use: "yes"}}, data: {far: x}}
- {apiVersion: example.com/v1, kind: Limit, metadata: {name: limit}, spec: {max: 3, half: 0.5}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
- metadata: {name: other}
requests:
- name: web
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}}, spec: {containers: [{name: c, image: nginx}]}}
  expect:
    verdict: allowed
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''builtin'' with binding ''by-name-elsewhere'': far of ConfigMap v1 false'
    failures:
    - 'builtin/all 0 [Audit]: two of ConfigMap v1 false'
    annotations:
      builtin/param: one, two, far, none
- name: db
  object: {apiVersion: v1, kind: Pod, metadata: {name: db, namespace: ns}}
  expect:
    verdict: allowed
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''builtin'' with binding ''by-name'': one of ConfigMap v1 false'
    - 'Validation failed for ValidatingAdmissionPolicy ''builtin'' with binding ''by-name-elsewhere'': far of ConfigMap v1 false'
    - 'Validation failed for ValidatingAdmissionPolicy ''builtin'' with binding ''by-selector'': one of ConfigMap v1 false'
    failures:
    - 'builtin/all 0 [Audit]: one of ConfigMap v1 false'
    annotations:
      builtin/param: one, two, far, none
- name: elsewhere
  object: {apiVersion: v1, kind: Pod, metadata: {name: far, namespace: other}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "far" is forbidden: ValidatingAdmissionPolicy ''builtin'' with binding ''by-name'' denied request: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction'
    annotations:
      builtin/param: far, none
- name: custom allows
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
- name: custom denies
  object: {apiVersion: v1, kind: Service, metadata: {name: limit, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "limit" is forbidden: ValidatingAdmissionPolicy ''custom'' with binding ''custom'' denied request: failed expression: object.metadata.name != params.metadata.name'
    failures:
    - 'custom/custom 1 [Deny Audit]: failed expression: object.metadata.name != params.metadata.name'
