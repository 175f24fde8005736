apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: reads-object-on-delete}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, DELETE], resources: [configmaps]}
  validations:
  - expression: object.metadata.name != 'keep' # want: null-object
  - expression: oldObject.metadata.name != 'keep' # want: null-object
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: reads-the-one-that-is-there}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, DELETE], resources: [configmaps]}
  validations:
  - expression: "(request.operation == 'DELETE' ? oldObject : object).metadata.name != 'keep'"
  - expression: oldObject == null || oldObject.metadata.name != 'keep'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: reads-object-of-users-without-permission}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [configmaps]}
  validations:
  - expression: authorizer.group('').resource('pods').check('create').allowed() || object.metadata.name != 'a' # want: null-object
  - expression: request.operation == 'DELETE' || object.metadata.name != 'a'
