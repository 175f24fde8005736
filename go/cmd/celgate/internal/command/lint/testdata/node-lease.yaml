apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: all-resources}
spec:
  matchConstraints:
    resourceRules: # want: node-lease
    - {apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: ["*/*"]}
  validations:
  - expression: has(object.metadata.labels) && 'team' in object.metadata.labels
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: all-resources-of-users}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: ["*/*"]}
  matchConditions:
  - name: users
    expression: "!request.userInfo.username.startsWith('system:')"
  validations:
  - expression: has(object.metadata.labels) && 'team' in object.metadata.labels
