# Each workload has the label app with its name. That of a workload whose Pod is not created begins with "denied".
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: deployment-plain, namespace: shop}
spec:
  selector: {matchLabels: {app: deployment-plain}}
  template:
    metadata: {labels: {app: deployment-plain}}
    spec: {containers: [{name: main, image: shop}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: deployment-rich, namespace: shop, labels: {tier: web}, annotations: {owner: shop}}
spec:
  replicas: 3
  minReadySeconds: 5
  selector: {matchLabels: {app: deployment-rich}}
  template:
    metadata: {labels: {app: deployment-rich}, annotations: {note: "<a&b>"}, finalizers: [example.com/hold]}
    spec: {serviceAccountName: robot, priorityClassName: high, volumes: [{name: data, emptyDir: {sizeLimit: 0.5Gi}}, {name: cache, emptyDir: {}}], tolerations: [{operator: Exists}],
      initContainers: [{name: first, image: busybox, env: []}],
      containers: [{name: main, image: "shop:1", ports: [{containerPort: 80}], resources: {requests: {cpu: 0.25, memory: 1024Ki}}}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: deployment-recreate, namespace: shop}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: deployment-recreate}}
  template:
    metadata: {labels: {app: deployment-recreate}}
    spec: {containers: [{name: main, image: shop}]}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: replicaset, namespace: shop}
spec:
  selector: {matchLabels: {app: replicaset}}
  template:
    metadata: {labels: {app: replicaset}, annotations: {note: "<a&b>"}, finalizers: [example.com/hold]}
    spec: {serviceAccountName: robot, priorityClassName: high, volumes: [{name: data, emptyDir: {sizeLimit: 0.5Gi}}, {name: cache, emptyDir: {}}], tolerations: [{operator: Exists}],
      initContainers: [{name: first, image: busybox, env: []}],
      containers: [{name: main, image: "shop:1", ports: [{containerPort: 80}], resources: {requests: {cpu: 0.25, memory: 1024Ki}}}]}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: replicationcontroller, namespace: shop}
spec:
  selector: {app: replicationcontroller}
  template:
    metadata: {labels: {app: replicationcontroller}, annotations: {note: "<a&b>"}, finalizers: [example.com/hold]}
    spec: {serviceAccountName: robot, priorityClassName: high, volumes: [{name: data, emptyDir: {sizeLimit: 0.5Gi}}, {name: cache, emptyDir: {}}], tolerations: [{operator: Exists}],
      initContainers: [{name: first, image: busybox, env: []}],
      containers: [{name: main, image: "shop:1", ports: [{containerPort: 80}], resources: {requests: {cpu: 0.25, memory: 1024Ki}}}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: statefulset-plain, namespace: shop}
spec:
  selector: {matchLabels: {app: statefulset-plain}}
  template:
    metadata: {labels: {app: statefulset-plain}}
    spec: {tolerations: [], containers: [{name: main, image: shop}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: statefulset-rich, namespace: shop}
spec:
  serviceName: db
  ordinals: {start: 5}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  selector: {matchLabels: {app: statefulset-rich}}
  template:
    metadata: {labels: {app: statefulset-rich}, annotations: {note: "<a&b>"}, finalizers: [example.com/hold]}
    spec: {serviceAccountName: robot, priorityClassName: high, volumes: [{name: data, emptyDir: {sizeLimit: 0.5Gi}}, {name: cache, emptyDir: {}}], tolerations: [{operator: Exists}],
      initContainers: [{name: first, image: busybox, env: []}],
      containers: [{name: main, image: "shop:1", ports: [{containerPort: 80}], resources: {requests: {cpu: 0.25, memory: 1024Ki}}}]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: daemonset-rich, namespace: shop}
spec:
  selector: {matchLabels: {app: daemonset-rich}}
  template:
    metadata: {labels: {app: daemonset-rich}, annotations: {note: "<a&b>"}, finalizers: [example.com/hold]}
    spec: {serviceAccountName: robot, priorityClassName: high, volumes: [{name: data, emptyDir: {sizeLimit: 0.5Gi}}, {name: cache, emptyDir: {}}], tolerations: [{operator: Exists}],
      initContainers: [{name: first, image: busybox, env: []}],
      containers: [{name: main, image: "shop:1", ports: [{containerPort: 80}], resources: {requests: {cpu: 0.25, memory: 1024Ki}}}]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: daemonset-host, namespace: shop}
spec:
  selector: {matchLabels: {app: daemonset-host}}
  template:
    metadata: {labels: {app: daemonset-host}}
    spec: {hostNetwork: true, tolerations: [{key: node.kubernetes.io/not-ready, operator: Exists, effect: NoSchedule}],
      affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: gpu, operator: DoesNotExist}]}]}}},
      containers: [{name: main, image: shop}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: job-plain, namespace: shop}
spec:
  template:
    metadata: {labels: {app: job-plain}}
    spec: {restartPolicy: Never, containers: [{name: main, image: shop}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: job-indexed, namespace: shop}
spec:
  completionMode: Indexed
  completions: 1
  backoffLimitPerIndex: 1
  template:
    metadata: {labels: {app: job-indexed}, annotations: {note: "<a&b>"}, finalizers: [example.com/hold]}
    spec: {restartPolicy: Never, serviceAccountName: robot, priorityClassName: high, volumes: [{name: data, emptyDir: {sizeLimit: 0.5Gi}}, {name: cache, emptyDir: {}}], tolerations: [{operator: Exists}],
      initContainers: [{name: first, image: busybox, env: []}],
      containers: [{name: main, image: "shop:1", ports: [{containerPort: 80}], resources: {requests: {cpu: 0.25, memory: 1024Ki}}}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: job-manual, namespace: shop}
spec:
  manualSelector: true
  selector: {matchLabels: {app: job-manual}}
  template:
    metadata: {labels: {app: job-manual}}
    spec: {restartPolicy: Never, containers: [{name: main, image: shop}]}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: cronjob-plain, namespace: shop}
spec:
  schedule: "0 0 * * *"
  jobTemplate:
    metadata: {labels: {team: shop}, annotations: {note: nightly}}
    spec:
      template:
        metadata: {labels: {app: cronjob-plain}}
        spec: {restartPolicy: Never, containers: [{name: main, image: shop}]}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: cronjob-zone, namespace: shop}
spec:
  schedule: "0 0 * * *"
  timeZone: Asia/Kolkata
  jobTemplate:
    metadata: {labels: {team: shop}, annotations: {note: nightly}}
    spec:
      template:
        metadata: {labels: {app: cronjob-zone}, annotations: {note: "<a&b>"}, finalizers: [example.com/hold]}
        spec: {restartPolicy: Never, serviceAccountName: robot, priorityClassName: high, volumes: [{name: data, emptyDir: {sizeLimit: 0.5Gi}}, {name: cache, emptyDir: {}}], tolerations: [{operator: Exists}],
          initContainers: [{name: first, image: busybox, env: []}],
          containers: [{name: main, image: "shop:1", ports: [{containerPort: 80}], resources: {requests: {cpu: 0.25, memory: 1024Ki}}}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: denied-by-pod-security, namespace: strict}
spec:
  selector: {matchLabels: {app: denied-by-pod-security}}
  template:
    metadata: {labels: {app: denied-by-pod-security}}
    spec: {containers: [{name: main, image: shop}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: denied-replicaset, namespace: shop, annotations: {owner: shop}}
spec:
  replicas: 3
  selector: {matchLabels: {app: denied-replicaset}}
  template:
    metadata: {labels: {app: denied-replicaset, deny: ReplicaSet}}
    spec: {containers: [{name: main, image: shop}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: denied-pod, namespace: shop}
spec:
  selector: {matchLabels: {app: denied-pod}}
  template:
    metadata: {labels: {app: denied-pod, deny: Pod}}
    spec: {containers: [{name: main, image: shop}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: denied-claim, namespace: shop}
spec:
  volumeClaimTemplates: [{metadata: {name: data, labels: {deny: PersistentVolumeClaim}}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  selector: {matchLabels: {app: denied-claim}}
  template:
    metadata: {labels: {app: denied-claim}}
    spec: {containers: [{name: main, image: shop}]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: denied-daemon, namespace: shop}
spec:
  selector: {matchLabels: {app: denied-daemon}}
  template:
    metadata: {labels: {app: denied-daemon, deny: Pod}}
    spec: {tolerations: [{operator: Exists}], containers: [{name: main, image: shop}]}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: denied-job, namespace: shop}
spec:
  schedule: "0 0 * * *"
  jobTemplate:
    metadata: {labels: {team: shop, deny: Job}, annotations: {note: nightly}}
    spec:
      template:
        metadata: {labels: {app: denied-job, deny: Job}}
        spec: {restartPolicy: Never, containers: [{name: main, image: shop}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: denied-account, namespace: shop}
spec:
  template:
    metadata: {labels: {app: denied-account}}
    spec: {restartPolicy: Never, serviceAccountName: missing, containers: [{name: main, image: shop}]}
