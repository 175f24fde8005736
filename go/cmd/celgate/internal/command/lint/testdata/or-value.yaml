apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: forgets-the-question-mark}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  validations:
  - expression: |
      object.spec.?containers.orValue([]).all(c,
        !has(c.volumeMounts) || c.volumeMounts.orValue([]).size() < 5) // want: or-value "write c.?volumeMounts.orValue(…)"
  - expression: object.spec.containers.all(c, c.?volumeMounts.orValue([]).size() < 5)
