apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.down.example.org}
spec: {group: down.example.org, version: v1, groupPriorityMinimum: 100, versionPriority: 10, service: {namespace: default, name: missing}, insecureSkipTLSVerify: true}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: down}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [down.example.org], apiVersions: [v1], operations: [UPDATE], resources: ["*"]}]}
  validations: [{expression: "false"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: down}
spec: {policyName: down, validationActions: [Deny]}
