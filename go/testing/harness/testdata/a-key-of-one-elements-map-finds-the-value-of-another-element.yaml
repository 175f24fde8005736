# Two loops visit the same list. A key from the outer element's map selects a value in the inner element's map.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
    validations:
    - expression: >-
        object.spec.containers.all(x, object.spec.containers.all(y, x.resources.limits.all(name, x.resources.limits[name] == y.resources.limits[name])))
      message: all containers must have the same limits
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
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'pods "web" is forbidden: ValidatingAdmissionPolicy ''p'' with binding ''p'' denied request: all containers must have the same limits'
- name: equal limits
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: web, namespace: ns}
    spec:
      containers:
      - {name: app, resources: {limits: {memory: 1Gi}}}
      - {name: proxy, resources: {limits: {memory: 1Gi}}}
  expect: {verdict: allowed}
