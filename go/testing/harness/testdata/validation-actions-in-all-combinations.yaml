# All combinations of validationActions, and which binding denies the request.
unordered: true
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "object.metadata.name == 'other'", message: "must be other", reason: Forbidden}
    - {expression: "object.spec.containers.size() > 1"}
bindings:
- {metadata: {name: deny}, spec: {policyName: p, validationActions: [Deny]}}
- {metadata: {name: deny-audit}, spec: {policyName: p, validationActions: [Deny, Audit]}}
- {metadata: {name: warn}, spec: {policyName: p, validationActions: [Warn]}}
- {metadata: {name: warn-audit}, spec: {policyName: p, validationActions: [Warn, Audit]}}
- {metadata: {name: missing}, spec: {policyName: nobody, validationActions: [Deny]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: both fail
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}}, spec: {containers: [{name: c, image: nginx}]}}
  expect:
    verdict: denied
    code: 403
    reason: Forbidden
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''deny'' denied request: must be other'
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''p'' with binding ''warn'': must be other'
    - 'Validation failed for ValidatingAdmissionPolicy ''p'' with binding ''warn'': failed expression: object.spec.containers.size() > 1'
    - 'Validation failed for ValidatingAdmissionPolicy ''p'' with binding ''warn-audit'': must be other'
    - 'Validation failed for ValidatingAdmissionPolicy ''p'' with binding ''warn-audit'': failed expression: object.spec.containers.size() > 1'
    failures:
    - 'p/deny-audit 0 [Deny Audit]: must be other'
    - 'p/deny-audit 1 [Deny Audit]: failed expression: object.spec.containers.size() > 1'
    - 'p/warn-audit 0 [Warn Audit]: must be other'
    - 'p/warn-audit 1 [Warn Audit]: failed expression: object.spec.containers.size() > 1'
- name: one fails
  object: {apiVersion: v1, kind: Pod, metadata: {name: other, namespace: ns}, spec: {containers: [{name: c}]}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "other" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''deny'' denied request: failed expression: object.spec.containers.size() > 1'
    failures:
    - 'p/deny-audit 1 [Deny Audit]: failed expression: object.spec.containers.size() > 1'
    - 'p/warn-audit 1 [Warn Audit]: failed expression: object.spec.containers.size() > 1'
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''p'' with binding ''warn'': failed expression: object.spec.containers.size() > 1'
    - 'Validation failed for ValidatingAdmissionPolicy ''p'' with binding ''warn-audit'': failed expression: object.spec.containers.size() > 1'
- name: allowed
  object: {apiVersion: v1, kind: Pod, metadata: {name: other, namespace: ns}, spec: {containers: [{name: c}, {name: d}]}}
  expect: {verdict: allowed}
- name: another resource
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: web, namespace: ns}}
  expect: {verdict: allowed}
