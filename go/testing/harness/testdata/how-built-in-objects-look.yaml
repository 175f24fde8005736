# Expressions over the fields of built-in objects.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*", "*/*"]}]}
    validations:
    - {expression: "object.spec == 1"}
    - {expression: "1 == object.spec"}
    - {expression: "object.spec != 1"}
    - {expression: "[object.spec] == [1]"}
    - {expression: "1 in object.metadata.labels"}
    - {expression: "object.spec.containers[0u].name == 'c'"}
    - {expression: "object.spec.containers[dyn(0.0)].name == 'c'"}
    - {expression: "optional.ofNonZeroValue(object.status).hasValue()"}
    - {expression: "object.spec.nope == null"}
    - {expression: "object.metadata == null"}
    - {expression: "has(object.spec.hostNetwork)"}
    - {expression: "has(object.spec.containers[0].resources.requests)"}
    - {expression: "has(object.metadata.creationTimestamp)"}
    - {expression: "object.metadata.creationTimestamp == '2024-01-02T03:04:05Z'"}
    - {expression: "timestamp(object.metadata.creationTimestamp) < timestamp('2025-01-01T00:00:00Z')"}
    - {expression: "object.spec.containers[0].resources.limits.memory == '64Mi'"}
    - {expression: "quantity(object.spec.containers[0].resources.limits.memory).isGreaterThan(quantity('1Mi'))"}
    - {expression: "object.spec.containers[0].livenessProbe.httpGet.port == 'http'"}
    - {expression: "object.spec.containers[0].ports[0].containerPort == 80"}
    - {expression: "object.spec.containers[0].ports[0].containerPort == 80.0"}
    - {expression: "object.spec.activeDeadlineSeconds + 1 == 6"}
    - {expression: "object.spec.containers.all(c, c.image.startsWith('x'))"}
    - {expression: "object.kind == 'Pod' && object.apiVersion == 'v1'"}
    - {expression: "object.metadata.name.x == 1"}
    - {expression: "has(object.metadata.name.x)"}
    - {expression: "object.spec.containers[1].name == 'x'"}
    - {expression: "object.spec.containers == object.spec.containers"}
    - {expression: "object.spec == object.spec"}
    - {expression: "has(oldObject.spec.nope)"}
    - {expression: "object.spec.containers[0].nope.x == 1"}
    - {expression: "has(object.spec.nope.x)"}
    - {expression: "object.metadata.labels.exists(k, k == 'app')"}
    - {expression: "object.metadata.labels == {'app': 'web'}"}
    - {expression: "{'app': 'web'} == object.metadata.labels"}
    - {expression: "type(object) == type(object.spec)"}
    - {expression: "type(object.metadata.labels) == map"}
    - {expression: "type(object.spec.containers) == list"}
    - {expression: "object.spec.nodeSelector['disk'] == 'hdd'"}
    - {expression: "object.spec.nodeSelector[?'nope'].orValue('x') == 'x'"}
    - {expression: "object.?spec.?nope.hasValue()"}
    - {expression: "string(object.spec) == ''"}
    - {expression: "size(object.spec) == 3"}
    - {expression: "size(object.metadata.labels) == 2"}
    - {expression: "object.metadata.uid == ''"}
    - {expression: "object in [object]"}
    - {expression: "dyn(object).spec.containers.map(c, c.name) == ['c']"}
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
    - 'p/b 0 [Audit]: expression ''object.spec == 1'' resulted in error: no such overload'
    - 'p/b 1 [Audit]: failed expression: 1 == object.spec'
    - 'p/b 4 [Audit]: expression ''1 in object.metadata.labels'' resulted in error: unsupported map key type: types.Int'
    - 'p/b 5 [Audit]: expression ''object.spec.containers[0u].name == ''c'''' resulted in error: unsupported index type: types.Uint'
    - 'p/b 6 [Audit]: expression ''object.spec.containers[dyn(0.0)].name == ''c'''' resulted in error: unsupported index type: types.Double'
    - 'p/b 8 [Audit]: expression ''object.spec.nope == null'' resulted in error: no such key: nope'
    - 'p/b 9 [Audit]: failed expression: object.metadata == null'
    - 'p/b 10 [Audit]: failed expression: has(object.spec.hostNetwork)'
    - 'p/b 11 [Audit]: failed expression: has(object.spec.containers[0].resources.requests)'
    - 'p/b 21 [Audit]: failed expression: object.spec.containers.all(c, c.image.startsWith(''x''))'
    - 'p/b 23 [Audit]: expression ''object.metadata.name.x == 1'' resulted in error: no such key: x'
    - 'p/b 24 [Audit]: failed expression: has(object.metadata.name.x)'
    - 'p/b 25 [Audit]: expression ''object.spec.containers[1].name == ''x'''' resulted in error: index out of bounds: 1'
    - 'p/b 28 [Audit]: expression ''has(oldObject.spec.nope)'' resulted in error: no such key: spec'
    - 'p/b 29 [Audit]: expression ''object.spec.containers[0].nope.x == 1'' resulted in error: no such key: nope'
    - 'p/b 30 [Audit]: expression ''has(object.spec.nope.x)'' resulted in error: no such key: nope'
    - 'p/b 37 [Audit]: failed expression: object.spec.nodeSelector[''disk''] == ''hdd'''
    - 'p/b 39 [Audit]: failed expression: object.?spec.?nope.hasValue()'
    - 'p/b 40 [Audit]: expression ''string(object.spec) == '''''' resulted in error: no such overload: string(map)'
    - 'p/b 42 [Audit]: failed expression: size(object.metadata.labels) == 2'
    - 'p/b 43 [Audit]: expression ''object.metadata.uid == '''''' resulted in error: no such key: uid'
  until:
    36:
      expect:
        verdict: allowed
        failures:
        - 'p/b 0 [Audit]: failed expression: object.spec == 1'
- name: delete
  operation: DELETE
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {app: web}, creationTimestamp: "2024-01-02T03:04:05Z"}, spec: {containers: [{name: c, image: nginx, resources: {limits: {memory: 64Mi, cpu: "1.5"}}, ports: [{containerPort: 80}], livenessProbe: {httpGet: {port: http, path: /}}}], activeDeadlineSeconds: 5, nodeSelector: {disk: ssd}}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: expression ''object.spec == 1'' resulted in error: no such key: spec'
    - 'p/b 1 [Audit]: expression ''1 == object.spec'' resulted in error: no such key: spec'
    - 'p/b 2 [Audit]: expression ''object.spec != 1'' resulted in error: no such key: spec'
    - 'p/b 3 [Audit]: expression ''[object.spec] == [1]'' resulted in error: no such key: spec'
    - 'p/b 4 [Audit]: expression ''1 in object.metadata.labels'' resulted in error: no such key: metadata'
    - 'p/b 5 [Audit]: expression ''object.spec.containers[0u].name == ''c'''' resulted in error: no such key: spec'
    - 'p/b 6 [Audit]: expression ''object.spec.containers[dyn(0.0)].name == ''c'''' resulted in error: no such key: spec'
    - 'p/b 7 [Audit]: expression ''optional.ofNonZeroValue(object.status).hasValue()'' resulted in error: no such key: status'
    - 'p/b 8 [Audit]: expression ''object.spec.nope == null'' resulted in error: no such key: spec'
    - 'p/b 9 [Audit]: expression ''object.metadata == null'' resulted in error: no such key: metadata'
    - 'p/b 10 [Audit]: expression ''has(object.spec.hostNetwork)'' resulted in error: no such key: spec'
    - 'p/b 11 [Audit]: expression ''has(object.spec.containers[0].resources.requests)'' resulted in error: no such key: spec'
    - 'p/b 12 [Audit]: expression ''has(object.metadata.creationTimestamp)'' resulted in error: no such key: metadata'
    - 'p/b 13 [Audit]: expression ''object.metadata.creationTimestamp == ''2024-01-02T03:04:05Z'''' resulted in error: no such key: metadata'
    - 'p/b 14 [Audit]: expression ''timestamp(object.metadata.creationTimestamp) < timestamp(''2025-01-01T00:00:00Z'')'' resulted in error: no such key: metadata'
    - 'p/b 15 [Audit]: expression ''object.spec.containers[0].resources.limits.memory == ''64Mi'''' resulted in error: no such key: spec'
    - 'p/b 16 [Audit]: expression ''quantity(object.spec.containers[0].resources.limits.memory).isGreaterThan(quantity(''1Mi''))'' resulted in error: no such key: spec'
    - 'p/b 17 [Audit]: expression ''object.spec.containers[0].livenessProbe.httpGet.port == ''http'''' resulted in error: no such key: spec'
    - 'p/b 18 [Audit]: expression ''object.spec.containers[0].ports[0].containerPort == 80'' resulted in error: no such key: spec'
    - 'p/b 19 [Audit]: expression ''object.spec.containers[0].ports[0].containerPort == 80.0'' resulted in error: no such key: spec'
    - 'p/b 20 [Audit]: expression ''object.spec.activeDeadlineSeconds + 1 == 6'' resulted in error: no such key: spec'
    - 'p/b 21 [Audit]: expression ''object.spec.containers.all(c, c.image.startsWith(''x''))'' resulted in error: no such key: spec'
    - 'p/b 22 [Audit]: expression ''object.kind == ''Pod'' && object.apiVersion == ''v1'''' resulted in error: no such key: kind'
    - 'p/b 23 [Audit]: expression ''object.metadata.name.x == 1'' resulted in error: no such key: metadata'
    - 'p/b 24 [Audit]: expression ''has(object.metadata.name.x)'' resulted in error: no such key: metadata'
    - 'p/b 25 [Audit]: expression ''object.spec.containers[1].name == ''x'''' resulted in error: no such key: spec'
    - 'p/b 26 [Audit]: expression ''object.spec.containers == object.spec.containers'' resulted in error: no such key: spec'
    - 'p/b 27 [Audit]: expression ''object.spec == object.spec'' resulted in error: no such key: spec'
    - 'p/b 28 [Audit]: failed expression: has(oldObject.spec.nope)'
    - 'p/b 29 [Audit]: expression ''object.spec.containers[0].nope.x == 1'' resulted in error: no such key: spec'
    - 'p/b 30 [Audit]: expression ''has(object.spec.nope.x)'' resulted in error: no such key: spec'
    - 'p/b 31 [Audit]: expression ''object.metadata.labels.exists(k, k == ''app'')'' resulted in error: no such key: metadata'
    - 'p/b 32 [Audit]: expression ''object.metadata.labels == {''app'': ''web''}'' resulted in error: no such key: metadata'
    - 'p/b 33 [Audit]: expression ''{''app'': ''web''} == object.metadata.labels'' resulted in error: no such key: metadata'
    - 'p/b 34 [Audit]: expression ''type(object) == type(object.spec)'' resulted in error: no such key: spec'
    - 'p/b 35 [Audit]: expression ''type(object.metadata.labels) == map'' resulted in error: no such key: metadata'
    - 'p/b 36 [Audit]: expression ''type(object.spec.containers) == list'' resulted in error: no such key: spec'
    - 'p/b 37 [Audit]: expression ''object.spec.nodeSelector[''disk''] == ''hdd'''' resulted in error: no such key: spec'
    - 'p/b 38 [Audit]: expression ''object.spec.nodeSelector[?''nope''].orValue(''x'') == ''x'''' resulted in error: no such key: spec'
    - 'p/b 39 [Audit]: failed expression: object.?spec.?nope.hasValue()'
    - 'p/b 40 [Audit]: expression ''string(object.spec) == '''''' resulted in error: no such key: spec'
    - 'p/b 41 [Audit]: expression ''size(object.spec) == 3'' resulted in error: no such key: spec'
    - 'p/b 42 [Audit]: expression ''size(object.metadata.labels) == 2'' resulted in error: no such key: metadata'
    - 'p/b 43 [Audit]: expression ''object.metadata.uid == '''''' resulted in error: no such key: metadata'
    - 'p/b 45 [Audit]: expression ''dyn(object).spec.containers.map(c, c.name) == [''c'']'' resulted in error: no such key: spec'
