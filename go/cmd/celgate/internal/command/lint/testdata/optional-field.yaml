apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: reads-optional-fields}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  variables:
  - name: containers
    expression: object.spec.containers
  validations:
  - expression: object.metadata.labels['team'] != '' # want: optional-field
  - expression: |
      variables.containers.all(c,
        c.securityContext.runAsNonRoot) // want: optional-field optional-field
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: tests-them-first}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  variables:
  - name: containers
    expression: object.spec.containers
  validations:
  - expression: has(object.metadata.labels) && 'team' in object.metadata.labels && object.metadata.labels['team'] != ''
  - expression: |
      variables.containers.all(c,
        has(c.securityContext) && has(c.securityContext.runAsNonRoot) && c.securityContext.runAsNonRoot)
  # The server sets it, or refuses pods without it.
  - expression: object.spec.dnsPolicy != 'None' && object.spec.containers[0].image != 'bad'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: has-the-label-by-its-selector}
spec:
  matchConstraints:
    objectSelector: {matchExpressions: [{key: team, operator: Exists}]}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  validations:
  - expression: object.metadata.labels['team'] != 'a'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: deployments-may-lack-them}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments]}
  variables:
  - name: nodes
    expression: object.spec.template.spec.nodeSelector # want: optional-field "has(object.spec.template.spec.nodeSelector) ? … : <the value without it>"
  validations:
  - expression: "!object.spec.template.spec.hostNetwork" # want: optional-field "first: !has(object.spec.template.spec.hostNetwork) || …"
  - expression: object.spec.template.spec.hostPID == false # want: optional-field "first: !has(object.spec.template.spec.hostPID) || …"
  - expression: object.spec.paused == false && object.spec.replicas < 9 # want: optional-field "first: (!has(object.spec.paused) || …)"
  - expression: object.spec.template.spec.tolerations.size() < 9 # want: optional-field "first: !has(object.spec.template.spec.tolerations) || …"
  - expression: "!object.spec.template.spec.tolerations.exists(t, t.key == 'a')" # want: optional-field "first: !has(object.spec.template.spec.tolerations) || …"
  - expression: object.spec.template.spec.containers.all(c, c.env.all(e, e.name != 'a')) # want: optional-field "first: !has(c.env) || …"
  # They must have it. Without automountServiceAccountToken, tokens are mounted.
  - expression: "!object.spec.template.spec.automountServiceAccountToken" # want: optional-field "first: has(object.spec.template.spec.automountServiceAccountToken) && …"
  - expression: object.spec.template.spec.tolerations.exists(t, t.key == 'a') # want: optional-field "first: has(object.spec.template.spec.tolerations) && …"
  - expression: object.spec.template.metadata.annotations['team'] != '' # want: optional-field "first: has(object.spec.template.metadata.annotations) && …"
  # Only the author knows.
  - expression: object.spec.template.spec.priorityClassName != 'high' # want: optional-field "!has(object.spec.template.spec.priorityClassName) || …, or has(object.spec.template.spec.priorityClassName) && … if it is required"
  - expression: "!(object.spec.template.spec.priorityClassName == 'high' || false)" # want: optional-field "first: !has(object.spec.template.spec.priorityClassName) || …, or has(object.spec.template.spec.priorityClassName) && … to return false if it is absent"
  - expression: variables.nodes.size() < 9
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: ports-of-services}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [services]}
  validations:
  - expression: object.spec.ports.all(p, p.port != 22) # want: optional-field "first: !has(object.spec.ports) || …"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: names-the-path-as-written}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments]}
  variables:
  - {name: key, expression: "'team'"}
  validations:
  - expression: object.spec.template.spec.containers[0].resources.limits.memory != '1Gi' # want: optional-field "may have no object.spec.template.spec.containers[0].resources.limits:"
  - expression: "!('a' in object.spec.template.metadata.labels) || object.spec.template.metadata.labels['a'] != 'b'"
  - expression: object.spec.template.metadata.labels[variables.key] != '' # want: optional-field "first: variables.key in object.spec.template.metadata.labels && …"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: about-widgets}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [example.com], apiVersions: [v1], operations: [CREATE], resources: [widgets]}
  validations:
  - expression: object.spec.size < 9 && object.spec.weight < 9
  - expression: object.spec.colour != 'red' # want: optional-field
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets, singular: widget, listKind: WidgetList}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            required: [size]
            properties: {colour: {type: string}, size: {type: integer}, weight: {type: integer, default: 1}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: copies-a-label}
spec:
  failurePolicy: Ignore
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}
  variables:
  - name: team
    expression: object.metadata.?labels.team.orValue('none')
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration:
      expression: |
        Object{metadata: Object.metadata{annotations: {
          'team': object.metadata.labels.team}}} // want: optional-field "Ignore admits the object unchanged"
  # It reads what the first one has changed.
  - patchType: JSONPatch
    jsonPatch:
      expression: "[JSONPatch{op: 'add', path: '/metadata/annotations/' + jsonpatch.escapeKey('a/b'), value: object.metadata.annotations.team}]"
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: has-a-default}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}
  variables:
  - name: team
    expression: object.metadata.?labels.team.orValue('none')
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration: {expression: "Object{metadata: Object.metadata{annotations: {'team': variables.team}}}"}
