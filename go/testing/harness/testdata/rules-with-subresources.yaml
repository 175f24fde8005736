# T30: `pods/*` also matches pods, `*` matches no subresource, `*/*` matches everything, and `*/status` matches each
# status.
# Upstream: webhook/predicates/rules/rules.go.
unordered: true
policies:
- metadata: {name: pods-star}
  spec: {matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: ["pods/*"]}]}, validations: [{expression: "false"}]}
- metadata: {name: star}
  spec: {matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: ["*"]}]}, validations: [{expression: "false"}]}
- metadata: {name: star-star}
  spec: {matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: ["*/*"]}]}, validations: [{expression: "false"}]}
- metadata: {name: star-status}
  spec: {matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: ["*/status"]}]}, validations: [{expression: "false"}]}
bindings:
- {metadata: {name: pods-star}, spec: {policyName: pods-star, validationActions: [Audit]}}
- {metadata: {name: star}, spec: {policyName: star, validationActions: [Audit]}}
- {metadata: {name: star-star}, spec: {policyName: star-star, validationActions: [Audit]}}
- {metadata: {name: star-status}, spec: {policyName: star-status, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: pods
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'pods-star/pods-star 0 [Audit]: failed expression: false'
    - 'star/star 0 [Audit]: failed expression: false'
    - 'star-star/star-star 0 [Audit]: failed expression: false'
- name: pods/status
  operation: UPDATE
  subresource: status
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  oldObject: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'pods-star/pods-star 0 [Audit]: failed expression: false'
    - 'star-star/star-star 0 [Audit]: failed expression: false'
    - 'star-status/star-status 0 [Audit]: failed expression: false'
- name: services
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'star/star 0 [Audit]: failed expression: false'
    - 'star-star/star-star 0 [Audit]: failed expression: false'
- name: services/status
  operation: UPDATE
  subresource: status
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  oldObject: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'star-star/star-star 0 [Audit]: failed expression: false'
    - 'star-status/star-status 0 [Audit]: failed expression: false'
