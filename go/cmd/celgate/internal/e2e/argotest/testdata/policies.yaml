apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: tiers}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: ["", apps, batch], apiVersions: [v1], operations: [CREATE, UPDATE, DELETE], resources: [configmaps, deployments, jobs, services]}
  matchConditions:
  - {name: user, expression: "request.userInfo.username != 'exempt'"}
  validations:
  - expression: "object == null || object.metadata.?labels.tier.orValue('') != 'legacy'"
    message: the legacy tier is closed
  - expression: "object != null || oldObject.metadata.?labels.tier.orValue('') != 'protected'"
    message: protected objects must not be deleted
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: tiers}
spec: {policyName: tiers, validationActions: [Deny]}
