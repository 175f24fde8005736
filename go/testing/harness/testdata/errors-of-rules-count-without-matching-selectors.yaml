# A rule names a version of Deployments that has no kind, so it cannot say whether it matches. Kubernetes 1.37 looks at the
# selectors first, so that the error only counts if they match. Since 1.38 it looks at the rules first.
# Upstream: policy/matching/matching.go, Matches.
unordered: true
policies:
- metadata: {name: by-binding}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: ["*"], operations: ["*"], resources: [deployments]}]}
    validations: [{expression: "true"}]
- metadata: {name: by-policy}
  spec:
    matchConstraints:
      objectSelector: {matchLabels: {app: web}}
      resourceRules: [{apiGroups: [apps], apiVersions: [v0], operations: ["*"], resources: [deployments]}]
    validations: [{expression: "true"}]
bindings:
- metadata: {name: by-binding}
  spec:
    policyName: by-binding
    validationActions: [Deny]
    matchResources:
      namespaceSelector: {matchLabels: {env: prod}}
      excludeResourceRules: [{apiGroups: [apps], apiVersions: [v0], operations: ["*"], resources: [deployments]}]
- {metadata: {name: by-policy}, spec: {policyName: by-policy, validationActions: [Deny]}}
namespaces:
- metadata: {name: prod, labels: {env: prod}}
- metadata: {name: test, labels: {env: test}}
requests:
- name: all selectors match
  object: {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: prod, labels: {app: web}}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'deployments.apps "web" is forbidden: ValidatingAdmissionPolicy ''by-binding'' with binding ''by-binding'' denied request: failed to configure binding: unable to convert to apps/v0, Resource=deployments: unknown kind'
- name: only the selector of the policy matches
  object: {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: test, labels: {app: web}}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'deployments.apps "web" is forbidden: ValidatingAdmissionPolicy ''by-policy'' denied request: failed to configure policy: unable to convert to apps/v0, Resource=deployments: unknown kind'
  since:
    38:
      expect:
        verdict: denied
        code: 422
        reason: Invalid
        message: 'deployments.apps "web" is forbidden: ValidatingAdmissionPolicy ''by-binding'' with binding ''by-binding'' denied request: failed to configure binding: unable to convert to apps/v0, Resource=deployments: unknown kind'
- name: no selector matches
  object: {apiVersion: apps/v1, kind: Deployment, metadata: {name: db, namespace: test, labels: {app: db}}}
  expect: {verdict: allowed}
  since:
    38:
      expect:
        verdict: denied
        code: 422
        reason: Invalid
        message: 'deployments.apps "db" is forbidden: ValidatingAdmissionPolicy ''by-binding'' with binding ''by-binding'' denied request: failed to configure binding: unable to convert to apps/v0, Resource=deployments: unknown kind'
