apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: reads-namespace}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
  matchConditions:
  - {name: direct, expression: "namespaceObject.metadata.name != 'a'"} # want: namespace-in-condition
  - {name: guarded, expression: "'strict' in namespaceObject.?metadata.?labels.orValue({})"} # want: namespace-in-condition
  - {name: other, expression: "request.userInfo.username != 'robot'"}
  validations:
  - expression: "namespaceObject.metadata.name != 'b' || has(object.data)"
