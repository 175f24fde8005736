apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: compares-numbers-with-texts}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments]}
    - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments, statefulsets]}
  variables:
  - name: few
    expression: object.spec.replicas < '5' # want: type-error
  validations:
  - expression: object.spec.replicas < '5' # want: type-error "apps/v1, Kind=Deployment: ERROR: <input>:1:22: found no matching overload for '_<_' applied to '(int, string)'"
  - expression: object.metadata.name != 'a' || object.spec.replicas == '5' # want: type-error "apps/v1, Kind=StatefulSet: ERROR: <input>:1:53: found no matching overload for '_==_' applied to '(int, string)'"
  - expression: |
      object.metadata.name != 'a' ||
        object.metadata.name > 5 // want: type-error
  - expression: "!has(object.spec.replicsa) || object.spec.replicsa < '5'" # want: unknown-field
  - expression: variables.few
---
# The type differs between kinds.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: fails-for-one-kind}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [services]}
    - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments]}
  validations:
  - expression: "!has(object.spec.selector) || !has(object.spec.selector.matchLabels) || object.spec.selector.matchLabels + 'a' != 'b'" # want: type-error "apps/v1, Kind=Deployment: ERROR"
  - expression: "object.kind == 'Service' || object.spec.selector.matchLabels.size() < 9"
  - expression: "object.kind == 'Deployment' || !has(object.spec.selector) || !('a' in object.spec.selector) || object.spec.selector.a != 'b'"
---
# The server reports these, too, but they do what their author wants.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: works-with-the-values-of-requests}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}
  variables:
  - name: type
    expression: "has(object.type) ? object.type : null"
  validations:
  - expression: variables.type != 'example.com/bad'
  - expression: "!has(object.data) || !has(object.data.username) || object.data.username != 'YWRtaW4='"
  - expression: object.metadata.name != null
  - expression: authorizer.requestResource.check('delete').allowed() || object.metadata.name != 'a'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: works-with-pods}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  variables:
  - name: containers
    expression: "object.spec.containers + (has(object.spec.initContainers) ? object.spec.initContainers : [])"
  validations:
  - expression: variables.containers.all(c, c.image != 'a')
  - expression: "!has(object.spec.priority) || object.spec.priority < '5'" # want: type-error
  - expression: "!has(object.spec.priority) || object.spec.priority != 5.0"
