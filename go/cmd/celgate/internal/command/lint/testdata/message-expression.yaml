apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: message-fails-on-delete}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [configmaps]}
  validations:
  - expression: request.userInfo.username == 'admin'
    messageExpression: "'must not delete ' + object.metadata.name" # want: message-expression
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: message-is-there}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [configmaps]}
  validations:
  - expression: request.userInfo.username == 'admin'
    messageExpression: "'must not delete ' + oldObject.metadata.name"
  - expression: request.userInfo.username == 'admin'
    messageExpression: "'must not delete ' + object.metadata.name"
    message: must not delete it
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: message-is-not-needed-without-the-field}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}
  validations:
  - expression: "!has(object.immutable) || !object.immutable"
    messageExpression: "'immutable is ' + string(object.immutable)"
