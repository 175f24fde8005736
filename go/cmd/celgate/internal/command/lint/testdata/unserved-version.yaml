apiVersion: admissionregistration.k8s.io/v1beta1 # want: unserved-version "write apiVersion: admissionregistration.k8s.io/v1"
kind: ValidatingAdmissionPolicy
metadata: {name: beta}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
  validations: [{expression: has(object.data)}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: beta}
spec: {policyName: beta, validationActions: [Deny]}
