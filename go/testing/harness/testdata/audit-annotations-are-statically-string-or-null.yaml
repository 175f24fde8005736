# T2: An auditAnnotation must have the static type string or null. Other types, including dyn, do not compile, which is
# an error like any other.
# Upstream: policy/validating/interface.go, AuditAnnotationCondition.ReturnTypes.
unordered: true
policies:
- metadata: {name: dyn}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [pods]}]}
    auditAnnotations: [{key: k, valueExpression: "object.metadata.name"}]
- metadata: {name: int}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [services]}]}
    auditAnnotations: [{key: k, valueExpression: "1"}]
- metadata: {name: either}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [secrets]}]}
    auditAnnotations: [{key: k, valueExpression: "object.metadata.name == 'a' ? 'x' : null"}]
- metadata: {name: "null"}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [configmaps]}]}
    auditAnnotations: [{key: k, valueExpression: "null"}, {key: s, valueExpression: "'text'"}]
bindings:
- {metadata: {name: dyn}, spec: {policyName: dyn, validationActions: [Audit]}}
- {metadata: {name: int}, spec: {policyName: int, validationActions: [Audit]}}
- {metadata: {name: either}, spec: {policyName: either, validationActions: [Audit]}}
- {metadata: {name: "null"}, spec: {policyName: "null", validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: dyn
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''dyn'' with binding ''dyn'' denied request: compilation error: must evaluate to one of [string null_type] but got dyn'
- name: int
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''int'' with binding ''int'' denied request: compilation error: must evaluate to one of [string null_type] but got int'
- name: string or null
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: "secrets \"web\" is forbidden: ValidatingAdmissionPolicy 'either' with binding 'either' denied request: compilation error: compilation failed: ERROR: <input>:1:29: found no matching overload for '_?_:_' applied to '(bool, string, null)'\n | object.metadata.name == 'a' ? 'x' : null\n | ............................^"
- name: "null"
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    annotations:
      null/s: text
