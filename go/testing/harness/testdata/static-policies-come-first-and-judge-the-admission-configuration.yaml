# T16: Static policies are evaluated before the API's. They also apply to the four kinds of admission policies and
# bindings, which the API's policies cannot intercept. No policy applies to reviews.
#
# If a manifest is broken, the previous manifests stay in force.
# Upstream: admission/plugin/policy/generic/plugin.go, policy/manifest/source/source.go.
static:
  policies:
  - metadata: {name: z.static.k8s.io}
    spec:
      matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*", "*/*"]}]}
      validations:
      - {expression: "request.userInfo.username == 'root'", message: from a manifest}
  - metadata: {name: unbound.static.k8s.io}
    spec:
      matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"]}]}
      validations:
      - {expression: "false"}
  bindings:
  - {metadata: {name: z-b.static.k8s.io}, spec: {policyName: z.static.k8s.io, validationActions: [Deny, Audit]}}
policies:
- metadata: {name: a}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*", "*/*"]}]}
    validations:
    - {expression: "false", message: from the API}
bindings:
- {metadata: {name: a-b}, spec: {policyName: a, validationActions: [Deny, Audit]}}
namespaces:
- metadata: {name: ns}
requests:
- name: a pod
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''z.static.k8s.io'' with binding ''z-b.static.k8s.io'' denied request: from a manifest'
    failures:
    - 'z.static.k8s.io/z-b.static.k8s.io 0 [Deny Audit]: from a manifest'
    - 'a/a-b 0 [Deny Audit]: from the API'
- name: a policy
  object: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: x}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'validatingadmissionpolicies.admissionregistration.k8s.io "x" is forbidden: ValidatingAdmissionPolicy ''z.static.k8s.io'' with binding ''z-b.static.k8s.io'' denied request: from a manifest'
    failures:
    - 'z.static.k8s.io/z-b.static.k8s.io 0 [Deny Audit]: from a manifest'
- name: the status of a policy
  operation: UPDATE
  object: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: x}}
  oldObject: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: x}}
  subresource: status
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'validatingadmissionpolicies.admissionregistration.k8s.io "x" is forbidden: ValidatingAdmissionPolicy ''z.static.k8s.io'' with binding ''z-b.static.k8s.io'' denied request: from a manifest'
    failures:
    - 'z.static.k8s.io/z-b.static.k8s.io 0 [Deny Audit]: from a manifest'
- name: a binding is deleted
  operation: DELETE
  oldObject: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: x}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'validatingadmissionpolicybindings.admissionregistration.k8s.io "x" is forbidden: ValidatingAdmissionPolicy ''z.static.k8s.io'' with binding ''z-b.static.k8s.io'' denied request: from a manifest'
    failures:
    - 'z.static.k8s.io/z-b.static.k8s.io 0 [Deny Audit]: from a manifest'
- name: a mutating policy
  object: {apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicy, metadata: {name: x}}
  apiVersion: admissionregistration.k8s.io/v1
  kind: MutatingAdmissionPolicy
  resource: mutatingadmissionpolicies
  namespace: ""
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'mutatingadmissionpolicies.admissionregistration.k8s.io "x" is forbidden: ValidatingAdmissionPolicy ''z.static.k8s.io'' with binding ''z-b.static.k8s.io'' denied request: from a manifest'
    failures:
    - 'z.static.k8s.io/z-b.static.k8s.io 0 [Deny Audit]: from a manifest'
- name: webhooks are judged by all
  object: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: x}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'validatingwebhookconfigurations.admissionregistration.k8s.io "x" is forbidden: ValidatingAdmissionPolicy ''z.static.k8s.io'' with binding ''z-b.static.k8s.io'' denied request: from a manifest'
    failures:
    - 'z.static.k8s.io/z-b.static.k8s.io 0 [Deny Audit]: from a manifest'
    - 'a/a-b 0 [Deny Audit]: from the API'
- name: a review
  object: {apiVersion: authentication.k8s.io/v1, kind: TokenReview, metadata: {name: x}}
  namespace: ""
  expect: {verdict: allowed}
- name: broken manifests leave the old ones
  changes: [{static: {broken: true}}]
  object: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: x}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'validatingadmissionpolicies.admissionregistration.k8s.io "x" is forbidden: ValidatingAdmissionPolicy ''z.static.k8s.io'' with binding ''z-b.static.k8s.io'' denied request: from a manifest'
    failures:
    - 'z.static.k8s.io/z-b.static.k8s.io 0 [Deny Audit]: from a manifest'
- name: other manifests replace them
  changes:
  - static:
      policies:
      - metadata: {name: other.static.k8s.io}
        spec:
          failurePolicy: Ignore
          matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"]}]}
          validations:
          - {expression: "object.spec.x == 1"}
          - {expression: "false", message: from another manifest}
      bindings:
      - {metadata: {name: other-b.static.k8s.io}, spec: {policyName: other.static.k8s.io, validationActions: [Warn]}}
  object: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: x}}
  expect:
    verdict: allowed
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''other.static.k8s.io'' with binding ''other-b.static.k8s.io'': from another manifest'
- name: that warns of pods, too
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''a'' with binding ''a-b'' denied request: from the API'
    warnings:
    - 'Validation failed for ValidatingAdmissionPolicy ''other.static.k8s.io'' with binding ''other-b.static.k8s.io'': from another manifest'
    failures:
    - 'a/a-b 0 [Deny Audit]: from the API'
- name: no manifests
  changes: [{static: {}}]
  object: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: x}}
  expect: {verdict: allowed}
