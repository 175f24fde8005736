# The public policies of `make corpus`. A repository has a library of validating policies, whose layout validating.go knows, or
# a list of mutating ones. leftOut has reasons by name, which are printed. Paths are relative to the repository's root.
#
# The fields of a mutating policy:
#   name         of its directory, the policy, the binding, and the namespace of its objects
#   file         has a MutatingAdmissionPolicy or Kyverno's MutatingPolicy, and may have a binding. Only their specs are kept,
#                without Kyverno's fields autogen and evaluation
#   changes      FIELD=VALUE for the policy; null removes a field
#   crds, setup  files and objects that must exist before the policy
#   objectFiles  files with objects that the policy changes. The default is the resources of .kyverno-test beside the file
#   objects      celgate's own objects, for a policy without usable test objects
#   case         makes the requests patches of the stored objects

- repository: kubescape/cel-admission-library
  commit: fc2fb67f3def145dc74d182f0e2ae676a03c05c5
  license: Apache-2.0
  library: kubescape

- repository: kolteq/validating-admission-policies-pss
  commit: d4aa775199f8183370b0efd127a111a713a9f4ef
  license: Apache-2.0
  library: pod-security-standards

- repository: kyverno/policies
  commit: b9c4317ce02256dc66118e08bb3e9345e7bfce5c
  license: Apache-2.0
  mutating:
  - name: kyverno-add-apparmor-annotations
    file: psp-migration-mpol/add-apparmor/add-apparmor.yaml
    objects: # the policy fails for the Pods of its test, which have no annotations
    - {apiVersion: v1, kind: Pod, metadata: {name: web, annotations: {team: web}}, spec: {containers: [{name: web, image: 'registry.example.com/web:1.0'}]}}
  - {name: kyverno-add-capabilities, file: psp-migration-mpol/add-capabilities/add-capabilities.yaml}
  - {name: kyverno-add-castai-removal-disabled, file: castai-mpol/add-castai-removal-disabled/add-castai-removal-disabled.yaml}
  - {name: kyverno-add-certificates-volume, file: other-mpol/add-certificates-volume/add-certificates-volume.yaml}
  - {name: kyverno-add-default-resources, file: other-mpol/add-default-resources/add-default-resources.yaml}
  - {name: kyverno-add-default-securitycontext, file: other-mpol/add-default-securitycontext/add-default-securitycontext.yaml}
  - {name: kyverno-add-env-vars-from-cm, file: other-mpol/add-env-vars-from-cm/add-env-vars-from-cm.yaml}
  - {name: kyverno-add-image-as-env-var, file: other-mpol/add-image-as-env-var/add-image-as-env-var.yaml}
  - {name: kyverno-add-imagepullsecrets, file: other-mpol/add-imagepullsecrets/add-imagepullsecrets.yaml}
  - {name: kyverno-add-karpenter-daemonset-priority-class, file: karpenter-mpol/add-karpenter-daemonset-priority-class/add-karpenter-daemonset-priority-class.yaml}
  - {name: kyverno-add-karpenter-donot-evict, file: karpenter-mpol/add-karpenter-donot-evict/add-karpenter-donot-evict.yaml}
  - {name: kyverno-add-ndots, file: other-mpol/add-ndots/add-ndots.yaml}
  - {name: kyverno-add-nodeselector, file: other-mpol/add-nodeSelector/add-nodeSelector.yaml}
  - {name: kyverno-add-pod-priorityclassname, file: other-mpol/add-pod-priorityclassname/add-pod-priorityclassname.yaml}
  - {name: kyverno-add-pod-proxies, file: other-mpol/add-pod-proxies/add-pod-proxies.yaml}
  - {name: kyverno-add-psa-labels, file: psa-mpol/add-psa-labels/add-psa-labels.yaml}
  - name: kyverno-add-runtimeclassname
    file: psp-migration-mpol/add-runtimeClassName/add-runtimeClassName.yaml
    setup: [{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: prodclass}, handler: runc}]
  - {name: kyverno-add-safe-to-evict, file: best-practices-mpol/add-safe-to-evict/add-safe-to-evict.yaml}
  - {name: kyverno-add-tolerations, file: other-mpol/add-tolerations/add-tolerations.yaml}
  - name: kyverno-add-ttl-jobs
    file: other-mpol/add-ttl-jobs/add-ttl-jobs.yaml
    changes: ['spec.matchConditions.[0].name=no-ttl'] # Kubernetes allows no spaces in the name
  - {name: kyverno-add-volume, file: other-mpol/add-volume-deployment/add-volume-deployment.yaml}
  - name: kyverno-always-pull-images
    file: other-mpol/always-pull-images/always-pull-images.yaml
    objects: # the Pods of its test have the pull policy Always by default
    - {apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: 'registry.example.com/web:1.0'}]}}
  - name: kyverno-backup-all-volumes
    file: velero-mpol/backup-all-volumes/backup-all-volumes.yaml
    setup: [{apiVersion: v1, kind: Namespace, metadata: {name: kyverno-backup-all-volumes, labels: {velero-backup-pvc: 'true'}}}]
  - name: kyverno-disable-automountserviceaccounttoken
    file: other-mpol/disable-automountserviceaccounttoken/disable-automountserviceaccounttoken.yaml
    changes: ['spec.matchConstraints.resourceRules.[0].resourceNames=null'] # so that it applies to accounts of any name
  - name: kyverno-disable-service-discovery
    file: other-mpol/disable-service-discovery/disable-service-discovery.yaml
    objectFiles: [other-mpol/disable-service-discovery/.chainsaw-test/pods.yaml]
  - {name: kyverno-inject-sidecar, file: other-mpol/inject-sidecar-deployment/inject-sidecar-deployment.yaml}
  - name: kyverno-label-nodes-cri
    file: other-mpol/label-nodes-cri/label-nodes-cri.yaml
    objects: [{apiVersion: v1, kind: Node, metadata: {name: worker}, status: {nodeInfo: {containerRuntimeVersion: 'containerd://2.1.0'}}}]
  - {name: kyverno-log4shell-mitigation, file: other-mpol/mitigate-log4shell/mitigate-log4shell.yaml}
  - {name: kyverno-mutate-termination-grace-period-second, file: other-mpol/mutate-large-termination-gps/mutate-large-termination-gps.yaml}
  - {name: kyverno-prepend-registry, file: other-mpol/prepend-image-registry/prepend-image-registry.yaml}
  - {name: kyverno-set-karpenter-non-cpu-limits, file: karpenter-mpol/set-karpenter-non-cpu-limits/set-karpenter-non-cpu-limits.yaml}
  - {name: kyverno-spread-pods, file: other-mpol/spread-pods-across-topology/spread-pods-across-topology.yaml}
  - name: kyverno-update-image-tag
    file: other-mpol/update-image-tag/update-image-tag.yaml
    objectFiles: [other-mpol/update-image-tag/.chainsaw-test/deploy.yaml]

- repository: projectcalico/calico
  commit: 87c15906f20c4ca1fda55af92295e7678b0cc0b2
  license: Apache-2.0
  mutating:
  - name: calico-policytypes
    file: api/admission/networkpolicy.mutatingadmissionpolicy.yaml
    crds: [api/config/crd/projectcalico.org_networkpolicies.yaml]
    objects: &networkPolicies
    - apiVersion: projectcalico.org/v3
      kind: NetworkPolicy
      metadata: {name: database}
      spec:
        selector: app == 'postgres'
        ingress: [{action: Allow, protocol: TCP, source: {selector: app == 'payments'}, destination: {ports: [5432]}}]
  - name: calico-tierlabel
    file: api/admission/tierlabel.mutatingadmissionpolicy.yaml
    crds: [api/config/crd/projectcalico.org_networkpolicies.yaml]
    objects: *networkPolicies
  leftOut:
    calico-ippool: api/admission/ippool.mutatingadmissionpolicy.yaml is not in this commit
    calico-networkreadytaint: api/admission/nodetaint.mutatingadmissionpolicy.yaml is not in this commit
    calico-strip-cni-annotations: api/admission/cni-annotations/strip-cni-annotations.yaml is not in this commit

- repository: volcano-sh/volcano
  commit: ed72c7c815a9fd547a787134676f73d42e9d049c
  license: Apache-2.0
  mutating:
  - name: volcano-job-mutation-policy
    file: installer/helm/chart/volcano/policy/jobs-mutating.yaml
    crds: [config/crd/volcano/bases/batch.volcano.sh_jobs.yaml]
    objects:
    - apiVersion: batch.volcano.sh/v1alpha1
      kind: Job
      metadata: {name: training}
      spec: {tasks: [{name: worker, replicas: 4, template: {spec: {containers: [{name: worker, image: 'registry.example.com/training:1.0'}]}}}]}
  - name: volcano-pod-mutation-policy
    file: installer/helm/chart/volcano/policy/pods-mutating.yaml
    objects:
    - apiVersion: v1
      kind: Pod
      metadata: {name: training, annotations: {volcano.sh/resource-group: default}}
      spec: # the policy fails without a nodeSelector
        containers: [{name: worker, image: 'registry.example.com/training:1.0'}]
        nodeSelector: {kubernetes.io/os: linux}
  - name: volcano-podgroup-mutation-policy
    file: installer/helm/chart/volcano/policy/podgroups-mutating.yaml
    crds: [config/crd/volcano/bases/scheduling.volcano.sh_podgroups.yaml]
    setup: [{apiVersion: v1, kind: Namespace, metadata: {name: volcano-podgroup-mutation-policy, annotations: {scheduling.volcano.sh/queue-name: gpu}}}]
    objects: [{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: training}, spec: {queue: default, minMember: 4}}]
  - name: volcano-queue-mutation-policy
    file: installer/helm/chart/volcano/policy/queues-mutating.yaml
    crds: [config/crd/volcano/bases/scheduling.volcano.sh_queues.yaml]
    objects:
    - apiVersion: scheduling.volcano.sh/v1beta1
      kind: Queue
      metadata: {name: gpu, annotations: {volcano.sh/hierarchy: science/gpu, volcano.sh/hierarchy-weights: 2/1}}
      spec: {capability: {cpu: '64'}}

- repository: gardener/gardener
  commit: b312835d1784c3628983205c05452b2eaa95b645
  license: Apache-2.0
  mutating:
  - name: gardener-node-status-capacity
    file: dev-setup/kind/node-status-capacity/mutatingadmissionpolicy.yaml
    objects: [{apiVersion: v1, kind: Node, metadata: {name: kind-worker}, status: {capacity: {cpu: '2', memory: 8Gi, pods: '110'}}}]
    case: {subresource: status, update: {status: {capacity: {memory: 16Gi}}}}

- repository: kubernetes-sigs/kueue
  commit: ff69552e79ad21652c36caa97038382e55625cf7
  license: Apache-2.0
  mutating:
  - name: kueue-clear-nominated-cluster-names
    file: config/components/map/manifests.yaml
    crds: [config/components/crd/bases/kueue.x-k8s.io_workloads.yaml]
    objects:
    - apiVersion: kueue.x-k8s.io/v1beta2
      kind: Workload
      metadata: {name: training}
      spec: {podSets: [{name: main, count: 4, template: {spec: {containers: [{name: worker, image: 'registry.example.com/training:1.0'}]}}}]}
      status: {nominatedClusterNames: [worker-1, worker-2]}
    case: {subresource: status, update: {status: {clusterName: worker-1}}}
