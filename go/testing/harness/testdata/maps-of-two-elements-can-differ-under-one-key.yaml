# Two loops visit the same list, and the policy requires that the maps of their elements differ under some key.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
    validations:
    - expression: >-
        object.spec.containers.all(x, object.spec.containers.all(y, x.name == y.name || x.resources.limits.exists(name, x.resources.limits[name] != y.resources.limits[name])))
      message: no two containers may have the same limits
namespaces:
- metadata: {name: ns}
requests:
- name: different limits
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: web, namespace: ns}
    spec:
      containers:
      - {name: app, resources: {limits: {memory: 1Gi}}}
      - {name: proxy, resources: {limits: {memory: 2Gi}}}
  expect: {verdict: allowed}
- name: equal limits
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: web, namespace: ns}
    spec:
      containers:
      - {name: app, resources: {limits: {memory: 1Gi}}}
      - {name: proxy, resources: {limits: {memory: 1Gi}}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: no two containers may have the same limits'
