# Expressions over the fields of custom resources.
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
    - {expression: "object.spec.list[0u] == 1"}
    - {expression: "object.spec.list[dyn(0.0)] == 1"}
    - {expression: "optional.ofNonZeroValue(object.spec.empty).hasValue()"}
    - {expression: "object.spec.three + 1 == 4"}
    - {expression: "object.spec.three + 1.0 == 4.0"}
    - {expression: "object.spec.three == 3"}
    - {expression: "has(object.spec.nothing)"}
    - {expression: "object.spec.nothing == null"}
    - {expression: "has(object.spec.no)"}
    - {expression: "object.spec.no == false"}
    - {expression: "object.spec.ttl >= duration('2h')"}
    - {expression: "duration(object.spec.ttl) >= duration('2h')"}
    - {expression: "object.spec.big == 9007199254740993"}
    - {expression: "object.spec.half == 0.5"}
    - {expression: "object.spec.list == [1, 2.0, 'x', null]"}
    - {expression: "object.spec.list == [1, 2, 'x', null]"}
    - {expression: "type(object.spec.list[1]) == double"}
    - {expression: "object.spec.mixed[0].a == 1 && object.spec.mixed[1].a == 'x'"}
    - {expression: "object.metadata.namespace == 'ns'"}
    - {expression: "object.metadata.__namespace__ == 'ns'"}
    - {expression: "object.spec.with__dash__name == 1"}
    - {expression: "object.spec['with-dash'] == 1"}
    - {expression: "object.spec.type == 't'"}
    - {expression: "object.spec.map == {'a': 1, 'b': 2}"}
    - {expression: "object.spec.map.all(k, v, v > 1)"}
    - {expression: "object.spec.map.exists_one(k, k == 'a')"}
    - {expression: "object.spec.text.matches('^h.*o$')"}
    - {expression: "object.spec.text.find('[0-9]+') == '42'"}
    - {expression: "url(object.spec.url).getHost() == 'example.com'"}
    - {expression: "object.spec.text.split(' ').size() == 3"}
    - {expression: "object.spec.list.map(x, type(x) == int)==[true,false,false,false]"}
    - {expression: "object.spec.ip == 'x' || ip(object.spec.ip).family() == 4"}
    - {expression: "cidr('10.0.0.0/8').containsIP(object.spec.ip)"}
    - {expression: "isSemver(object.spec.version) && semver(object.spec.version).isLessThan(semver('2.0.0'))"}
    - {expression: "format.dns1123Label().validate(object.metadata.name).hasValue()"}
    - {expression: "object.spec.list.sum() == 1"}
    - {expression: "['a'].indexOf(object.spec.text) == -1"}
    - {expression: "sets.contains([1,2,3], [object.spec.half])"}
    - {expression: "object.spec.text.lowerAscii() == 'x'"}
    - {expression: "'%s %d'.format([object.spec.text, object.spec.three]) == 'x'"}
    - {expression: "object.spec.text.replace('h', 'j') == 'x'"}
    - {expression: "string(object.spec.half) == '0.5' && string(object.spec.three) == '3'"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, uid: u-1, labels: {env: prod}, annotations: {a: b}, creationTimestamp: "2024-01-02T03:04:05Z"}
  spec: {finalizers: [kubernetes]}
  status: {phase: Active}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
requests:
- name: create
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns, labels: {app: web}}, spec: {list: [1, 2, x, null], empty: {}, three: 3, nothing: null, "no": false, ttl: 3h, big: 9007199254740993, half: 0.5, mixed: [{a: 1}, {a: x}], with-dash: 1, type: t, map: {a: 1, b: 2}, text: hello 42 o, url: "https://example.com/x", ip: 10.1.2.3, version: 1.2.3}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: failed expression: object.spec == 1'
    - 'p/b 1 [Audit]: failed expression: 1 == object.spec'
    - 'p/b 3 [Audit]: failed expression: [object.spec] == [1]'
    - 'p/b 4 [Audit]: failed expression: 1 in object.metadata.labels'
    - 'p/b 7 [Audit]: failed expression: optional.ofNonZeroValue(object.spec.empty).hasValue()'
    - 'p/b 9 [Audit]: expression ''object.spec.three + 1.0 == 4.0'' resulted in error: no such overload'
    - 'p/b 15 [Audit]: expression ''object.spec.ttl >= duration(''2h'')'' resulted in error: no such overload'
    - "p/b 19 [Audit]: compilation error: compilation failed: ERROR: <input>:1:25: expected type 'int' but found 'double'\n | object.spec.list == [1, 2.0, 'x', null]\n | ........................^"
    - "p/b 20 [Audit]: compilation error: compilation failed: ERROR: <input>:1:28: expected type 'int' but found 'string'\n | object.spec.list == [1, 2, 'x', null]\n | ...........................^"
    - 'p/b 21 [Audit]: failed expression: type(object.spec.list[1]) == double'
    - 'p/b 24 [Audit]: expression ''object.metadata.__namespace__ == ''ns'''' resulted in error: no such key: __namespace__'
    - 'p/b 25 [Audit]: expression ''object.spec.with__dash__name == 1'' resulted in error: no such key: with__dash__name'
    - 'p/b 29 [Audit]: failed expression: object.spec.map.all(k, v, v > 1)'
    - 'p/b 35 [Audit]: failed expression: object.spec.list.map(x, type(x) == int)==[true,false,false,false]'
    - 'p/b 39 [Audit]: failed expression: format.dns1123Label().validate(object.metadata.name).hasValue()'
    - 'p/b 40 [Audit]: expression ''object.spec.list.sum() == 1'' resulted in error: no such overload'
    - 'p/b 42 [Audit]: failed expression: sets.contains([1,2,3], [object.spec.half])'
    - 'p/b 43 [Audit]: failed expression: object.spec.text.lowerAscii() == ''x'''
    - 'p/b 44 [Audit]: failed expression: ''%s %d''.format([object.spec.text, object.spec.three]) == ''x'''
    - 'p/b 45 [Audit]: failed expression: object.spec.text.replace(''h'', ''j'') == ''x'''
