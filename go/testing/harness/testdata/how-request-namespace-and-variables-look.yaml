# Expressions over request, namespaceObject and variables.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*", "*/*"]}]}
    variables:
    - {name: a, expression: "1 + 1"}
    - {name: b, expression: "object.nope.x"}
    - {name: early, expression: "variables.a + 1"}
    - {name: heavy, expression: "[0,1,2,3,4,5,6,7,8,9].all(a, [0,1,2,3,4,5,6,7,8,9].all(b, [0,1,2,3,4,5,6,7,8,9].all(c, [0,1,2,3,4,5,6,7,8,9].all(d, [0,1,2,3,4,5,6,7,8,9].all(e, [0,1,2,3,4,5,6,7,8,9].all(f, a+b+c+d+e+f >= 0))))))"}
    validations:
    - {expression: "namespaceObject.metadata.name == 'ns'"}
    - {expression: "namespaceObject.metadata.labels.env == 'dev'"}
    - {expression: "has(namespaceObject.metadata.generateName)"}
    - {expression: "namespaceObject.metadata.creationTimestamp == timestamp('2024-01-02T03:04:05Z')"}
    - {expression: "string(namespaceObject.metadata.creationTimestamp) == 'x'"}
    - {expression: "namespaceObject.metadata.UID == 'u-1'"}
    - {expression: "namespaceObject.status.phase == 'Terminating'"}
    - {expression: "has(namespaceObject.status.conditions)"}
    - {expression: "namespaceObject.spec.finalizers == ['kubernetes']"}
    - {expression: "namespaceObject == null"}
    - {expression: "dyn(namespaceObject).metadata.uid == 'u-1'"}
    - {expression: "dyn(namespaceObject).kind == 'Namespace'"}
    - {expression: "dyn(namespaceObject).metadata.managedFields.size() == 0"}
    - {expression: "namespaceObject.metadata.annotations['a'] == 'c'"}
    - {expression: "dyn(request).object == null"}
    - {expression: "dyn(request).uid == ''"}
    - {expression: "request.uid == ''"}
    - {expression: "request.kind.kind == 'Widget'"}
    - {expression: "request.resource.resource == 'x'"}
    - {expression: "request.requestKind == request.kind"}
    - {expression: "request.options == null"}
    - {expression: "has(request.options)"}
    - {expression: "has(request.userInfo.extra)"}
    - {expression: "request.userInfo.groups == ['x']"}
    - {expression: "has(request.name)"}
    - {expression: "request.name == 'x'"}
    - {expression: "request.subResource == ''"}
    - {expression: "has(request.subResource)"}
    - {expression: "request.dryRun"}
    - {expression: "request.operation in ['CREATE','DELETE']"}
    - {expression: "request.userInfo.uid == ''"}
    - {expression: "dyn(request.userInfo).extra.size() == 0"}
    - {expression: "variables.a == 1"}
    - {expression: "has(variables.b)"}
    - {expression: "variables.later == 1"}
    - {expression: "variables.b.x == 1"}
    - {expression: "variables.heavy || true"}
    - {expression: "dyn(variables).size() > 0"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, uid: u-1, labels: {env: prod}, annotations: {a: b}, creationTimestamp: "2024-01-02T03:04:05Z"}
  spec: {finalizers: [kubernetes]}
  status: {phase: Active}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}, creationTimestamp: "2024-01-02T03:04:05Z"}, spec: {containers: [{name: c, image: nginx, resources: {limits: {memory: 64Mi, cpu: "1.5"}}, ports: [{containerPort: 80}], livenessProbe: {httpGet: {port: http, path: /}}}], activeDeadlineSeconds: 5, nodeSelector: {disk: ssd}}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 1 [Audit]: failed expression: namespaceObject.metadata.labels.env == ''dev'''
    - 'p/b 2 [Audit]: failed expression: has(namespaceObject.metadata.generateName)'
    - 'p/b 3 [Audit]: failed expression: namespaceObject.metadata.creationTimestamp == timestamp(''2024-01-02T03:04:05Z'')'
    - 'p/b 4 [Audit]: expression ''string(namespaceObject.metadata.creationTimestamp) == ''x'''' resulted in error: no such overload: string(string)'
    - 'p/b 5 [Audit]: expression ''namespaceObject.metadata.UID == ''u-1'''' resulted in error: no such key: UID'
    - 'p/b 6 [Audit]: failed expression: namespaceObject.status.phase == ''Terminating'''
    - 'p/b 7 [Audit]: failed expression: has(namespaceObject.status.conditions)'
    - 'p/b 9 [Audit]: failed expression: namespaceObject == null'
    - 'p/b 11 [Audit]: expression ''dyn(namespaceObject).kind == ''Namespace'''' resulted in error: no such key: kind'
    - 'p/b 12 [Audit]: expression ''dyn(namespaceObject).metadata.managedFields.size() == 0'' resulted in error: no such key: managedFields'
    - 'p/b 13 [Audit]: failed expression: namespaceObject.metadata.annotations[''a''] == ''c'''
    - "p/b 16 [Audit]: compilation error: compilation failed: ERROR: <input>:1:8: undefined field 'uid'\n | request.uid == ''\n | .......^"
    - 'p/b 17 [Audit]: failed expression: request.kind.kind == ''Widget'''
    - 'p/b 18 [Audit]: failed expression: request.resource.resource == ''x'''
    - 'p/b 22 [Audit]: failed expression: has(request.userInfo.extra)'
    - 'p/b 23 [Audit]: failed expression: request.userInfo.groups == [''x'']'
    - 'p/b 25 [Audit]: failed expression: request.name == ''x'''
    - 'p/b 26 [Audit]: expression ''request.subResource == '''''' resulted in error: no such key: subResource'
    - 'p/b 27 [Audit]: failed expression: has(request.subResource)'
    - 'p/b 28 [Audit]: failed expression: request.dryRun'
    - 'p/b 30 [Audit]: expression ''request.userInfo.uid == '''''' resulted in error: no such key: uid'
    - 'p/b 31 [Audit]: expression ''dyn(request.userInfo).extra.size() == 0'' resulted in error: no such key: extra'
    - 'p/b 32 [Audit]: failed expression: variables.a == 1'
    - 'p/b 33 [Audit]: expression ''has(variables.b)'' resulted in error: composited variable "b" fails to evaluate: no such key: nope'
    - "p/b 34 [Audit]: compilation error: compilation failed: ERROR: <input>:1:10: undefined field 'later'\n | variables.later == 1\n | .........^"
    - 'p/b 35 [Audit]: expression ''variables.b.x == 1'' resulted in error: composited variable "b" fails to evaluate: no such key: nope'
    - 'p/b 37 [Audit]: expression ''dyn(variables).size() > 0'' resulted in error: no such overload: size'
- name: update
  operation: UPDATE
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}, creationTimestamp: "2024-01-02T03:04:05Z"}, spec: {containers: [{name: c, image: nginx, resources: {limits: {memory: 64Mi, cpu: "1.5"}}, ports: [{containerPort: 80}], livenessProbe: {httpGet: {port: http, path: /}}}], activeDeadlineSeconds: 5, nodeSelector: {disk: ssd}}}
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}, creationTimestamp: "2024-01-02T03:04:05Z"}, spec: {containers: [{name: c, image: nginx, resources: {limits: {memory: 64Mi, cpu: "1.5"}}, ports: [{containerPort: 80}], livenessProbe: {httpGet: {port: http, path: /}}}], activeDeadlineSeconds: 5, nodeSelector: {disk: ssd}}}
  user: {name: bob, uid: u, groups: [x], extra: {k: [v]}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 1 [Audit]: failed expression: namespaceObject.metadata.labels.env == ''dev'''
    - 'p/b 2 [Audit]: failed expression: has(namespaceObject.metadata.generateName)'
    - 'p/b 3 [Audit]: failed expression: namespaceObject.metadata.creationTimestamp == timestamp(''2024-01-02T03:04:05Z'')'
    - 'p/b 4 [Audit]: expression ''string(namespaceObject.metadata.creationTimestamp) == ''x'''' resulted in error: no such overload: string(string)'
    - 'p/b 5 [Audit]: expression ''namespaceObject.metadata.UID == ''u-1'''' resulted in error: no such key: UID'
    - 'p/b 6 [Audit]: failed expression: namespaceObject.status.phase == ''Terminating'''
    - 'p/b 7 [Audit]: failed expression: has(namespaceObject.status.conditions)'
    - 'p/b 9 [Audit]: failed expression: namespaceObject == null'
    - 'p/b 11 [Audit]: expression ''dyn(namespaceObject).kind == ''Namespace'''' resulted in error: no such key: kind'
    - 'p/b 12 [Audit]: expression ''dyn(namespaceObject).metadata.managedFields.size() == 0'' resulted in error: no such key: managedFields'
    - 'p/b 13 [Audit]: failed expression: namespaceObject.metadata.annotations[''a''] == ''c'''
    - "p/b 16 [Audit]: compilation error: compilation failed: ERROR: <input>:1:8: undefined field 'uid'\n | request.uid == ''\n | .......^"
    - 'p/b 17 [Audit]: failed expression: request.kind.kind == ''Widget'''
    - 'p/b 18 [Audit]: failed expression: request.resource.resource == ''x'''
    - 'p/b 25 [Audit]: failed expression: request.name == ''x'''
    - 'p/b 26 [Audit]: expression ''request.subResource == '''''' resulted in error: no such key: subResource'
    - 'p/b 27 [Audit]: failed expression: has(request.subResource)'
    - 'p/b 28 [Audit]: failed expression: request.dryRun'
    - 'p/b 29 [Audit]: failed expression: request.operation in [''CREATE'',''DELETE'']'
    - 'p/b 30 [Audit]: failed expression: request.userInfo.uid == '''''
    - 'p/b 31 [Audit]: failed expression: dyn(request.userInfo).extra.size() == 0'
    - 'p/b 32 [Audit]: failed expression: variables.a == 1'
    - 'p/b 33 [Audit]: expression ''has(variables.b)'' resulted in error: composited variable "b" fails to evaluate: no such key: nope'
    - "p/b 34 [Audit]: compilation error: compilation failed: ERROR: <input>:1:10: undefined field 'later'\n | variables.later == 1\n | .........^"
    - 'p/b 35 [Audit]: expression ''variables.b.x == 1'' resulted in error: composited variable "b" fails to evaluate: no such key: nope'
    - 'p/b 37 [Audit]: expression ''dyn(variables).size() > 0'' resulted in error: no such overload: size'
- name: cluster scoped
  object: {apiVersion: v1, kind: Node, metadata: {name: "n"}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: expression ''namespaceObject.metadata.name == ''ns'''' resulted in error: no such key: metadata'
    - 'p/b 1 [Audit]: expression ''namespaceObject.metadata.labels.env == ''dev'''' resulted in error: no such key: metadata'
    - 'p/b 2 [Audit]: expression ''has(namespaceObject.metadata.generateName)'' resulted in error: no such key: metadata'
    - 'p/b 3 [Audit]: expression ''namespaceObject.metadata.creationTimestamp == timestamp(''2024-01-02T03:04:05Z'')'' resulted in error: no such key: metadata'
    - 'p/b 4 [Audit]: expression ''string(namespaceObject.metadata.creationTimestamp) == ''x'''' resulted in error: no such key: metadata'
    - 'p/b 5 [Audit]: expression ''namespaceObject.metadata.UID == ''u-1'''' resulted in error: no such key: metadata'
    - 'p/b 6 [Audit]: expression ''namespaceObject.status.phase == ''Terminating'''' resulted in error: no such key: status'
    - 'p/b 7 [Audit]: expression ''has(namespaceObject.status.conditions)'' resulted in error: no such key: status'
    - 'p/b 8 [Audit]: expression ''namespaceObject.spec.finalizers == [''kubernetes'']'' resulted in error: no such key: spec'
    - 'p/b 10 [Audit]: expression ''dyn(namespaceObject).metadata.uid == ''u-1'''' resulted in error: no such key: metadata'
    - 'p/b 11 [Audit]: expression ''dyn(namespaceObject).kind == ''Namespace'''' resulted in error: no such key: kind'
    - 'p/b 12 [Audit]: expression ''dyn(namespaceObject).metadata.managedFields.size() == 0'' resulted in error: no such key: metadata'
    - 'p/b 13 [Audit]: expression ''namespaceObject.metadata.annotations[''a''] == ''c'''' resulted in error: no such key: metadata'
    - "p/b 16 [Audit]: compilation error: compilation failed: ERROR: <input>:1:8: undefined field 'uid'\n | request.uid == ''\n | .......^"
    - 'p/b 17 [Audit]: failed expression: request.kind.kind == ''Widget'''
    - 'p/b 18 [Audit]: failed expression: request.resource.resource == ''x'''
    - 'p/b 22 [Audit]: failed expression: has(request.userInfo.extra)'
    - 'p/b 23 [Audit]: failed expression: request.userInfo.groups == [''x'']'
    - 'p/b 25 [Audit]: failed expression: request.name == ''x'''
    - 'p/b 26 [Audit]: expression ''request.subResource == '''''' resulted in error: no such key: subResource'
    - 'p/b 27 [Audit]: failed expression: has(request.subResource)'
    - 'p/b 28 [Audit]: failed expression: request.dryRun'
    - 'p/b 30 [Audit]: expression ''request.userInfo.uid == '''''' resulted in error: no such key: uid'
    - 'p/b 31 [Audit]: expression ''dyn(request.userInfo).extra.size() == 0'' resulted in error: no such key: extra'
    - 'p/b 32 [Audit]: failed expression: variables.a == 1'
    - 'p/b 33 [Audit]: expression ''has(variables.b)'' resulted in error: composited variable "b" fails to evaluate: no such key: nope'
    - "p/b 34 [Audit]: compilation error: compilation failed: ERROR: <input>:1:10: undefined field 'later'\n | variables.later == 1\n | .........^"
    - 'p/b 35 [Audit]: expression ''variables.b.x == 1'' resulted in error: composited variable "b" fails to evaluate: no such key: nope'
    - 'p/b 37 [Audit]: expression ''dyn(variables).size() > 0'' resulted in error: no such overload: size'
- name: namespace
  object: {apiVersion: v1, kind: Namespace, metadata: {name: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: expression ''namespaceObject.metadata.name == ''ns'''' resulted in error: no such key: metadata'
    - 'p/b 1 [Audit]: expression ''namespaceObject.metadata.labels.env == ''dev'''' resulted in error: no such key: metadata'
    - 'p/b 2 [Audit]: expression ''has(namespaceObject.metadata.generateName)'' resulted in error: no such key: metadata'
    - 'p/b 3 [Audit]: expression ''namespaceObject.metadata.creationTimestamp == timestamp(''2024-01-02T03:04:05Z'')'' resulted in error: no such key: metadata'
    - 'p/b 4 [Audit]: expression ''string(namespaceObject.metadata.creationTimestamp) == ''x'''' resulted in error: no such key: metadata'
    - 'p/b 5 [Audit]: expression ''namespaceObject.metadata.UID == ''u-1'''' resulted in error: no such key: metadata'
    - 'p/b 6 [Audit]: expression ''namespaceObject.status.phase == ''Terminating'''' resulted in error: no such key: status'
    - 'p/b 7 [Audit]: expression ''has(namespaceObject.status.conditions)'' resulted in error: no such key: status'
    - 'p/b 8 [Audit]: expression ''namespaceObject.spec.finalizers == [''kubernetes'']'' resulted in error: no such key: spec'
    - 'p/b 10 [Audit]: expression ''dyn(namespaceObject).metadata.uid == ''u-1'''' resulted in error: no such key: metadata'
    - 'p/b 11 [Audit]: expression ''dyn(namespaceObject).kind == ''Namespace'''' resulted in error: no such key: kind'
    - 'p/b 12 [Audit]: expression ''dyn(namespaceObject).metadata.managedFields.size() == 0'' resulted in error: no such key: metadata'
    - 'p/b 13 [Audit]: expression ''namespaceObject.metadata.annotations[''a''] == ''c'''' resulted in error: no such key: metadata'
    - "p/b 16 [Audit]: compilation error: compilation failed: ERROR: <input>:1:8: undefined field 'uid'\n | request.uid == ''\n | .......^"
    - 'p/b 17 [Audit]: failed expression: request.kind.kind == ''Widget'''
    - 'p/b 18 [Audit]: failed expression: request.resource.resource == ''x'''
    - 'p/b 22 [Audit]: failed expression: has(request.userInfo.extra)'
    - 'p/b 23 [Audit]: failed expression: request.userInfo.groups == [''x'']'
    - 'p/b 25 [Audit]: failed expression: request.name == ''x'''
    - 'p/b 26 [Audit]: expression ''request.subResource == '''''' resulted in error: no such key: subResource'
    - 'p/b 27 [Audit]: failed expression: has(request.subResource)'
    - 'p/b 28 [Audit]: failed expression: request.dryRun'
    - 'p/b 30 [Audit]: expression ''request.userInfo.uid == '''''' resulted in error: no such key: uid'
    - 'p/b 31 [Audit]: expression ''dyn(request.userInfo).extra.size() == 0'' resulted in error: no such key: extra'
    - 'p/b 32 [Audit]: failed expression: variables.a == 1'
    - 'p/b 33 [Audit]: expression ''has(variables.b)'' resulted in error: composited variable "b" fails to evaluate: no such key: nope'
    - "p/b 34 [Audit]: compilation error: compilation failed: ERROR: <input>:1:10: undefined field 'later'\n | variables.later == 1\n | .........^"
    - 'p/b 35 [Audit]: expression ''variables.b.x == 1'' resulted in error: composited variable "b" fails to evaluate: no such key: nope'
    - 'p/b 37 [Audit]: expression ''dyn(variables).size() > 0'' resulted in error: no such overload: size'
- name: delete
  operation: DELETE
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}, creationTimestamp: "2024-01-02T03:04:05Z"}, spec: {containers: [{name: c, image: nginx, resources: {limits: {memory: 64Mi, cpu: "1.5"}}, ports: [{containerPort: 80}], livenessProbe: {httpGet: {port: http, path: /}}}], activeDeadlineSeconds: 5, nodeSelector: {disk: ssd}}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 1 [Audit]: failed expression: namespaceObject.metadata.labels.env == ''dev'''
    - 'p/b 2 [Audit]: failed expression: has(namespaceObject.metadata.generateName)'
    - 'p/b 3 [Audit]: failed expression: namespaceObject.metadata.creationTimestamp == timestamp(''2024-01-02T03:04:05Z'')'
    - 'p/b 4 [Audit]: expression ''string(namespaceObject.metadata.creationTimestamp) == ''x'''' resulted in error: no such overload: string(string)'
    - 'p/b 5 [Audit]: expression ''namespaceObject.metadata.UID == ''u-1'''' resulted in error: no such key: UID'
    - 'p/b 6 [Audit]: failed expression: namespaceObject.status.phase == ''Terminating'''
    - 'p/b 7 [Audit]: failed expression: has(namespaceObject.status.conditions)'
    - 'p/b 9 [Audit]: failed expression: namespaceObject == null'
    - 'p/b 11 [Audit]: expression ''dyn(namespaceObject).kind == ''Namespace'''' resulted in error: no such key: kind'
    - 'p/b 12 [Audit]: expression ''dyn(namespaceObject).metadata.managedFields.size() == 0'' resulted in error: no such key: managedFields'
    - 'p/b 13 [Audit]: failed expression: namespaceObject.metadata.annotations[''a''] == ''c'''
    - "p/b 16 [Audit]: compilation error: compilation failed: ERROR: <input>:1:8: undefined field 'uid'\n | request.uid == ''\n | .......^"
    - 'p/b 17 [Audit]: failed expression: request.kind.kind == ''Widget'''
    - 'p/b 18 [Audit]: failed expression: request.resource.resource == ''x'''
    - 'p/b 22 [Audit]: failed expression: has(request.userInfo.extra)'
    - 'p/b 23 [Audit]: failed expression: request.userInfo.groups == [''x'']'
    - 'p/b 25 [Audit]: failed expression: request.name == ''x'''
    - 'p/b 26 [Audit]: expression ''request.subResource == '''''' resulted in error: no such key: subResource'
    - 'p/b 27 [Audit]: failed expression: has(request.subResource)'
    - 'p/b 28 [Audit]: failed expression: request.dryRun'
    - 'p/b 30 [Audit]: expression ''request.userInfo.uid == '''''' resulted in error: no such key: uid'
    - 'p/b 31 [Audit]: expression ''dyn(request.userInfo).extra.size() == 0'' resulted in error: no such key: extra'
    - 'p/b 32 [Audit]: failed expression: variables.a == 1'
    - 'p/b 33 [Audit]: expression ''has(variables.b)'' resulted in error: composited variable "b" fails to evaluate: no such key: nope'
    - "p/b 34 [Audit]: compilation error: compilation failed: ERROR: <input>:1:10: undefined field 'later'\n | variables.later == 1\n | .........^"
    - 'p/b 35 [Audit]: expression ''variables.b.x == 1'' resulted in error: composited variable "b" fails to evaluate: no such key: nope'
    - 'p/b 37 [Audit]: expression ''dyn(variables).size() > 0'' resulted in error: no such overload: size'
