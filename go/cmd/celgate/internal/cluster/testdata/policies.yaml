# These come into force after the first file of each pair has been applied.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: keep}
spec:
  matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [UPDATE], resources: ["*"]}]}
  validations:
  - {expression: "!oldObject.metadata.?labels.owner.hasValue() || object.metadata.?labels.owner.hasValue()", message: the owner label must stay}
  - expression: "!('example.com/hold' in oldObject.metadata.?finalizers.orValue([])) || 'example.com/hold' in object.metadata.?finalizers.orValue([])"
    message: the finalizer must stay
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: keep}
spec: {policyName: keep, validationActions: [Deny]}
---
# Shows in a warning what kubectl has sent.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: seen}
spec:
  matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: ["*"]}]}
  validations:
  - expression: "false"
    messageExpression: >-
      'seen ' + object.metadata.name + ': ' + [request.operation, string(request.options.kind), string(request.options.?fieldManager.orValue('-')),
      string(request.options.?fieldValidation.orValue('-')), request.userInfo.username, string(size(object.metadata.?annotations.orValue({})))].join(' ')
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: seen}
spec: {policyName: seen, validationActions: [Warn]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: label}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: [pods, deployments, jobs, configmaps, services]}]
    objectSelector: {matchExpressions: [{key: tier, operator: Exists}]}
  failurePolicy: Fail
  reinvocationPolicy: Never
  mutations:
  - {patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{metadata: Object.metadata{labels: {'seen': request.operation}}}"}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: label}
spec: {policyName: label}
---
# Pods from before this policy cannot be updated.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: spec}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]
    objectSelector: {matchExpressions: [{key: zone, operator: Exists}]}
    matchPolicy: Exact
  failurePolicy: Fail
  reinvocationPolicy: Never
  mutations:
  - {patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/spec/hostname', value: 'changed'}]"}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: spec}
spec: {policyName: spec}
---
# The server prunes the second mutation's field. The first mutation would fail after the second, and upstream's order of
# policies is random, so both are in one policy.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: widget}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [example.com], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: [widgets]}]
    objectSelector: {matchExpressions: [{key: tier, operator: Exists}]}
  failurePolicy: Fail
  reinvocationPolicy: Never
  mutations:
  - {patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{metadata: Object.metadata{labels: {'seen': request.operation}}}"}}
  - {patchType: JSONPatch, jsonPatch: {expression: "request.kind.version == 'v1' ? [JSONPatch{op: 'add', path: '/spec/hostname', value: 'changed'}] : []"}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: widget}
spec: {policyName: widget}
