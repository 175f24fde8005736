# If a rule names the request's resource, the request is matched as it is. Otherwise it is matched as the equivalent
# resource that the first matching rule names, even in another group. The kind follows, also for subresources.
# Upstream: policy/matching/matching.go, matchesResourceRules.
unordered: true
policies:
- metadata: {name: a-wildcard}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"]}]}
    validations: &says [{expression: "false", messageExpression: "[request.resource.group, request.resource.version, request.kind.group, request.kind.version, request.kind.kind].join(' ') + ', ' + string(object.apiVersion)"}]
- metadata: {name: b-as-requested}
  spec:
    validations: *says
    matchConstraints:
      resourceRules:
      - {apiGroups: [extensions], apiVersions: [v1], operations: ["*"], resources: [deployments, deployments/scale]}
      - {apiGroups: [apps], apiVersions: [v1beta1], operations: ["*"], resources: [deployments, deployments/scale]}
      - {apiGroups: [apps], apiVersions: [v1], operations: ["*"], resources: [deployments, deployments/scale]}
- metadata: {name: c-exact}
  spec:
    validations: *says
    matchConstraints:
      matchPolicy: Exact
      resourceRules:
      - {apiGroups: [extensions], apiVersions: [v1beta1], operations: ["*"], resources: [deployments, deployments/scale]}
      - {apiGroups: [apps], apiVersions: [v1beta1], operations: ["*"], resources: [deployments, deployments/scale]}
- metadata: {name: d-extensions-first}
  spec:
    validations: *says
    matchConstraints:
      resourceRules:
      - {apiGroups: [extensions], apiVersions: [v1beta1], operations: ["*"], resources: [deployments, deployments/scale]}
      - {apiGroups: [apps], apiVersions: [v1beta1], operations: ["*"], resources: [deployments, deployments/scale]}
- metadata: {name: e-apps-first}
  spec:
    validations: *says
    matchConstraints:
      resourceRules:
      - {apiGroups: [apps], apiVersions: [v1beta1], operations: ["*"], resources: [deployments, deployments/scale]}
      - {apiGroups: [extensions], apiVersions: [v1beta1], operations: ["*"], resources: [deployments, deployments/scale]}
- metadata: {name: f-named}
  spec:
    validations: *says
    matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: ["*"], resources: [deployments, deployments/scale], resourceNames: [web]}]}
- metadata: {name: g-named-otherwise}
  spec:
    validations: *says
    matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: ["*"], resources: [deployments, deployments/scale], resourceNames: [db]}]}
- metadata: {name: h-excludes-exactly}
  spec:
    validations: *says
    matchConstraints:
      matchPolicy: Exact
      resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"]}]
      excludeResourceRules: [{apiGroups: [extensions], apiVersions: [v1beta1], operations: ["*"], resources: [deployments]}]
- metadata: {name: i-excludes-equivalents}
  spec:
    validations: *says
    matchConstraints:
      resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"]}]
      excludeResourceRules: [{apiGroups: [extensions], apiVersions: [v1beta1], operations: ["*"], resources: [deployments]}]
bindings:
- {metadata: {name: a}, spec: {policyName: a-wildcard, validationActions: [Audit]}}
- {metadata: {name: b}, spec: {policyName: b-as-requested, validationActions: [Audit]}}
- {metadata: {name: c}, spec: {policyName: c-exact, validationActions: [Audit]}}
- {metadata: {name: d}, spec: {policyName: d-extensions-first, validationActions: [Audit]}}
- {metadata: {name: e}, spec: {policyName: e-apps-first, validationActions: [Audit]}}
- {metadata: {name: f}, spec: {policyName: f-named, validationActions: [Audit]}}
- {metadata: {name: g}, spec: {policyName: g-named-otherwise, validationActions: [Audit]}}
- {metadata: {name: h}, spec: {policyName: h-excludes-exactly, validationActions: [Audit]}}
- {metadata: {name: i}, spec: {policyName: i-excludes-equivalents, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns}
requests:
- name: apps/v1
  object: {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'a-wildcard/a 0 [Audit]: apps v1 apps v1 Deployment, apps/v1'
    - 'b-as-requested/b 0 [Audit]: apps v1 apps v1 Deployment, apps/v1'
    - 'd-extensions-first/d 0 [Audit]: extensions v1beta1 extensions v1beta1 Deployment, extensions/v1beta1'
    - 'e-apps-first/e 0 [Audit]: apps v1beta1 apps v1beta1 Deployment, apps/v1beta1'
    - 'f-named/f 0 [Audit]: apps v1 apps v1 Deployment, apps/v1'
    - 'h-excludes-exactly/h 0 [Audit]: apps v1 apps v1 Deployment, apps/v1'
- name: scale in apps/v1
  object: {apiVersion: autoscaling/v1, kind: Scale, metadata: {name: web, namespace: ns}}
  apiVersion: autoscaling/v1
  kind: Scale
  resourceVersion: apps/v1
  resource: deployments
  subresource: scale
  expect:
    verdict: allowed
    failures:
    - 'b-as-requested/b 0 [Audit]: apps v1 autoscaling v1 Scale, autoscaling/v1'
    - 'd-extensions-first/d 0 [Audit]: extensions v1beta1 extensions v1beta1 Scale, extensions/v1beta1'
    - 'e-apps-first/e 0 [Audit]: apps v1beta1 apps v1beta1 Scale, apps/v1beta1'
    - 'f-named/f 0 [Audit]: apps v1 autoscaling v1 Scale, autoscaling/v1'
    - 'h-excludes-exactly/h 0 [Audit]: apps v1 autoscaling v1 Scale, autoscaling/v1'
    - 'i-excludes-equivalents/i 0 [Audit]: apps v1 autoscaling v1 Scale, autoscaling/v1'
- name: extensions/v1beta1
  object: {apiVersion: extensions/v1beta1, kind: Deployment, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'a-wildcard/a 0 [Audit]: extensions v1beta1 extensions v1beta1 Deployment, extensions/v1beta1'
    - 'b-as-requested/b 0 [Audit]: apps v1beta1 apps v1beta1 Deployment, apps/v1beta1'
    - 'c-exact/c 0 [Audit]: extensions v1beta1 extensions v1beta1 Deployment, extensions/v1beta1'
    - 'd-extensions-first/d 0 [Audit]: extensions v1beta1 extensions v1beta1 Deployment, extensions/v1beta1'
    - 'e-apps-first/e 0 [Audit]: extensions v1beta1 extensions v1beta1 Deployment, extensions/v1beta1'
    - 'f-named/f 0 [Audit]: apps v1 apps v1 Deployment, apps/v1'
- name: scale in extensions/v1beta1
  object: {apiVersion: extensions/v1beta1, kind: Scale, metadata: {name: web, namespace: ns}}
  apiVersion: extensions/v1beta1
  kind: Scale
  resource: deployments
  subresource: scale
  expect:
    verdict: allowed
    failures:
    - 'b-as-requested/b 0 [Audit]: apps v1beta1 apps v1beta1 Scale, apps/v1beta1'
    - 'c-exact/c 0 [Audit]: extensions v1beta1 extensions v1beta1 Scale, extensions/v1beta1'
    - 'd-extensions-first/d 0 [Audit]: extensions v1beta1 extensions v1beta1 Scale, extensions/v1beta1'
    - 'e-apps-first/e 0 [Audit]: extensions v1beta1 extensions v1beta1 Scale, extensions/v1beta1'
    - 'f-named/f 0 [Audit]: apps v1 autoscaling v1 Scale, autoscaling/v1'
    - 'h-excludes-exactly/h 0 [Audit]: extensions v1beta1 extensions v1beta1 Scale, extensions/v1beta1'
    - 'i-excludes-equivalents/i 0 [Audit]: extensions v1beta1 extensions v1beta1 Scale, extensions/v1beta1'
