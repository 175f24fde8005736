# Valid objects on which policies are tried. The server adds its defaults. Each kind has one with as few fields as it may
# have, which proves that the others are optional.

# Specs of pods. Each makes a Pod and one object of each kind that has a template for pods.
pods:
- spec:
    automountServiceAccountToken: false
    containers: [{name: app, image: nginx}]
# Optional structures are there, and have no optional fields.
- spec:
    securityContext: {seLinuxOptions: {}, windowsOptions: {}}
    affinity: {}
    volumes: [{name: data, emptyDir: {}}, {name: config, configMap: {name: config}}]
    initContainers:
    - {name: init, image: busybox, env: [{name: A}], ports: [{containerPort: 79}], volumeMounts: [{name: data, mountPath: /data}]}
    - name: sidecar
      image: busybox
      restartPolicy: Always
      securityContext: {capabilities: {}, seLinuxOptions: {}, windowsOptions: {}}
      livenessProbe: {exec: {command: ["true"]}}
      readinessProbe: {httpGet: {port: 80}}
      startupProbe: {tcpSocket: {port: 80}}
      lifecycle: {postStart: {exec: {command: ["true"]}}, preStop: {httpGet: {port: 80}}}
    containers:
    - {name: app, image: nginx, securityContext: {}, lifecycle: {}, env: [{name: A}], ports: [{containerPort: 80}], volumeMounts: [{name: data, mountPath: /data}]}
    - name: handlers
      image: nginx
      securityContext: {capabilities: {}, seLinuxOptions: {}, windowsOptions: {}}
      livenessProbe: {httpGet: {port: 80}}
      readinessProbe: {tcpSocket: {port: 80}}
      startupProbe: {exec: {command: ["true"]}}
      lifecycle: {postStart: {httpGet: {port: 80}}, preStop: {tcpSocket: {port: 80}}}
# Most policies deny this one. Pods of jobs have the finalizer.
- finalizers: [batch.kubernetes.io/job-tracking]
  spec:
    hostNetwork: true
    hostPID: true
    hostIPC: true
    securityContext: {runAsUser: 0, runAsNonRoot: false, sysctls: [{name: vm.swappiness, value: "1"}], seccompProfile: {type: Unconfined}, appArmorProfile: {type: Unconfined}, seLinuxOptions: {type: custom_t, user: sysadm_u, role: sysadm_r}}
    volumes: [{name: host, hostPath: {path: /}}]
    initContainers:
    - {name: init, image: "example.com/init:latest", securityContext: {privileged: true}}
    containers:
    - name: app
      image: example.com/app:latest
      ports: [{containerPort: 22, hostPort: 22}]
      volumeMounts: [{name: host, mountPath: /host}]
      securityContext: {privileged: true, allowPrivilegeEscalation: true, runAsUser: 0, runAsNonRoot: false, procMount: Default, capabilities: {add: [SYS_ADMIN]}, seccompProfile: {type: Unconfined}, appArmorProfile: {type: Unconfined}, seLinuxOptions: {type: custom_t, user: sysadm_u, role: sysadm_r}}

objects:
- {apiVersion: v1, kind: ConfigMap}
- {apiVersion: v1, kind: ConfigMap, data: {key: value}}
- {apiVersion: v1, kind: Secret}
- {apiVersion: v1, kind: Secret, type: kubernetes.io/basic-auth, data: {username: YQ==}}
- {apiVersion: v1, kind: ServiceAccount}
- {apiVersion: v1, kind: Namespace}
- {apiVersion: v1, kind: Node}
- {apiVersion: v1, kind: Service, spec: {ports: [{port: 80}]}}
- {apiVersion: v1, kind: Service, spec: {type: ExternalName, externalName: example.com}}
- {apiVersion: v1, kind: Service, spec: {type: LoadBalancer, ports: [{port: 80}]}}
- {apiVersion: v1, kind: Endpoints}
- {apiVersion: v1, kind: LimitRange, spec: {limits: []}}
- {apiVersion: v1, kind: ResourceQuota}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {finalizers: [kubernetes.io/pvc-protection]}
  spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 10Ti}}}
- apiVersion: v1
  kind: PersistentVolume
  metadata: {finalizers: [kubernetes.io/pv-protection]}
  spec: {accessModes: [ReadWriteMany], capacity: {storage: 10Ti}, hostPath: {path: /data}}
- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, spec: {maxReplicas: 1, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: app}}}
- {apiVersion: networking.k8s.io/v1, kind: Ingress, spec: {defaultBackend: {service: {name: app, port: {number: 80}}}}}
- {apiVersion: networking.k8s.io/v1, kind: Ingress, spec: {rules: [{http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]}}
- {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, spec: {podSelector: {}}}
- {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, spec: {podSelector: {}, ingress: [{}], egress: [{}]}}
- {apiVersion: policy/v1, kind: PodDisruptionBudget}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, rules: []}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, rules: [{verbs: [get], apiGroups: [""], resources: [pods]}]}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, rules: []}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, rules: [{verbs: [get], nonResourceURLs: [/metrics]}]}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
  subjects: [{kind: ServiceAccount, name: default, namespace: default}, {kind: Group, name: "system:authenticated", apiGroup: rbac.authorization.k8s.io}]
- {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: view}}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
  subjects: [{kind: ServiceAccount, name: default, namespace: default}, {kind: Group, name: "system:authenticated", apiGroup: rbac.authorization.k8s.io}]
- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}}
- {apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: example.com/disk}
- {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, value: 1}
# A node that cannot renew its lease is taken for dead.
- {apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {namespace: kube-node-lease}, spec: {holderIdentity: example}}
