# Each case has a policy with a mistake, and the edits that follow the advice. Quote is a part of the advice. An edit to
# ADVISED_CONDITION adds the match condition that the advice has. Only the requests that match `changes` may be decided
# otherwise afterwards, and one of them must be.
#
# `policy` is short for a policy with its binding. `rule` has resources and operations, and `validation` an expression or
# `mutation` a mutation. `spec` and `binding` add fields to the two objects. shortPolicy in advice_test.go has all keys.
- rule: optional-field
  policy: {rule: "pods CREATE", validation: "!object.spec.hostNetwork"}
  quote: "!has(object.spec.hostNetwork) || …"
  edits: [["!object.spec.hostNetwork", "!has(object.spec.hostNetwork) || !object.spec.hostNetwork"]]
  changes: "^CREATE pods .*: denied by an error -> admitted$"
- rule: optional-field
  policy: {rule: "configmaps CREATE", validation: "object.metadata.labels.owner != ''"}
  quote: "has(object.metadata.labels) && …"
  edits: [["object.metadata.labels.owner", "has(object.metadata.labels) && has(object.metadata.labels.owner) && object.metadata.labels.owner"]]
  changes: "^CREATE configmaps .*: denied by an error -> denied$"
- rule: optional-field
  policy: {rule: "configmaps CREATE", validation: "object.metadata.labels.?owner.orValue('') != 'nobody'"}
  quote: "!has(object.metadata.labels) || …"
  edits: [["object.metadata.labels.?", "!has(object.metadata.labels) || object.metadata.labels.?"]]
  changes: "^CREATE configmaps .*: denied by an error -> admitted$"
- rule: or-value
  policy: {rule: "pods CREATE", validation: "!object.spec.hostNetwork.orValue(false)"}
  quote: "write object.spec.?hostNetwork.orValue(…)"
  edits: [["spec.hostNetwork", "spec.?hostNetwork"]]
  changes: "^CREATE pods .*: denied by an error -> (admitted|denied)$"
- rule: null-object
  policy: {rule: "configmaps CREATE,DELETE", validation: "object.metadata.name != 'a'"}
  quote: "remove DELETE from operations"
  edits: [['"CREATE","DELETE"', '"CREATE"']]
  changes: "^DELETE configmaps .*: denied by an error -> admitted$"
- rule: null-object
  policy: {rule: "configmaps CREATE,UPDATE", validation: "has(oldObject.metadata.labels.owner) == has(object.metadata.labels.owner)", labelled: true}
  quote: "write oldObject == null || … before it"
  edits: [["has(oldObject", "oldObject == null || has(oldObject"]]
  changes: "^CREATE configmaps .*: denied by an error -> admitted$"
- rule: message-expression
  policy: {rule: "configmaps CREATE", validation: "has(object.metadata.labels)", more: {messageExpression: "'owner: ' + object.metadata.labels.owner"}}
  quote: "add a message"
  edits: [['"messageExpression"', '"message":"no owner","messageExpression"']]
- rule: ephemeral-containers
  policy: {rule: "pods CREATE,UPDATE", validation: "!has(object.spec.ephemeralContainers)"}
  quote: "add pods/ephemeralcontainers to the resources"
  edits: [['"pods"', '"pods","pods/ephemeralcontainers"']]
  changes: "^UPDATE pods/ephemeralcontainers .*: admitted -> denied$"
- rule: init-containers
  policy: {rule: "pods CREATE", validation: "object.spec.containers.all(c, c.image != 'busybox')"}
  quote: "(object.spec.containers + object.spec.?initContainers.orValue([]))"
  edits: [["object.spec.containers", "(object.spec.containers + object.spec.?initContainers.orValue([]))"]]
  changes: "^CREATE pods default/1.*: admitted -> denied$"
- rule: delete-collection
  policy: {rule: "configmaps DELETE", validation: "request.name != 'example'"}
  quote: "read oldObject.metadata.name"
  edits: [["request.name", "oldObject.metadata.name"]]
- rule: scale
  policy: {rule: "deployments CREATE,UPDATE", validation: "object.spec.replicas <= 5"}
  quote: "add deployments/scale to resources, and read object.spec.?replicas.orValue(0)"
  edits: [['"deployments"', '"deployments","deployments/scale"'], ["object.spec.replicas", "object.spec.?replicas.orValue(0)"]]
  changes: "^UPDATE deployments/scale .* to 9: admitted -> denied$"
- rule: scale
  policy: {rule: "deployments CREATE,UPDATE", validation: "object.spec.replicas <= 5", spec: {matchConditions: [{name: a, expression: "object.spec.template.spec.dnsPolicy != ''"}]}}
  quote: "check deployments/scale in a separate policy"
  add: {rule: "deployments/scale UPDATE", validation: "object.spec.?replicas.orValue(0) <= 5"}
  changes: "^UPDATE deployments/scale .* to 9: admitted -> denied$"
- rule: subresource
  policy: {rule: "pods CREATE,UPDATE", validation: "object.spec.containers.all(c, quantity(c.resources.?limits.cpu.orValue('0')).isLessThan(quantity('2')))"}
  quote: "add pods/resize with operation UPDATE"
  edits: [['"pods"', '"pods","pods/resize"']]
  changes: "^UPDATE pods/resize .* to 8 CPUs: admitted -> denied$"
- rule: no-such-resource
  policy: {rule: "configmap CREATE", validation: "has(object.metadata.labels)"}
  quote: 'write resource "configmaps"'
  edits: [['"configmap"', '"configmaps"']]
  changes: "^CREATE configmaps .*: admitted -> denied$"
- rule: no-overlap
  policy: {rule: "configmaps CREATE", validation: "false", binding: {matchResources: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [configmaps]}]}}}
  quote: "select a subset of what policy p matches"
  edits: [['"UPDATE"', '"CREATE"']]
  changes: "^CREATE configmaps .*: admitted -> denied$"
- rule: no-such-policy
  policy: {rule: "configmaps CREATE", validation: "false", binding: {policyName: q}}
  quote: "correct the name"
  edits: [['"policyName":"q"', '"policyName":"p"']]
  changes: "^CREATE configmaps .*: admitted -> denied$"
- rule: no-binding
  policy: {rule: "configmaps CREATE", validation: "false", binding: {policyName: q}}
  quote: "add a binding with this policyName"
  edits: [['"policyName":"q"', '"policyName":"p"']]
  changes: "^CREATE configmaps .*: admitted -> denied$"
- rule: missing-param
  policy: {rule: "configmaps CREATE", validation: "params.data.a == 'b'", spec: {paramKind: {apiVersion: v1, kind: ConfigMap}}}
  quote: "add a paramRef"
  edits: [['"policyName"', '"paramRef":{"name":"param","namespace":"default","parameterNotFoundAction":"Deny"},"policyName"']]
  changes: "^CREATE configmaps .*: denied by an error -> admitted$"
- rule: parameter-not-found-action
  policy: {rule: "configmaps CREATE", validation: "params.data.a == 'c'", spec: {paramKind: {apiVersion: v1, kind: ConfigMap}}, binding: {paramRef: {name: param, namespace: default}}}
  quote: "add parameterNotFoundAction: Deny"
  edits: [['"paramRef":{', '"paramRef":{"parameterNotFoundAction":"Deny",']]
- rule: unknown-field
  policy: {rule: "pods CREATE", validation: "!has(object.spec.hostNetwrok)"}
  quote: "correct the name"
  edits: [["hostNetwrok", "hostNetwork"]]
  changes: "^CREATE pods .*on the host.*: admitted -> denied$"
- rule: type-error
  policy: {rule: "deployments CREATE", validation: "object.spec.replicas < '5'"}
  quote: "use a value of the field's type"
  edits: [["'5'", "5"]]
  changes: "^CREATE deployments .*: denied by an error -> admitted$"
- rule: escaped-key
  policy: {rule: "configmaps CREATE", validation: "has(object.metadata.labels) && has(object.metadata.labels.example__dot__com)"}
  quote: "write 'example.com' in object.metadata.labels"
  edits: [["has(object.metadata.labels.example__dot__com)", "'example.com' in object.metadata.labels"]]
  changes: "^CREATE configmaps .*with labels.*: denied -> admitted$"
- rule: node-lease
  policy: {rule: "* CREATE,UPDATE", validation: "has(object.metadata.labels) && 'owner' in object.metadata.labels"}
  edits: [ADVISED_CONDITION]
  changes: "^(CREATE|UPDATE) leases kube-node-lease/.*: denied -> admitted$"
- rule: finalizer
  policy: {rule: "* CREATE,UPDATE", validation: "has(object.metadata.labels) && 'owner' in object.metadata.labels"}
  edits: [ADVISED_CONDITION]
  changes: "^UPDATE .* removing a finalizer: denied -> admitted$"
- rule: finalizer
  policy: {rule: "pods CREATE,UPDATE,DELETE", validation: "object == null || !has(object.spec.hostNetwork) && object.spec.containers.all(c, c.image != 'changed')"}
  edits: [ADVISED_CONDITION]
  changes: "^UPDATE pods .* removing a finalizer: denied -> admitted$"
- rule: audit-annotation
  policy: {rule: "configmaps CREATE", validation: "object.metadata.name != 'a'", spec: {auditAnnotations: [{key: bad, valueExpression: "'a bad name'"}]}}
  quote: "<condition> ? <text> : ''"
  edits: [["'a bad name'", "object.metadata.name == 'a' ? 'a bad name' : ''"]]
- rule: patch-error
  policy: {rule: "configmaps CREATE", mutation: {patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/metadata/labels/a', value: 'b'}]"}}}
  quote: "use an ApplyConfiguration"
  edits:
  - ["[JSONPatch{op: 'add', path: '/metadata/labels/a', value: 'b'}]", "Object{metadata: Object.metadata{labels: {'a': 'b'}}}"]
  - ['"jsonPatch"', '"applyConfiguration"']
  - ['"JSONPatch"', '"ApplyConfiguration"']
  changes: "^CREATE configmaps .*: denied by an error -> changed$"
- rule: immutable-field
  policy: {rule: "pods,deployments CREATE,UPDATE", mutation: {patchType: JSONPatch, jsonPatch: {expression: "object.kind == 'Pod' ? [JSONPatch{op: 'add', path: '/spec/hostname', value: 'a'}] : [JSONPatch{op: 'add', path: '/spec/paused', value: true}]"}}}
  edits: [ADVISED_CONDITION]
  changes: "^UPDATE pods .*: changed -> admitted$"
- rule: namespace-in-condition
  policy: {rule: "configmaps CREATE", validation: "has(object.metadata.labels)", spec: {matchConditions: [{name: a, expression: "namespaceObject.metadata.name == 'default'"}]}}
  quote: "with a namespaceSelector"
  edits:
  - ["namespaceObject.metadata.name == 'default'", "true"]
  - ['"resourceRules"', '"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"default"}},"resourceRules"']
  changes: "^CREATE configmaps .*: denied by an error -> (denied|admitted)$"
- rule: unserved-version
  policy: {rule: "configmaps CREATE", validation: "has(object.metadata.labels)", version: v1beta1}
  quote: "write apiVersion: admissionregistration.k8s.io/v1"
  edits: [["/v1beta1", "/v1"]]
