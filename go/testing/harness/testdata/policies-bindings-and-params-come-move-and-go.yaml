# Each request sees the changes before it: a binding with another param or policy, a new param, a policy that is
# deleted and created again, and one that no longer uses the params that it shared with another.
# Upstream: policy/generic/policy_source.go.
unordered: true
policies:
- metadata: {name: p}
  spec: &limits
    paramKind: {apiVersion: example.com/v1, kind: Limit}
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations: [{expression: "false", messageExpression: "'with ' + params.metadata.name"}]
- metadata: {name: q}
  spec: *limits
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit], paramRef: {name: one}}}
kinds:
- {apiVersion: example.com/v1, kind: Limit}
params:
- {apiVersion: example.com/v1, kind: Limit, metadata: {name: one}}
namespaces:
- metadata: {name: ns}
requests:
- name: as it begins
  object: &pod {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: with one'
- name: the binding takes a param that is not there
  changes: [{apply: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: b}, spec: {policyName: p, validationActions: [Audit], paramRef: {name: two, parameterNotFoundAction: Deny}}}}]
  object: *pod
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''b'' denied request: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction'
- name: the param comes
  changes: [{apply: {apiVersion: example.com/v1, kind: Limit, metadata: {name: two}}}]
  object: *pod
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: with two'
- name: the binding takes another policy
  changes: [{apply: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: b}, spec: {policyName: q, validationActions: [Audit], paramRef: {name: two}}}}]
  object: *pod
  expect:
    verdict: allowed
    failures:
    - 'q/b 0 [Audit]: with two'
- name: a second binding, so that both share the kind
  changes: [{apply: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: c}, spec: {policyName: p, validationActions: [Audit], paramRef: {name: one}}}}]
  object: *pod
  expect:
    verdict: allowed
    failures:
    - 'p/c 0 [Audit]: with one'
    - 'q/b 0 [Audit]: with two'
- name: one policy no longer takes params
  changes:
  - apply:
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata: {name: p}
      spec:
        matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
        validations: [{expression: "false", message: without}]
  - {apply: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: c}, spec: {policyName: p, validationActions: [Audit]}}}
  object: *pod
  expect:
    verdict: allowed
    failures:
    - 'p/c 0 [Audit]: without'
    - 'q/b 0 [Audit]: with two'
- name: the other's params still change
  changes: [{delete: {apiVersion: example.com/v1, kind: Limit, metadata: {name: two}}}]
  object: *pod
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''q'' with binding ''b'' denied request: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction'
    failures:
    - 'p/c 0 [Audit]: without'
- name: a policy is gone, and its binding stays
  changes: [{delete: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: q}}}]
  object: *pod
  expect:
    verdict: allowed
    failures:
    - 'p/c 0 [Audit]: without'
- name: it is back
  changes:
  - {apply: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: q}, spec: *limits}}
  - {apply: {apiVersion: example.com/v1, kind: Limit, metadata: {name: two}}}
  object: *pod
  expect:
    verdict: allowed
    failures:
    - 'p/c 0 [Audit]: without'
    - 'q/b 0 [Audit]: with two'
- name: the bindings are gone
  changes:
  - {delete: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: b}}}
  - {delete: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: c}}}
  object: *pod
  expect: {verdict: allowed}
