# Mutating policies in the styles that public ones use. The benchmarks bind them.
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: labels-from-param-params, namespace: default}
  data: {cluster: west-1, cost-center: "4711"}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: rollouts.example.com}
  spec:
    group: example.com
    scope: Namespaced
    names: {kind: Rollout, plural: rollouts}
    versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, x-kubernetes-preserve-unknown-fields: true}}}}
- <<: &policy {apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicy}
  metadata: {name: team-labels}
  spec:
    <<: &pods
      matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
      reinvocationPolicy: Never
    mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: "Object{metadata: Object.metadata{labels: {'tenant': string(namespaceObject.metadata.labels['tenant']), 'managed': 'true'}}}"
- <<: *policy
  metadata: {name: labels-from-param}
  spec:
    <<: *pods
    paramKind: {apiVersion: v1, kind: ConfigMap}
    mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: "Object{metadata: Object.metadata{labels: params.data}}"
- <<: *policy
  metadata: {name: creator-annotation}
  spec:
    <<: *pods
    mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: "[JSONPatch{op: 'add', path: '/metadata/annotations/' + jsonpatch.escapeKey('example.com/creator'), value: request.userInfo.username}]"
- <<: *policy
  metadata: {name: copy-name-label}
  spec:
    <<: *pods
    mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: "[JSONPatch{op: 'copy', from: '/metadata/labels/app.kubernetes.io~1name', path: '/metadata/labels/app'}]"
- <<: *policy
  metadata: {name: default-seccomp}
  spec:
    <<: *pods
    matchConditions:
    - name: needed
      expression: "!object.spec.?securityContext.?seccompProfile.hasValue()"
    mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: >-
          Object{spec: Object.spec{securityContext: Object.spec.securityContext{seccompProfile: Object.spec.securityContext.seccompProfile{type:
          'RuntimeDefault'}}}}
- <<: *policy
  metadata: {name: default-limits}
  spec:
    <<: *pods
    mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: >-
          Object{spec: Object.spec{containers: object.spec.containers.filter(c, !has(c.resources.limits)).map(c, Object.spec.containers{name: c.name, resources:
          Object.spec.containers.resources{limits: {'memory': '2Gi'}}})}}
- <<: *policy
  metadata: {name: registry-mirror}
  spec:
    <<: *pods
    mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: >-
          Object{spec: Object.spec{ containers: object.spec.containers.map(c, Object.spec.containers{name: c.name, image: c.image.replace('docker.io/',
          'mirror.example.com/')}), initContainers: object.spec.?initContainers.orValue([]).map(c, Object.spec.initContainers{name: c.name, image:
          c.image.replace('docker.io/', 'mirror.example.com/')})}}
- <<: *policy
  metadata: {name: spot-toleration}
  spec:
    <<: *pods
    mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          (has(object.spec.tolerations) ? [] : [JSONPatch{op: 'add', path: '/spec/tolerations', value: []}]) +
          [JSONPatch{op: 'add', path: '/spec/tolerations/-', value: {'key': 'spot', 'operator': 'Exists', 'effect': 'NoSchedule'}}]
- <<: *policy
  metadata: {name: no-escalation}
  spec:
    <<: *pods
    mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          lists.range(size(object.spec.containers)).map(i, !has(object.spec.containers[i].securityContext) ? JSONPatch{op: 'add', path:
          '/spec/containers/' + string(i) + '/securityContext', value: {'allowPrivilegeEscalation': false}} : null).filter(p, p != null)
- <<: *policy
  metadata: {name: trace-endpoint}
  spec:
    <<: *pods
    mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          object.spec.containers.transformList(i, c, JSONPatch{op: 'add', path: '/spec/containers/' + string(i) + '/env/-', value: {'name': 'OTEL_SERVICE_NAME',
          'value': string(c.name)}})
- <<: *policy
  metadata: {name: remove-setting}
  spec:
    <<: &deployments
      matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]}
      reinvocationPolicy: Never
    mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          [JSONPatch{op: 'replace', path: '/spec/template/spec/containers/0/env', value: object.spec.template.spec.containers[0].env.filter(e,
          !e.name.endsWith('_SETTING_1'))}]
- <<: *policy
  metadata: {name: inject-agent}
  spec:
    <<: *deployments
    matchConditions:
    - name: needed
      expression: "object.spec.template.spec.containers.all(c, c.name != 'agent')"
    mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: >-
          Object{spec: Object.spec{template: Object.spec.template{spec: Object.spec.template.spec{ containers: [Object.spec.template.spec.containers{name:
          'agent', image: 'registry.example.com/agent:2.1', volumeMounts: [Object.spec.template.spec.containers.volumeMounts{name: 'agent', mountPath:
          '/run/agent'}]}], volumes: [Object.spec.template.spec.volumes{name: 'agent', emptyDir: Object.spec.template.spec.volumes.emptyDir{medium:
          'Memory'}}]}}}}
- <<: *policy
  metadata: {name: least-replicas}
  spec:
    <<: *deployments
    mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: "object.spec.replicas < 2 ? Object{spec: Object.spec{replicas: 2}} : Object{}"
- <<: *policy
  metadata: {name: rollout-owner}
  spec:
    <<: &rollouts
      matchConstraints: {resourceRules: [{apiGroups: [example.com], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [rollouts]}]}
      reinvocationPolicy: Never
    mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: "Object{metadata: Object.metadata{labels: {'tenant': namespaceObject.metadata.labels['tenant']}}}"
- <<: *policy
  metadata: {name: rollout-strategy}
  spec:
    <<: *rollouts
    mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: "has(object.spec.strategy) ? [] : [JSONPatch{op: 'add', path: '/spec/strategy', value: {'steps': [10, 50, 100]}}]"
