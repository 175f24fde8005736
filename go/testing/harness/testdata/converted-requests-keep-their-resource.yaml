# kubernetes commit 09a47412b: Under matchPolicy Equivalent, request.resource is the matched resource and
# request.requestResource the original one. Under Exact, another version does not match. An object that cannot be
# converted is a configuration error.
# Upstream: policy/validating/dispatcher.go.
unordered: true
policies:
- metadata: {name: equivalent}
  spec:
    matchConstraints: {matchPolicy: Equivalent, resourceRules: [{apiGroups: [example.com], apiVersions: [v2], operations: ["*"], resources: [widgets]}]}
    validations: [{expression: "false", messageExpression: "[request.resource.version, request.kind.version, request.requestResource.version, request.requestKind.version, string(object.apiVersion), string(object.spec.convertedTo)].join(' ')"}]
- metadata: {name: exact}
  spec:
    matchConstraints: {matchPolicy: Exact, resourceRules: [{apiGroups: [example.com], apiVersions: [v2], operations: ["*"], resources: [widgets]}]}
    validations: [{expression: "false"}]
- metadata: {name: unconvertible}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [example.com], apiVersions: [v3], operations: [DELETE], resources: [widgets]}]}
    validations: [{expression: "true"}]
bindings:
- {metadata: {name: equivalent}, spec: {policyName: equivalent, validationActions: [Audit]}}
- {metadata: {name: exact}, spec: {policyName: exact, validationActions: [Deny]}}
- {metadata: {name: unconvertible}, spec: {policyName: unconvertible, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
- {apiVersion: example.com/v2, kind: Widget, namespaced: true}
- {apiVersion: example.com/v3, kind: Widget, namespaced: true}
requests:
- name: v1
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {}}
  expect:
    verdict: allowed
    failures:
    - 'equivalent/equivalent 0 [Audit]: v2 v2 v1 v1 example.com/v2 v2'
- name: unconvertible
  operation: DELETE
  oldObject: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'widgets.example.com "w" is forbidden: ValidatingAdmissionPolicy ''unconvertible'' with binding ''unconvertible'' denied request: failed to configure binding: failed to convert object version: conversion webhook for example.com/v3, Kind=Widget failed: no'
    failures:
    - 'equivalent/equivalent 0 [Audit]: failed expression: false'
