# These expressions read a list only to search for a string. The core needs the list's strings then, not only its length.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "'keep' in object.metadata.finalizers"}
    - {expression: "!('keep' in object.metadata.finalizers)"}
    - {expression: "object.spec.containers.all(c, !('NET_ADMIN' in c.securityContext.capabilities.add))"}
    - {expression: "object.spec.containers.exists(c, 'SYS_TIME' in c.securityContext.capabilities.add)"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns}
requests:
- name: what is there
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: web, namespace: ns, finalizers: [other, keep]}
    spec: {containers: [{name: a, securityContext: {capabilities: {add: [SYS_TIME, NET_ADMIN]}}}]}
  expect:
    verdict: allowed
    failures:
    - 'p/b 1 [Audit]: failed expression: !(''keep'' in object.metadata.finalizers)'
    - 'p/b 2 [Audit]: failed expression: object.spec.containers.all(c, !(''NET_ADMIN'' in c.securityContext.capabilities.add))'
- name: what is not there
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: web, namespace: ns, finalizers: [other]}
    spec: {containers: [{name: a, securityContext: {capabilities: {add: [CHOWN]}}}]}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: failed expression: ''keep'' in object.metadata.finalizers'
    - 'p/b 3 [Audit]: failed expression: object.spec.containers.exists(c, ''SYS_TIME'' in c.securityContext.capabilities.add)'
