# A case for each cause in docs/reference/upstream-behaviour.md, "What depends on the version". `celgate upgrade --to TO` must report it as
# `change`, which defaults to a decision. `validation` or `mutation` is the expression of a policy for Pods, `spec` adds fields to it,
# and `binding` to its binding. `pod` is merged into a small Pod. `more` are further documents.
# With `stored`, the policy is one that was read from a server.
- cause: duplicate-keys
  to: "1.35"
  mutation: "Object{metadata: Object.metadata{labels: {'a': 'b'}}}"
  pod: {spec: {containers: [{name: web, image: web, env: [{name: A, value: "1"}, {name: A, value: "2"}]}]}}
- cause: or-value
  to: "1.37"
  validation: "variables.containers.all(c, c.name == 'web')"
  spec: {variables: [{name: containers, expression: "object.spec.containers.orValue([])"}]}
- cause: or-value
  to: "1.37"
  validation: "false"
  spec: {failurePolicy: Ignore, matchConditions: [{name: web, expression: "object.metadata.name.orValue('') == 'web'"}]}
- cause: or-value
  to: "1.37"
  change: message
  spec: {validations: [{expression: "false", messageExpression: "'no ' + object.metadata.name.orValue('')"}]}
- cause: or-value
  to: "1.37"
  change: violation
  validation: "object.metadata.name.orValue('') == 'web'"
  binding: {validationActions: [Warn]}
- cause: or-value
  to: "1.37"
  change: risk
  validation: "!has(object.spec.hostname) || object.spec.hostname.orValue('') == 'web'"
- {cause: backticks, to: "1.37", validation: "!has(object.metadata.`a-b`)"}
- {cause: hidden-name, to: "1.37", validation: "[1].all(object, .object == 1)"}
- {cause: includes, to: "1.37", validation: "['web'].includes(object.metadata.name)"}
- {cause: duration-of-int, to: "1.37", change: compilation, validation: "true || duration(size(object.spec.containers)) > duration('0s')"}
- {cause: lists-range, to: "1.37", validation: "lists.range(size(object.spec.containers) - 2) == []"}
- {cause: index-of, to: "1.37", validation: "string(object.metadata.name).indexOf('', 9) == 3"}
- {cause: nested-optional, to: "1.37", validation: "dyn(object.?spec.optMap(s, s.?dnsPolicy).optMap(p, p).value()) == 'ClusterFirst'"}
- cause: string-cost
  to: "1.37"
  validation: "lists.range(1000).all(i, !object.metadata.name.startsWith(variables.long))"
  spec: {variables: [{name: long, expression: "lists.range(2000).map(i, 'aaaaaaaaaa').join()"}]}
- cause: string-cost
  to: "1.37"
  change: cost
  validation: "lists.range(400).all(i, !object.metadata.name.startsWith(variables.long))"
  spec: {variables: [{name: long, expression: "lists.range(2000).map(i, 'aaaaaaaaaa').join()"}]}
- {cause: typed-values, to: "1.37", validation: "!(object.spec.securityContext == 'none')"}
- cause: typed-values
  to: "1.37"
  validation: "object.spec.containers[0].resources == object.spec.containers[1].resources"
  pod: {spec: {containers: [{name: a, image: a, resources: {limits: {memory: 64Mi}}}, {name: b, image: b, resources: {limits: {memory: "67108864"}}}]}}
- cause: patch-values
  to: "1.37"
  mutation: replaced by the JSON patch
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    mutations: [{patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/metadata/labels', value: params.data}]"}}]
  binding: {paramRef: {name: labels, namespace: default, parameterNotFoundAction: Deny}}
  more: [{apiVersion: v1, kind: ConfigMap, metadata: {name: labels, namespace: default}, data: {team: a}}]
- cause: mutation-values
  to: "1.37"
  mutation: "Object{spec: Object.spec{containers: object.spec.containers.filter(c, true)}}"
  spec: {matchConditions: [{name: all, expression: "has(object.spec)"}]}
  pod: {spec: {automountServiceAccountToken: false}}
- cause: empty-list
  change: unknown
  to: "1.37"
  mutation: "Object{parts: object.parts}"
  spec: {matchConstraints: {resourceRules: [{apiGroups: [example.com], apiVersions: [v1], operations: [CREATE], resources: [widgets]}]}}
  more:
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: widgets.example.com}
    spec:
      group: example.com
      scope: Namespaced
      names: {kind: Widget, plural: widgets}
      versions:
      - name: v1
        served: true
        storage: true
        schema: {openAPIV3Schema: {type: object, required: [parts], properties: {parts: {type: array, x-kubernetes-list-type: set, items: {type: string}}}}}
  - {apiVersion: example.com/v1, kind: Widget, metadata: {name: w}, parts: []}
- cause: earlier-mutation
  to: "1.37"
  validation: "!has(object.metadata.labels)"
  more:
  - apiVersion: admissionregistration.k8s.io/v1
    kind: MutatingAdmissionPolicy
    metadata: {name: label}
    spec:
      failurePolicy: Ignore
      reinvocationPolicy: Never
      matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
      mutations:
      - {patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/metadata/labels', value: {'a': object.kind.orValue('')}}]"}}
  - {apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, metadata: {name: label}, spec: {policyName: label}}
- cause: quantity-receiver
  to: "1.37"
  change: risk
  validation: "[quantity('1.5Gi')].all(q, q.add(1).isGreaterThan(q))"
- cause: webhook-reviews
  to: "1.37"
  validation: "true"
  more:
  - apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingWebhookConfiguration
    metadata: {name: reviews}
    webhooks:
    - name: reviews.example.com
      clientConfig: {url: "https://reviews.example.com"}
      sideEffects: None
      admissionReviewVersions: [v1]
      rules: [{apiGroups: [authentication.k8s.io], apiVersions: [v1], operations: [CREATE], resources: [tokenreviews]}]
- {cause: nan, to: "1.38", validation: "!(size(object.spec.containers) < 0.0 / 0.0)"}
- {cause: is-mask, to: "1.38", validation: "cidr('10.0.0.0/8').isMask()"}
- {cause: undeclared-name, to: "1.38", change: message, validation: "siz(object) == 1", stored: true}
- cause: quantity-digits
  to: "1.38"
  validation: "quantity('1000000000000000000000000000000002').isGreaterThan(quantity('1000000000000000000000000000000001'))"
- {cause: empty-range, to: "1.38", validation: "object.metadata.?generateName.orValue('').all(c, false)"}
- {cause: type-types, to: "1.38", change: compilation, validation: "type([]) != int"}
- cause: call-cost
  to: "1.38"
  validation: "lists.range(1000).all(i, object.missing.contains(variables.long + variables.long) || true)"
  spec: {variables: [{name: long, expression: "lists.range(2000).map(i, 'aaaaaaaaaa').join()"}]}
- cause: sliced-lists
  to: "1.38"
  validation: "object.spec.containers.slice(0, 1).all(c, c.name != '')"
- cause: sliced-lists
  change: unknown
  to: "1.38"
  mutation: "[JSONPatch{op: 'add', path: '/spec', value: Object.spec{containers: object.spec.containers.slice(0, 1)}}]"
- cause: joined-lists
  change: unknown
  to: "1.38"
  mutation: "Object{spec: Object.spec{volumes: [Object.spec.volumes{name: 'a'}] + [dyn(Object.spec.other{name: 'b'})]}}"
- cause: api-version
  to: "1.38"
  change: unserved
  validation: "true"
  more:
  - {apiVersion: admissionregistration.k8s.io/v1alpha1, kind: MutatingAdmissionPolicyBinding, metadata: {name: old}, spec: {policyName: old}}
- cause: api-version
  to: "1.38"
  change: unserved
  validation: "true"
  spec: {matchConstraints: {resourceRules: [{apiGroups: [resource.k8s.io], apiVersions: [v1beta1], operations: [CREATE], resources: [resourceclaims]}]}}
