# The objects that exist in the cluster.
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {team: shop, pod-security.kubernetes.io/enforce: baseline, pod-security.kubernetes.io/warn: restricted}}
---
apiVersion: v1
kind: Namespace
metadata: {name: open, labels: {team: open}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: default, namespace: shop}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: default, namespace: open}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: robot, namespace: open}
automountServiceAccountToken: false
imagePullSecrets: [{name: pull}]
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: high}
value: 1000
preemptionPolicy: Never
description: important
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: standard, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: example.com/disk
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: nginx, annotations: {ingressclass.kubernetes.io/is-default-class: "true"}}
spec: {controller: example.com/ingress}
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: sandbox}
handler: sandbox
overhead: {podFixed: {cpu: 100m}}
---
apiVersion: v1
kind: LimitRange
metadata: {name: limits, namespace: open}
spec:
  limits:
  - type: Container
    default: {cpu: 500m}
    defaultRequest: {cpu: 100m}
    max: {cpu: "2"}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets, singular: widget}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}, scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}}
    schema:
      openAPIV3Schema:
        type: object
        required: [spec]
        properties:
          spec:
            type: object
            x-kubernetes-validations: [{rule: "self.size <= 100", message: too big}]
            properties:
              size: {type: integer, default: 3, minimum: 0}
              colour: {type: string, enum: [red, green]}
              tags: {type: array, items: {type: string}, x-kubernetes-list-type: set}
              parts: {type: object, additionalProperties: {type: object, properties: {weight: {type: number, default: 1.5}}}}
          status: {type: object, properties: {size: {type: integer}}}
  - name: v1beta1
    served: true
    storage: false
    deprecated: true
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: rules, namespace: open}
data: {maxReplicas: "5"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: rules, namespace: shop}
data: {maxReplicas: "3"}
---
# Shows what a policy sees of each object.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: seen}
spec:
  matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"]}]}
  variables:
  - {name: some, expression: "object != null ? object : oldObject"}
  validations:
  - expression: "request.userInfo.username != 'alice'"
    messageExpression: >-
      request.operation + ' ' + request.kind.group + '/' + request.kind.version + ' ' + request.kind.kind + ' ' + request.resource.resource + ' ' + request.?subResource.orValue('-') + ' ' +
      request.requestKind.version + ' ' + request.?name.orValue('-') + ' ' + request.?namespace.orValue('-') + ' ' + string(request.dryRun) + ' ' + request.userInfo.groups.join(',')
  - expression: "variables.some == null || !has(variables.some.metadata) || !has(variables.some.metadata.annotations) || !('deny' in variables.some.metadata.annotations)"
    messageExpression: "'annotation ' + variables.some.metadata.annotations['deny'] + ' of ' + variables.some.metadata.name"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: seen}
spec: {policyName: seen, validationActions: [Deny]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: replicas}
spec:
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments, replicasets, statefulsets]}
    - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [deployments/scale]}
  validations:
  - expression: "object.spec.replicas <= int(params.data.maxReplicas)"
    messageExpression: "string(object.spec.replicas) + ' replicas, but at most ' + params.data.maxReplicas"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: replicas}
spec: {policyName: replicas, validationActions: [Warn], paramRef: {name: rules, parameterNotFoundAction: Deny}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: pods}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods, pods/ephemeralcontainers]}]}
  validations:
  - expression: "object.spec.containers.all(c, has(c.resources.limits) && 'memory' in c.resources.limits)"
    messageExpression: "'no memory limit: ' + object.spec.containers.map(c, c.name + '=' + string(size(c.volumeMounts))).join(',') + ' ' + string(object.spec.priority)"
  - expression: "authorizer.group('').resource('secrets').namespace(request.namespace).check('get').allowed() || !has(object.spec.volumes) || object.spec.volumes.all(v, !has(v.secret))"
    message: may not read secrets
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: pods}
spec: {policyName: pods, validationActions: [Warn, Audit]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: builder}
rules: [{apiGroups: ["*"], resources: ["*"], verbs: [get, list, create, update, patch, delete]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: builders}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: builder}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: alice}, {apiGroup: rbac.authorization.k8s.io, kind: Group, name: builders}]
