# T25: The declaration of namespaceObject does not fit its values. `UID` compiles but is missing, and `uid` does not
# compile. Timestamps are strings, required fields may be absent, and all metadata can be read.
# Upstream: admission/plugin/cel/compile.go, BuildNamespaceType.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "namespaceObject.metadata.UID == 'u-1'"}
    - {expression: "namespaceObject.metadata.uid == 'u-1'"}
    - {expression: "dyn(namespaceObject).metadata.uid == 'x'"}
    - {expression: "string(namespaceObject.metadata.creationTimestamp) == 'x'"}
    - {expression: "namespaceObject.status.phase == 'Active'"}
    - {expression: "has(namespaceObject.status.phase)"}
    - {expression: "kubernetes.Namespace{} == namespaceObject"}
    - {expression: "has(namespaceObject.metadata.generateName)"}
    - {expression: "namespaceObject.metadata.labels['env'] == 'dev'"}
    - {expression: "namespaceObject.metadata.annotations['a'] == 'c'"}
    - {expression: "namespaceObject.metadata.finalizers == ['x']"}
    - {expression: "namespaceObject.spec.finalizers == ['x']"}
    - {expression: "object.metadata.annotations['k'] == 'w'"}
    - {expression: "object.metadata.uid == 'w'"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, uid: u-1, labels: {env: prod}, annotations: {a: b}, finalizers: [f], creationTimestamp: "2024-01-02T03:04:05Z"}
  spec: {finalizers: [kubernetes]}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, uid: u-2, annotations: {k: v}}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: expression ''namespaceObject.metadata.UID == ''u-1'''' resulted in error: no such key: UID'
    - "p/b 1 [Audit]: compilation error: compilation failed: ERROR: <input>:1:25: undefined field 'uid'\n | namespaceObject.metadata.uid == 'u-1'\n | ........................^"
    - 'p/b 2 [Audit]: failed expression: dyn(namespaceObject).metadata.uid == ''x'''
    - 'p/b 3 [Audit]: expression ''string(namespaceObject.metadata.creationTimestamp) == ''x'''' resulted in error: no such overload: string(string)'
    - 'p/b 4 [Audit]: expression ''namespaceObject.status.phase == ''Active'''' resulted in error: no such key: phase'
    - 'p/b 5 [Audit]: failed expression: has(namespaceObject.status.phase)'
    - 'p/b 6 [Audit]: expression ''kubernetes.Namespace{} == namespaceObject'' resulted in error: unknown type ''kubernetes.Namespace'''
    - 'p/b 7 [Audit]: failed expression: has(namespaceObject.metadata.generateName)'
    - 'p/b 8 [Audit]: failed expression: namespaceObject.metadata.labels[''env''] == ''dev'''
    - 'p/b 9 [Audit]: failed expression: namespaceObject.metadata.annotations[''a''] == ''c'''
    - 'p/b 10 [Audit]: failed expression: namespaceObject.metadata.finalizers == [''x'']'
    - 'p/b 11 [Audit]: failed expression: namespaceObject.spec.finalizers == [''x'']'
    - 'p/b 12 [Audit]: failed expression: object.metadata.annotations[''k''] == ''w'''
    - 'p/b 13 [Audit]: failed expression: object.metadata.uid == ''w'''
