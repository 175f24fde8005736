apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: cpu}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]}
  validations:
  - expression: "object.spec.containers.all(c, quantity(c.resources.?limits.cpu.orValue('0')).isLessThan(quantity('2')))" # want: subresource "pods/resize"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: resize-without-update}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods, pods/resize]}]}
  validations:
  - expression: "object.spec.containers.all(c, quantity(c.resources.?limits.cpu.orValue('0')).isLessThan(quantity('2')))" # want: subresource "pods/resize"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: narrow-binding}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods, pods/resize]}]}
  validations:
  - expression: "object.spec.containers.all(c, quantity(c.resources.?limits.cpu.orValue('0')).isLessThan(quantity('2')))" # want: subresource "pods/resize"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: narrow-binding}
spec:
  policyName: narrow-binding
  validationActions: [Deny]
  matchResources: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: pod-level}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]}
  validations:
  - expression: "object.spec.?resources.limits.memory.orValue('') != '1Ti'" # want: subresource "pods/resize"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: limits-cannot-be-removed}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]}
  validations:
  - expression: "object.spec.containers.all(c, has(c.resources.limits) && 'cpu' in c.resources.limits)"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: gpus-cannot-be-resized}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]}
  validations:
  - expression: "object.spec.containers.all(c, c.resources.?limits['example.com/gpu'].orValue('1') == '1')"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: node}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]}
  validations:
  - expression: "object.spec.?nodeName.orValue('') != 'control-plane'" # want: subresource "pods/binding"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: use-the-scheduler}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
  validations:
  - expression: "!has(object.spec.nodeName)"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: finalizers}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [namespaces]}]}
  validations:
  - expression: "'kubernetes' in object.spec.?finalizers.orValue([])" # want: subresource "namespaces/finalize"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: approval}
spec:
  matchConstraints: {resourceRules: [{apiGroups: ["certificates.k8s.io"], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [certificatesigningrequests, certificatesigningrequests/status]}]}
  validations:
  - expression: "object.?status.conditions.orValue([]).all(c, c.type != 'Approved')" # want: subresource "certificatesigningrequests/approval"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: status}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [persistentvolumeclaims]}]}
  validations:
  - expression: "object.?status.phase.orValue('') != 'Lost'" # want: subresource "persistentvolumeclaims/status"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: status-of-all}
spec:
  matchConstraints: {resourceRules: [{apiGroups: ["apps"], apiVersions: [v1], operations: [CREATE, UPDATE], resources: ['*']}]}
  validations:
  - expression: "object.?status.phase.orValue('') != 'Lost'" # want: subresource "*/status"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: status-as-a-condition}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [persistentvolumeclaims]}]}
  validations:
  - expression: "object.?status.phase.orValue('') != 'Lost' || object.spec.volumeMode == 'Block'"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: status-is-matched}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: ['persistentvolumes/*']}]}
  validations:
  - expression: "object.?status.phase.orValue('') != 'Lost'"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: custom-scale}
spec:
  matchConstraints: {resourceRules: [{apiGroups: ["example.com"], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pools]}]}
  validations:
  - expression: "object.spec.?members.orValue(0) < 5" # want: scale "pools/scale"
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: pools.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Pool, plural: pools}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {scale: {specReplicasPath: .spec.members, statusReplicasPath: .status.members}}
    schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {members: {type: integer}}}}}}
