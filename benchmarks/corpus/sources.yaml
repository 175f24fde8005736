# The public policies of `make corpus`. Paths are relative to the root of their source.
#
# The fields of a source:
#   repository, commit  on GitHub
#   module, sum         instead, a Go module with its checksum, as in go.sum
#   library             a layout of validating policies that validating.go knows
#   validating          files with Kyverno's ValidatingPolicies, for the directory kyverno. Only their specs are kept, without
#                       Kyverno's fields autogen, evaluation and validationActions
#   mutating            see below
#   pods.files          have Deployments and DaemonSets. real-pods.yaml gets a Pod of each, as validating policies see it
#   pods.gatekeeper     changes with which these Pods satisfy the constraints. They then go to Gatekeeper's pods.yaml, too
#   constraints         samples of Gatekeeper's library, one for each template, and changes for all of them
#   gatekeeper          the directory for the policies that this version of Gatekeeper generates for the constraints above it
#   leftOut             reasons by name, which are printed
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
  validating: # all that match Pods and need none of Kyverno's own functions
  - best-practices-vpol/disallow-cri-sock-mount/disallow-cri-sock-mount.yaml
  - best-practices-vpol/disallow-default-namespace/disallow-default-namespace.yaml
  - best-practices-vpol/disallow-helm-tiller/disallow-helm-tiller.yaml
  - best-practices-vpol/disallow-latest-tag/disallow-latest-tag.yaml
  - best-practices-vpol/require-drop-all/require-drop-all.yaml
  - best-practices-vpol/require-drop-cap-net-raw/require-drop-cap-net-raw.yaml
  - best-practices-vpol/require-labels/require-labels.yaml
  - best-practices-vpol/require-pod-requests-limits/require-pod-requests-limits.yaml
  - best-practices-vpol/require-probes/require-probes.yaml
  - best-practices-vpol/require-ro-rootfs/require-ro-rootfs.yaml
  - best-practices-vpol/restrict-image-registries/restrict-image-registries.yaml
  - other-vpol/allowed-annotations/allowed-annotations.yaml
  - other-vpol/allowed-image-repos/allowed-image-repos.yaml
  - other-vpol/block-cluster-admin-from-ns/block-cluster-admin-from-ns.yaml
  - other-vpol/block-ephemeral-containers/block-ephemeral-containers.yaml
  - other-vpol/check-env-vars/check-env-vars.yaml
  - other-vpol/check-ingress-nginx-controller-version-and-annotation-policy/check-ingress-nginx-controller-version-and-annotation-policy.yaml
  - other-vpol/deny-commands-in-exec-probe/deny-commands-in-exec-probe.yaml
  - other-vpol/disallow-all-secrets/disallow-all-secrets.yaml
  - other-vpol/disallow-secrets-from-env-vars/disallow-secrets-from-env-vars.yaml
  - other-vpol/docker-socket-requires-label/docker-socket-requires-label.yaml
  - other-vpol/enforce-pod-duration/enforce-pod-duration.yaml
  - other-vpol/ensure-readonly-hostpath/ensure-readonly-hostpath.yaml
  - other-vpol/forbid-cpu-limits/forbid-cpu-limits.yaml
  - other-vpol/imagepullpolicy-always/imagepullpolicy-always.yaml
  - other-vpol/limit-containers-per-pod/limit-containers-per-pod.yaml
  - other-vpol/limit-hostpath-vols/limit-hostpath-vols.yaml
  - other-vpol/memory-requests-equal-limits/memory-requests-equal-limits.yaml
  - other-vpol/metadata-match-regex/metadata-match-regex.yaml
  - other-vpol/prevent-bare-pods/prevent-bare-pods.yaml
  - other-vpol/prevent-cr8escape/prevent-cr8escape.yaml
  - other-vpol/require-annotations/require-annotations.yaml
  - other-vpol/require-container-port-names/require-container-port-names.yaml
  - other-vpol/require-emptydir-requests-limits/require-emptydir-requests-limits.yaml
  - other-vpol/require-image-checksum/require-image-checksum.yaml
  - other-vpol/require-non-root-groups/require-non-root-groups.yaml
  - other-vpol/require-pod-priorityclassname/require-pod-priorityclassname.yaml
  - other-vpol/require-qos-burstable/require-qos-burstable.yaml
  - other-vpol/require-qos-guaranteed/require-qos-guaranteed.yaml
  - other-vpol/restrict-annotations/restrict-annotations.yaml
  - other-vpol/restrict-controlplane-scheduling/restrict-controlplane-scheduling.yaml
  - other-vpol/restrict-deprecated-registry/restrict-deprecated-registry.yaml
  - other-vpol/restrict-node-affinity/restrict-node-affinity.yaml
  - other-vpol/restrict-secrets-by-name/restrict-secrets-by-name.yaml
  - other-vpol/restrict-usergroup-fsgroup-id/restrict-usergroup-fsgroup-id.yaml
  - pod-security-vpol/baseline/disallow-capabilities/disallow-capabilities.yaml
  - pod-security-vpol/baseline/disallow-host-namespaces/disallow-host-namespaces.yaml
  - pod-security-vpol/baseline/disallow-host-path/disallow-host-path.yaml
  - pod-security-vpol/baseline/disallow-host-ports/disallow-host-ports.yaml
  - pod-security-vpol/baseline/disallow-host-process/disallow-host-process.yaml
  - pod-security-vpol/baseline/disallow-privileged-containers/disallow-privileged-containers.yaml
  - pod-security-vpol/baseline/disallow-proc-mount/disallow-proc-mount.yaml
  - pod-security-vpol/baseline/disallow-selinux/disallow-selinux.yaml
  - pod-security-vpol/baseline/restrict-seccomp/restrict-seccomp.yaml
  - pod-security-vpol/baseline/restrict-sysctls/restrict-sysctls.yaml
  - pod-security-vpol/restricted/disallow-capabilities-strict/disallow-capabilities-strict.yaml
  - pod-security-vpol/restricted/disallow-privilege-escalation/disallow-privilege-escalation.yaml
  - pod-security-vpol/restricted/require-run-as-non-root-user/require-run-as-non-root-user.yaml
  - pod-security-vpol/restricted/require-run-as-nonroot/require-run-as-nonroot.yaml
  - pod-security-vpol/restricted/restrict-seccomp-strict/restrict-seccomp-strict.yaml
  - pod-security-vpol/restricted/restrict-volume-types/restrict-volume-types.yaml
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

- repository: GoogleCloudPlatform/microservices-demo
  commit: 34ffea9175946982c3088ed84994fe6019ad6e92
  license: Apache-2.0
  pods:
    files: [release/kubernetes-manifests.yaml]
    gatekeeper: [spec.securityContext.seccompProfile.type=RuntimeDefault, spec.securityContext.appArmorProfile.type=RuntimeDefault]

- repository: prometheus-operator/kube-prometheus
  commit: 4d719f1dea8853540b3823ab1fbe6be74a9953b3
  license: Apache-2.0
  pods:
    files:
    - manifests/blackboxExporter-deployment.yaml
    - manifests/grafana-deployment.yaml
    - manifests/kubeStateMetrics-deployment.yaml
    - manifests/nodeExporter-daemonset.yaml
    - manifests/prometheusAdapter-deployment.yaml
    - manifests/prometheusOperator-deployment.yaml

- repository: open-policy-agent/gatekeeper-library
  commit: 5c441fb645f257b2c428fe9aea22da24a94b5bab
  license: Apache-2.0
  constraints:
    changes:
    - >-
      spec.match.excludedNamespaces=["kube-system", "gatekeeper-system", "platform-0", "platform-1", "platform-2", "platform-3",
      "platform-4", "platform-5", "platform-6", "infra-*"]
    samples: # of all templates that have CEL
    - library/general/requiredlabels/samples/all-must-have-owner
    - library/pod-security-policy/allow-privilege-escalation/samples/psp-allow-privilege-escalation-container
    - library/pod-security-policy/apparmor/samples/psp-apparmor
    - library/pod-security-policy/capabilities/samples/psp-capabilities-baseline
    - library/pod-security-policy/forbidden-sysctls/samples/psp-forbidden-sysctls
    - library/pod-security-policy/fsgroup/samples/psp-fsgroup
    - library/pod-security-policy/host-filesystem/samples/psp-host-filesystem
    - library/pod-security-policy/host-namespaces/samples/psp-host-namespace
    - library/pod-security-policy/host-network-ports/samples/psp-host-network-ports
    - library/pod-security-policy/host-probes-lifecycle/samples/psp-host-probes-lifecycle
    - library/pod-security-policy/host-process/samples/psp-host-process
    - library/pod-security-policy/privileged-containers/samples/psp-privileged-container
    - library/pod-security-policy/proc-mount/samples/psp-proc-mount
    - library/pod-security-policy/read-only-root-filesystem/samples/psp-readonlyrootfilesystem
    - library/pod-security-policy/seccomp/samples/psp-seccomp
    - library/pod-security-policy/seccompv2/samples/psp-seccomp-baseline

- repository: open-policy-agent/gatekeeper
  commit: dd8507eb97f5ca24dbee34c95d8e6ffa053cb8a0
  license: Apache-2.0
  gatekeeper: gatekeeper # before 3.24, a glob is not quoted in its pattern

- module: github.com/open-policy-agent/gatekeeper/v3@v3.24.0
  sum: h1:sS8D7K4HQmM2s/IqAz5YFiV7JWThq00LdmP66IqeZUw=
  license: Apache-2.0
  gatekeeper: gatekeeper-3.24
