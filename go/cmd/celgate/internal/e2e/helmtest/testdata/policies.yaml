apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: mark}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules:
    - {apiGroups: ["", apps, batch], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [configmaps, deployments, jobs]}
  matchConditions:
  - {name: user, expression: "request.userInfo.username != 'exempt'"}
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration:
      expression: "Object{metadata: Object.metadata{annotations: {'seen': request.operation}}}"
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: mark}
spec: {policyName: mark}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: rules}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: ["", apps, batch], apiVersions: [v1], operations: [CREATE, UPDATE, DELETE], resources: [configmaps, secrets, pods, deployments, jobs]}
  matchConditions:
  - {name: user, expression: "request.userInfo.username != 'exempt'"}
  validations:
  # This denies only after the mutation, so one probe shows that both policies are in force.
  - expression: "object == null || object.metadata.?labels.tier.orValue('') != 'legacy' || !object.metadata.?annotations.seen.hasValue()"
    message: the legacy tier is closed
  - expression: "object == null || object.kind != 'Pod' || object.spec.containers.all(c, !c.image.endsWith(':latest'))"
    message: images must have a version
  - expression: "object != null || oldObject.metadata.?labels.tier.orValue('') != 'protected'"
    message: protected objects must not be deleted
  - expression: "!request.?name.orValue('').startsWith('sh.helm.release.v1.banned.')"
    message: this release is banned
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: rules}
spec: {policyName: rules, validationActions: [Deny]}
