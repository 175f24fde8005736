# Policies that admit each Pod, and take several times as long as the most costly public one, each for another reason.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: nested-comprehensions}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  variables: [{name: args, expression: "object.spec.containers[0].args"}]
  # The prefilter decides this, as it has only three levels.
  validations:
  - expression: "variables.args.all(x, variables.args.all(y, variables.args.all(z, x != y || y != z || z != '')))"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: patterns-on-long-text}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  validations:
  - expression: "object.spec.containers[0].args.all(arg, !(object.metadata.annotations['example.com/configuration'] + arg).matches('[a-z0-9]{20}'))"
  - expression: "object.spec.containers[0].args.all(arg, !(arg + object.metadata.annotations['example.com/configuration']).matches('[a-z]+[0-9]{5}'))"
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: large-patch}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: "lists.range(250).map(i, JSONPatch{op: 'add', path: '/metadata/annotations/key-' + string(i), value: object.metadata.name})"
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: costly-match-condition}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  matchConditions:
  - name: never
    expression: "object.metadata.annotations['example.com/configuration'].split('\\n').exists(line, line.split(': ').exists(word, word.upperAscii() == 'DEBUG'))"
  mutations:
  - patchType: JSONPatch
    jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/metadata/annotations/debug', value: 'true'}]"}
