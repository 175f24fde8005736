apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: without-it}
spec:
  policyName: somewhere-else
  validationActions: [Deny]
  paramRef: {name: limits} # want: parameter-not-found-action
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: with-it}
spec:
  policyName: somewhere-else
  validationActions: [Deny]
  paramRef: {name: limits, parameterNotFoundAction: Allow}
