# A library of validating policies for Pods, in the styles that public libraries use. The benchmarks bind them.
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: known-registries-params, namespace: default}
  data: {registries: "registry.example.com,ghcr.io,quay.io,docker.io"}
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: largest-memory-request-params, namespace: default}
  data: {memory: 8Gi}
- <<: &policy {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy}
  metadata: {name: no-privileged}
  spec:
    matchConstraints: &pods {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]}
    variables: &containers
    - {name: containers, expression: "object.spec.containers + object.spec.?initContainers.orValue([])"}
    validations:
    - expression: "variables.containers.all(c, !c.?securityContext.?privileged.orValue(false))"
      message: privileged containers are not allowed
- <<: *policy
  metadata: {name: no-host-namespaces}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "!object.spec.?hostNetwork.orValue(false) && !object.spec.?hostPID.orValue(false) && !object.spec.?hostIPC.orValue(false)"
      message: host namespaces are not allowed
- <<: *policy
  metadata: {name: no-host-paths}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "!has(object.spec.volumes) || object.spec.volumes.all(v, !has(v.hostPath))"
      message: hostPath volumes are not allowed
- <<: *policy
  metadata: {name: no-host-ports}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, !has(c.ports) || c.ports.all(p, !has(p.hostPort) || p.hostPort == 0))"
      message: host ports are not allowed
- <<: *policy
  metadata: {name: added-capabilities}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: >-
        variables.containers.all(c, c.?securityContext.?capabilities.?add.orValue([]).all(a, a in ['NET_BIND_SERVICE', 'CHOWN', 'SETUID', 'SETGID']))
      message: this capability cannot be added
- <<: *policy
  metadata: {name: default-proc-mount}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, !has(c.securityContext) || !has(c.securityContext.procMount) || c.securityContext.procMount == 'Default')"
      message: procMount must be Default
- <<: *policy
  metadata: {name: safe-sysctls}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "object.spec.?securityContext.?sysctls.orValue([]).all(s, s.name in ['kernel.shm_rmid_forced', 'net.ipv4.ip_local_port_range'])"
      message: only safe sysctls are allowed
- <<: *policy
  metadata: {name: no-unconfined-seccomp}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "([object.spec] + variables.containers).all(s, s.?securityContext.?seccompProfile.?type.orValue('') != 'Unconfined')"
      message: seccomp must not be Unconfined
- <<: *policy
  metadata: {name: apparmor-annotations}
  spec:
    matchConstraints: *pods
    validations:
    - expression: >-
        object.metadata.?annotations.orValue({}).all(k, !k.startsWith('container.apparmor.security.beta.kubernetes.io/') || object.metadata.annotations[k] ==
        'runtime/default')
      message: only the default AppArmor profile is allowed
- <<: *policy
  metadata: {name: volume-types}
  spec:
    matchConstraints: *pods
    validations:
    - expression: >-
        object.spec.?volumes.orValue([]).all(v, has(v.configMap) || has(v.secret) || has(v.emptyDir) || has(v.projected) || has(v.persistentVolumeClaim))
      message: this type of volume is not allowed
- <<: *policy
  metadata: {name: no-latest-tag}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, c.image.contains(':') && !c.image.endsWith(':latest'))"
      message: images need a fixed tag
- <<: *policy
  metadata: {name: known-registries}
  spec:
    matchConstraints: *pods
    paramKind: {apiVersion: v1, kind: ConfigMap}
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, params.data.registries.split(',').exists(r, c.image.startsWith(r + '/')))"
      messageExpression: "'images must come from ' + params.data.registries"
- <<: *policy
  metadata: {name: image-tag-format}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, c.image.matches('^[a-z0-9./-]+(:v?[0-9]+([.][0-9]+)*|@sha256:[a-f0-9]{64})$'))"
      message: tags must be version numbers
- <<: *policy
  metadata: {name: recommended-labels}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "['app.kubernetes.io/name', 'app.kubernetes.io/instance'].all(l, has(object.metadata.labels) && l in object.metadata.labels)"
      message: the recommended labels are missing
- <<: *policy
  metadata: {name: not-in-default-namespace}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "request.namespace != 'default'"
      message: the default namespace is not for workloads
- <<: *policy
  metadata: {name: own-service-account}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "has(object.spec.serviceAccountName) && object.spec.serviceAccountName != 'default'"
      message: use a service account of your own
- <<: *policy
  metadata: {name: resource-requests}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, has(c.resources.requests) && 'cpu' in c.resources.requests && 'memory' in c.resources.requests)"
      message: requests for CPU and memory are required
- <<: *policy
  metadata: {name: largest-memory-request}
  spec:
    matchConstraints: *pods
    paramKind: {apiVersion: v1, kind: ConfigMap}
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, quantity(c.resources.?requests.?memory.orValue('0')).compareTo(quantity(params.data.memory)) <= 0)"
      messageExpression: "'a container can request at most ' + params.data.memory"
- <<: *policy
  metadata: {name: no-plain-secrets}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: >-
        variables.containers.all(c, c.?env.orValue([]).all(e, !has(e.value) || !['PASSWORD', 'SECRET', 'TOKEN'].exists(word,
        e.name.upperAscii().contains(word))))
      message: credentials belong in Secrets
- <<: *policy
  metadata: {name: no-runtime-socket}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, !has(c.volumeMounts) || !c.volumeMounts.exists(m, m.mountPath.endsWith('.sock')))"
      message: sockets cannot be mounted
- <<: *policy
  metadata: {name: no-control-plane-toleration}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "!has(object.spec.tolerations) || object.spec.tolerations.all(t, has(t.key) && t.key != 'node-role.kubernetes.io/control-plane')"
      message: Pods cannot run on the control plane
- <<: *policy
  metadata: {name: no-node-name}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "request.operation != 'CREATE' || !has(object.spec.nodeName) || 'system:masters' in request.userInfo.groups"
      message: the scheduler chooses the node
- <<: *policy
  metadata: {name: system-priority}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "!object.spec.?priorityClassName.orValue('').startsWith('system-') || namespaceObject.metadata.name == 'kube-system'"
      message: system priorities are reserved
- <<: *policy
  metadata: {name: immutable-name-label}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "oldObject == null || object.metadata.labels[?'app.kubernetes.io/name'] == oldObject.metadata.labels[?'app.kubernetes.io/name']"
      message: the name label cannot change
- <<: *policy
  metadata: {name: no-ssh}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, c.?ports.orValue([]).all(p, p.containerPort != 22))"
      message: SSH is not allowed
- <<: *policy
  metadata: {name: container-count}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "size(variables.containers) <= 8"
      messageExpression: "'too many containers: ' + string(size(variables.containers))"
- <<: *policy
  metadata: {name: no-privilege-escalation}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: >-
        variables.containers.all(c, has(c.securityContext) && has(c.securityContext.allowPrivilegeEscalation) && !c.securityContext.allowPrivilegeEscalation)
      message: allowPrivilegeEscalation must be false
- <<: *policy
  metadata: {name: drop-all-capabilities}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, 'ALL' in c.?securityContext.?capabilities.?drop.orValue([]))"
      message: containers must drop all capabilities
- <<: *policy
  metadata: {name: run-as-non-root}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "object.spec.?securityContext.?runAsNonRoot.orValue(false) || variables.containers.all(c, c.?securityContext.?runAsNonRoot.orValue(false))"
      message: runAsNonRoot must be true
- <<: *policy
  metadata: {name: high-user-id}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "object.spec.?securityContext.?runAsUser.orValue(0) >= 10000"
- <<: *policy
  metadata: {name: seccomp-profile}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "object.spec.?securityContext.?seccompProfile.?type.orValue('') in ['RuntimeDefault', 'Localhost']"
      message: a seccomp profile is required
- <<: *policy
  metadata: {name: read-only-root}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, c.?securityContext.?readOnlyRootFilesystem == optional.of(true))"
      messageExpression: >-
        'writable root file system in ' + variables.containers.filter(c, !c.?securityContext.?readOnlyRootFilesystem.orValue(false)).map(c, c.name).join(', ')
- <<: *policy
  metadata: {name: resource-limits}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, has(c.resources.limits) && has(c.resources.limits.memory))"
      messageExpression: "'Pod ' + object.metadata.name + ' needs memory limits'"
- <<: *policy
  metadata: {name: probes}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "object.spec.containers.all(c, has(c.readinessProbe) && has(c.livenessProbe))"
      message: readiness and liveness probes are required
- <<: *policy
  metadata: {name: team-label}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "has(object.metadata.labels) && 'team' in object.metadata.labels"
      messageExpression: "'%s/%s has no label team'.format([request.namespace, object.metadata.name])"
- <<: *policy
  metadata: {name: no-token-mount}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "has(object.spec.automountServiceAccountToken) && !object.spec.automountServiceAccountToken"
- <<: *policy
  metadata: {name: digests-in-production}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "namespaceObject.metadata.labels[?'environment'].orValue('') != 'prod' || variables.containers.all(c, c.image.contains('@sha256:'))"
      message: production images need a digest
- <<: *policy
  metadata: {name: unprivileged-ports}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, !has(c.ports) || c.ports.all(p, p.containerPort >= 1024))"
      message: ports below 1024 are not allowed
- <<: *policy
  metadata: {name: empty-dir-limit}
  spec:
    matchConstraints: *pods
    validations:
    - expression: "!has(object.spec.volumes) || object.spec.volumes.filter(v, has(v.emptyDir)).all(v, has(v.emptyDir.sizeLimit))"
      message: emptyDir volumes need a sizeLimit
- <<: *policy
  metadata: {name: own-registry}
  spec:
    matchConstraints: *pods
    variables: *containers
    validations:
    - expression: "variables.containers.all(c, c.image.startsWith('registry.example.com/'))"
      messageExpression: "'not mirrored: ' + variables.containers.map(c, c.image).filter(i, !i.startsWith('registry.example.com/')).join(', ')"
