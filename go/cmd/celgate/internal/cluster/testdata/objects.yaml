# Objects with many fields that an update may add, change or remove, besides those of ../../apiserver/testdata.
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 3
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1}}
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {creationTimestamp: null, labels: {app: shop, version: one}}
    spec:
      nodeSelector: {disk: fast}
      tolerations: [{key: a, operator: Exists}, {key: b, operator: Exists}]
      initContainers: [{name: first, image: init}, {name: second, image: init}]
      containers:
      - name: main
        image: shop:1
        args: [--one, --two]
        env: [{name: A, value: a}, {name: B, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
        ports: [{name: dns, containerPort: 53, protocol: UDP}, {name: http, containerPort: 80}]
        livenessProbe: {httpGet: {path: /, port: 80}}
        resources: {limits: {cpu: 0.5, memory: 1Gi}}
        volumeMounts: [{name: data, mountPath: /data}]
      - {name: side, image: side:1, readinessProbe: {httpGet: {path: /ready, port: 81}}}
      volumes: [{name: data, emptyDir: {}}, {name: config, configMap: {name: settings}}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  parallelism: 2
  activeDeadlineSeconds: 60
  template: {spec: {restartPolicy: Never, containers: [{name: main, image: job}]}}
---
apiVersion: v1
kind: Service
metadata: {name: both}
spec: {type: LoadBalancer, externalTrafficPolicy: Local, selector: {app: dns}, ports: [{name: udp, port: 53, protocol: UDP}, {name: tcp, port: 53}]}
---
apiVersion: v1
kind: Service
metadata: {name: headless}
spec: {clusterIP: None, selector: {app: db}, ports: [{name: db, port: 5432}]}
---
apiVersion: v1
kind: Secret
metadata: {name: frozen}
immutable: true
data: {a: YQ==}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: puller}
secrets: [{name: a}, {name: b}]
imagePullSecrets: [{name: pull}]
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: {name: flow}
spec:
  priorityLevelConfiguration: {name: workload-low}
  rules: [{subjects: [{kind: User, user: {name: nobody}}], nonResourceRules: [{verbs: [get], nonResourceURLs: [/nothing]}]}]
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: local}
spec: {version: v1, groupPriorityMinimum: 100, versionPriority: 10}
---
apiVersion: example.com/v1
kind: Widget
metadata: {name: cart}
spec: {size: 4, colour: green, tags: [x, "y", z], parts: {hub: {weight: 2}, rim: {}}}
