# Valid objects, which tests vary. They replace "placeholder" by a name.
apiVersion: v1
kind: Pod
metadata: {name: placeholder, namespace: shop}
spec: {containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}
---
apiVersion: v1
kind: Pod
metadata: {name: placeholder, namespace: shop}
spec: {os: {name: windows}, securityContext: {}, containers: [{name: a, image: "web:1"}]}
---
apiVersion: v1
kind: Pod
metadata: {name: placeholder, namespace: shop}
spec: {hostNetwork: true, resources: {limits: {cpu: "2"}}, containers: [{name: a, image: "web:1", resources: {requests: {cpu: "0.0001"}}}], volumes: [{name: v, emptyDir: {}}]}
---
apiVersion: v1
kind: Service
metadata: {name: placeholder, namespace: shop}
spec: {selector: {app: web}, ports: [{name: http, port: 80}, {name: https, port: 443}]}
---
apiVersion: v1
kind: Service
metadata: {name: placeholder, namespace: shop}
spec: {type: ExternalName, externalName: example.com}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: placeholder, namespace: shop}
immutable: false
---
apiVersion: v1
kind: Secret
metadata: {name: placeholder, namespace: shop}
data: {a: YQ==, b: ""}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: placeholder, namespace: shop}
automountServiceAccountToken: false
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: placeholder, namespace: shop}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1024Mi}}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: placeholder}
spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1024Mi}, csi: {driver: example.com, volumeHandle: a}}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: placeholder, namespace: shop}
spec: {template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}}}
---
apiVersion: v1
kind: LimitRange
metadata: {name: placeholder, namespace: shop}
spec: {limits: [{type: example.com/thing, max: {example.com/size: 1000m}}]}
---
apiVersion: v1
kind: Node
metadata: {name: placeholder}
status: {capacity: {cpu: 4000m}, conditions: [{type: Ready, status: "True", lastHeartbeatTime: "2020-01-02T03:04:05Z"}]}
---
apiVersion: v1
kind: Namespace
metadata: {name: placeholder}
spec: {}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: placeholder, namespace: shop}
spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: placeholder, namespace: shop}
spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}}, volumeClaimTemplates: [{metadata: {name: v}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: placeholder, namespace: shop}
spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}}}
---
apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: placeholder, namespace: shop}
data: {b: 1, a: 2}
revision: 1
---
apiVersion: batch/v1
kind: Job
metadata: {name: placeholder, namespace: shop}
spec: {template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Never, containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: placeholder, namespace: shop}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: "web:1"}]}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: placeholder, namespace: shop}
spec: {schedule: "@daily", jobTemplate: {spec: {template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Never, containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}}}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: placeholder, namespace: shop}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 3, behavior: {scaleUp: {}}}
---
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: {name: placeholder, namespace: shop}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 3}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: placeholder, namespace: shop}
spec: {podSelector: {}, ingress: [{}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: placeholder, namespace: shop}
spec: {rules: [{host: example.com}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: placeholder, namespace: shop}
addressType: IPv4
endpoints: [{addresses: [192.0.2.1]}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: placeholder, namespace: shop}
spec: {minAvailable: 1, selector: {}}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: placeholder, namespace: shop}
spec: {renewTime: "2020-01-02T03:04:05.000006Z"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: placeholder, namespace: shop}
rules: [{verbs: [get], apiGroups: [""], resources: [pods]}]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: placeholder}
provisioner: example.com/disk
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: placeholder}
handler: runc
overhead: {podFixed: {cpu: 1000m}}
scheduling: {}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: placeholder, namespace: shop}
spec: {devices: {requests: [{name: a, exactly: {deviceClassName: gpu}}]}}
---
apiVersion: example.com/v1
kind: Widget
metadata: {name: placeholder, namespace: shop}
spec: {ratio: 0.5, tags: [], extra: {}, anything: {a: [1, {}]}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: placeholder.example.org, annotations: {}}
spec:
  group: example.org
  names: {kind: Gadget, plural: placeholder, shortNames: []}
  scope: Cluster
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, required: [], properties: {a: {type: number, maximum: 2.0, enum: []}, b: {type: object, properties: {}}}}}}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.placeholder.example.org, finalizers: []}
spec: {group: placeholder.example.org, version: v1, groupPriorityMinimum: 1, versionPriority: 1, caBundle: ""}
