{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: strict, labels: {pod-security.kubernetes.io/enforce: restricted}}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: shop}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: strict}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot, namespace: shop}, imagePullSecrets: [{name: registry}]}
---
{apiVersion: v1, kind: Node, metadata: {name: node}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000}
---
{apiVersion: v1, kind: LimitRange, metadata: {name: defaults, namespace: shop}, spec: {limits: [{type: Container, default: {memory: 64Mi}}]}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: a-pods}
spec:
  reinvocationPolicy: Never
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration:
      expression: >
        Object{metadata: Object.metadata{annotations: {
          'user': request.userInfo.username, 'groups': request.userInfo.groups.join(' '), 'request-name': request.?name.orValue(''),
          'dry-run': string(request.dryRun)}}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, metadata: {name: a-pods}, spec: {policyName: a-pods}}
---
# What a CronJob's Job looks like reaches the Pod. If a ReplicaSet were changed, its Deployment would create ever new ones.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: b-templates}
spec:
  reinvocationPolicy: Never
  matchConstraints: {resourceRules: [{apiGroups: [batch], apiVersions: [v1], operations: [CREATE], resources: [jobs]}]}
  matchConditions: [{name: owned, expression: has(object.metadata.ownerReferences)}]
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >
        [JSONPatch{op: 'add', path: '/spec/template/spec/containers/0/args', value: [request.userInfo.username, string(object.metadata.name)] +
          object.metadata.annotations.map(k, k + '=' + object.metadata.annotations[k]).sort() +
          object.metadata.?labels.orValue({}).map(k, k + '=' + object.metadata.labels[k]).sort()}]
---
{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, metadata: {name: b-templates}, spec: {policyName: b-templates}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: marked}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: ["", apps, batch], apiVersions: [v1], operations: [CREATE], resources: [pods, persistentvolumeclaims, replicasets, jobs]}]
  validations:
  - expression: object.metadata.?labels.deny.orValue('') != object.kind
    messageExpression: >
      request.userInfo.username + ' with ' + object.metadata.labels.filter(k, !k.contains('uid')).sort().join(' ') +
      (object.kind != 'ReplicaSet' ? '' : ' as ' + object.metadata.name + ' of ' + string(object.spec.replicas) + ' with ' +
      object.metadata.annotations.map(k, k + '=' + object.metadata.annotations[k]).sort().join(' '))
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: marked}, spec: {policyName: marked, validationActions: [Deny]}}
