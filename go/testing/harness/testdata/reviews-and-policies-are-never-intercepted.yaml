# T16, kubernetes#122205: The API's policies cannot intercept token and access reviews (the list comes from
# kube-apiserver), nor policies and bindings with their subresources, including mutating ones. They can intercept
# webhook configurations.
# Upstream: policy/generic/plugin.go, webhook/predicates/rules/rules.go.
policies:
- metadata: {name: all}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*", "*/*"]}]}
    validations: [{expression: "false"}]
requests:
- name: TokenReview
  object: {apiVersion: authentication.k8s.io/v1, kind: TokenReview, metadata: {name: x}}
  namespace: ""
  expect: {verdict: allowed}
- name: SelfSubjectReview
  object: {apiVersion: authentication.k8s.io/v1, kind: SelfSubjectReview, metadata: {name: x}}
  namespace: ""
  expect: {verdict: allowed}
- name: SelfSubjectReview of v1beta1
  object: {apiVersion: authentication.k8s.io/v1beta1, kind: SelfSubjectReview, metadata: {name: x}}
  namespace: ""
  expect: {verdict: allowed}
- name: SubjectAccessReview
  object: {apiVersion: authorization.k8s.io/v1, kind: SubjectAccessReview, metadata: {name: x}}
  namespace: ""
  expect: {verdict: allowed}
- name: SelfSubjectAccessReview
  object: {apiVersion: authorization.k8s.io/v1, kind: SelfSubjectAccessReview, metadata: {name: x}}
  namespace: ""
  expect: {verdict: allowed}
- name: SelfSubjectRulesReview
  object: {apiVersion: authorization.k8s.io/v1, kind: SelfSubjectRulesReview, metadata: {name: x}}
  namespace: ""
  expect: {verdict: allowed}
- name: LocalSubjectAccessReview
  object: {apiVersion: authorization.k8s.io/v1, kind: LocalSubjectAccessReview, metadata: {name: x, namespace: default}}
  expect: {verdict: allowed}
- name: policy
  object: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: x}}
  expect: {verdict: allowed}
- name: policy of v1beta1
  object: {apiVersion: admissionregistration.k8s.io/v1beta1, kind: ValidatingAdmissionPolicy, metadata: {name: x}}
  expect: {verdict: allowed}
- name: binding
  object: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: x}}
  expect: {verdict: allowed}
- name: policy status
  operation: UPDATE
  subresource: status
  object: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: x}}
  expect: {verdict: allowed}
- name: mutating policy
  object: {apiVersion: admissionregistration.k8s.io/v1beta1, kind: MutatingAdmissionPolicy, metadata: {name: x}}
  namespace: ""
  expect: {verdict: allowed}
- name: mutating binding
  object: {apiVersion: admissionregistration.k8s.io/v1beta1, kind: MutatingAdmissionPolicyBinding, metadata: {name: x}}
  namespace: ""
  expect: {verdict: allowed}
- name: webhook configuration
  object: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: x}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'validatingwebhookconfigurations.admissionregistration.k8s.io "x" is forbidden: ValidatingAdmissionPolicy ''all'' with binding ''all'' denied request: failed expression: false'
- name: node
  object: {apiVersion: v1, kind: Node, metadata: {name: x}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'nodes "x" is forbidden: ValidatingAdmissionPolicy ''all'' with binding ''all'' denied request: failed expression: false'
