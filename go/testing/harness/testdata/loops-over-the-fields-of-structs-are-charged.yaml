# A loop over a struct has an iteration for each field that is set. Its cost counts even if a later operand decides the result.
# Upstream: pkg/cel/common/valuesschemalesstyped.go.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
    validations:
    - expression: |-
        (object.spec.all(a, object.spec.all(b, object.spec.all(c,
          [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30].all(i, i > 0))))
        && object.spec.schedulerName == 'batch') || !has(object.spec.schedulerName)
namespaces:
- metadata: {name: ns}
requests:
- name: many fields
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: web, namespace: ns}
    spec:
      activeDeadlineSeconds: 60
      affinity: {}
      automountServiceAccountToken: true
      containers: [{name: app}]
      dnsConfig: {}
      dnsPolicy: Default
      enableServiceLinks: true
      hostIPC: true
      hostNetwork: true
      hostPID: true
      hostUsers: true
      hostname: web
      nodeName: node
      priority: 1
      priorityClassName: low
      restartPolicy: Never
      runtimeClassName: runc
      securityContext: {}
      serviceAccountName: web
      subdomain: shop
      terminationGracePeriodSeconds: 5
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: expression '' [... 432 bytes in all ...]  !has(object.spec.schedulerName)'' resulted in error: operation cancelled: actual cost limit exceeded'
- name: one field
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}, spec: {containers: [{name: app}]}}
  expect: {verdict: allowed}
