# Several loops have a common part, but each result depends on the whole loop. Some of these validations allow a Pod's
# host port, and others allow it because of a container's name.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "object.spec.containers.all(c, !has(c.ports) || c.ports.all(p, !has(p.hostPort) || p.hostPort < 1000))", message: below 1000}
    - {expression: "object.spec.containers.all(c, !has(c.ports) || c.ports.all(p, !has(p.hostPort) || p.hostPort < 9000))", message: below 9000}
    - {expression: "object.spec.containers.all(c, c.image.contains(':') && (!has(c.ports) || c.ports.all(p, !has(p.hostPort) || p.hostPort < 2000)))", message: below 2000 with a tag}
    - {expression: "object.spec.containers.all(c, has(c.securityContext) && c.securityContext.privileged == false || c.name == 'web')", message: web may}
    - {expression: "object.spec.containers.all(c, has(c.securityContext) && c.securityContext.privileged == false || c.name == 'db')", message: db may}
    - {expression: "object.spec.containers.exists(c, !has(c.securityContext) && c.name == 'sidecar')", message: sidecar}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns}
requests:
- name: with a host port
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: web, namespace: ns}
    spec:
      containers:
      - {name: web, image: "web:1", ports: [{containerPort: 80}, {containerPort: 81, hostPort: 8080}]}
      - {name: sidecar, image: "sidecar:1", securityContext: {privileged: false}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: below 1000'
    - 'p/b 2 [Audit]: below 2000 with a tag'
    - 'p/b 4 [Audit]: db may'
    - 'p/b 5 [Audit]: sidecar'
- name: without
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: web, namespace: ns}
    spec:
      containers:
      - {name: web, image: "web:1", ports: [{containerPort: 80}], securityContext: {privileged: false}}
      - {name: sidecar, image: "sidecar:1"}
  expect:
    verdict: allowed
    failures:
    - 'p/b 3 [Audit]: web may'
    - 'p/b 4 [Audit]: db may'
