# Time zones come from the server's machine, including Local, which is Asia/Kolkata here. A time with the same offset
# as the local zone uses the local zone's rules.
# Upstream: Go's time.LoadLocation and time.Parse.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"]}]}
    variables:
    - {name: noon, expression: "timestamp(object.spec.at)"}
    validations:
    - {expression: "variables.noon.getHours('Local') == 12", messageExpression: "'Local: ' + string(variables.noon.getHours('Local'))"}
    - {expression: "variables.noon.getHours(object.spec.zone) == 12", messageExpression: "object.spec.zone + ': ' + string(variables.noon.getHours(object.spec.zone))"}
    - {expression: "['Asia/Tokyo', 'America/New_York'].exists(zone, variables.noon.getHours(zone) == 12)"}
    - {expression: "string(variables.noon + duration('24h')) == ''", messageExpression: "string(variables.noon - duration('876600h'))"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns}
kinds:
- {apiVersion: example.com/v1, kind: Widget, namespaced: true}
requests:
- name: in summer
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {at: "2024-07-15T12:00:00Z", zone: Europe/Berlin}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: Local: 17'
    - 'p/b 1 [Audit]: Europe/Berlin: 14'
    - 'p/b 2 [Audit]: failed expression: [''Asia/Tokyo'', ''America/New_York''].exists(zone, variables.noon.getHours(zone) == 12)'
    - 'p/b 3 [Audit]: 1924-07-15T12:00:00Z'
- name: in the server's zone
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {at: "2024-07-15T12:00:00+05:30", zone: Local}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 2 [Audit]: failed expression: [''Asia/Tokyo'', ''America/New_York''].exists(zone, variables.noon.getHours(zone) == 12)'
    - 'p/b 3 [Audit]: 1924-07-15T12:00:00+05:30'
- name: in a zone that there is not
  object: {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: ns}, spec: {at: "2024-07-15T12:00:00Z", zone: Nowhere/City}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: Local: 17'
    - 'p/b 1 [Audit]: expression ''variables.noon.getHours(object.spec.zone) == 12'' resulted in error: unknown time zone Nowhere/City'
    - 'p/b 2 [Audit]: failed expression: [''Asia/Tokyo'', ''America/New_York''].exists(zone, variables.noon.getHours(zone) == 12)'
    - 'p/b 3 [Audit]: 1924-07-15T12:00:00Z'
