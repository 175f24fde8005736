# Valid objects, which tests name and vary.
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop}
spec: {containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop}
spec: {os: {name: windows}, securityContext: {}, containers: [{name: a, image: "web:1"}]}
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop}
spec: {hostNetwork: true, resources: {limits: {cpu: "2"}}, containers: [{name: a, image: "web:1", resources: {requests: {cpu: "0.0001"}}}], volumes: [{name: v, emptyDir: {}}]}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec: {selector: {app: web}, ports: [{name: http, port: 80}, {name: https, port: 443}]}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec: {type: ExternalName, externalName: example.com}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web, namespace: shop}
immutable: false
---
apiVersion: v1
kind: Secret
metadata: {name: web, namespace: shop}
data: {a: YQ==, b: ""}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: web, namespace: shop}
automountServiceAccountToken: false
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: web, namespace: shop}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1024Mi}}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: web}
spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1024Mi}, csi: {driver: example.com, volumeHandle: a}}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: web, namespace: shop}
spec: {template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}}}
---
apiVersion: v1
kind: LimitRange
metadata: {name: web, namespace: shop}
spec: {limits: [{type: example.com/thing, max: {example.com/size: 1000m}}]}
---
apiVersion: v1
kind: Node
metadata: {name: web}
status: {capacity: {cpu: 4000m}, conditions: [{type: Ready, status: "True", lastHeartbeatTime: "2020-01-02T03:04:05Z"}]}
---
apiVersion: v1
kind: Namespace
metadata: {name: web}
spec: {}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: web, namespace: shop}
spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}}, volumeClaimTemplates: [{metadata: {name: v}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: web, namespace: shop}
spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}}}
---
apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: web, namespace: shop}
data: {b: 1, a: 2}
revision: 1
---
apiVersion: batch/v1
kind: Job
metadata: {name: web, namespace: shop}
spec: {template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Never, containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: web, namespace: shop}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: "web:1"}]}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: web, namespace: shop}
spec: {schedule: "@daily", jobTemplate: {spec: {template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Never, containers: [{name: a, image: "web:1", ports: [{containerPort: 80}, {containerPort: 443}], resources: {limits: {cpu: 1000m, memory: 1.5Gi}}}]}}}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: shop}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 3, behavior: {scaleUp: {}}}
---
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: shop}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 3}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web, namespace: shop}
spec: {podSelector: {}, ingress: [{}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, namespace: shop}
spec: {rules: [{host: example.com}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web, namespace: shop}
addressType: IPv4
endpoints: [{addresses: [192.0.2.1]}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, namespace: shop}
spec: {minAvailable: 1, selector: {}}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: web, namespace: shop}
spec: {renewTime: "2020-01-02T03:04:05.000006Z"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: web, namespace: shop}
rules: [{verbs: [get], apiGroups: [""], resources: [pods]}]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: web}
provisioner: example.com/disk
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: web}
handler: runc
overhead: {podFixed: {cpu: 1000m}}
scheduling: {}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: web, namespace: shop}
spec: {devices: {requests: [{name: a, exactly: {deviceClassName: gpu}}]}}
---
apiVersion: example.com/v1
kind: Widget
metadata: {name: web, namespace: shop}
spec: {ratio: 0.5, tags: [], extra: {}, anything: {a: [1, {}]}}
