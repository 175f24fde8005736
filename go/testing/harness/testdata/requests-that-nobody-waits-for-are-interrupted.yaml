# Upstream continues a request whose context has ended. Expressions check the context after every 100 iterations of
# comprehensions, and count only iterations with a step. Then they end with an error that operators absorb. A variable
# counts its own iterations.
# Upstream: cel-go/cel/program.go, interpreter/interpretable.go, folder.
policies:
- metadata: {name: fail}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    variables:
    - {name: few, expression: "lists.range(99).map(x, x)"}
    - {name: many, expression: "lists.range(100).map(x, x)"}
    validations:
    - {expression: "lists.range(99).all(x, x >= 0)", message: 99 rounds are few}
    - {expression: "lists.range(100).all(x, x >= 0)"}
    - {expression: "lists.range(100).exists(x, x == 99)"}
    - {expression: "lists.range(100).exists(x, x == 98)"}
    - {expression: "lists.range(200).all(x, x < 99)", message: the hundredth round decides}
    - {expression: "lists.range(200).all(x, x < 98)", message: the round before the hundredth decides}
    - {expression: "lists.range(200).exists_one(x, x == 1)"}
    - {expression: "lists.range(200).filter(x, x > 1).size() == 198"}
    - {expression: "lists.range(100).all(x, x >= 0) || true"}
    - {expression: "lists.range(100).all(x, x >= 0) && false", message: absorbed}
    - {expression: "(lists.range(100).all(x, x >= 0) || true) && [1].all(x, x == 1)"}
    - {expression: "(lists.range(100).all(x, x >= 0) || true) && [].all(x, x == 1)"}
    - {expression: "lists.range(9).all(x, lists.range(10).all(y, x * y >= 0))"}
    - {expression: "lists.range(9).all(x, lists.range(10).all(y, x * y >= 0)) && [1].all(x, x == 1)"}
    - {expression: "lists.range(10).map(x, lists.range(10).map(y, x * y)).size() == 10"}
    - {expression: "lists.range(10).transformList(i, x, lists.range(10).filter(y, x * y > i)).size() == 10"}
    - {expression: "lists.range(200).map(x, x < 5, x).size() == 5"}
    - {expression: "lists.range(60).all(x, x >= 0) && lists.range(60).all(x, x < 60)"}
    - {expression: "variables.few.size() == 99 && variables.few.all(x, x >= 0)"}
    - {expression: "variables.many.size() == 100"}
    - {expression: "variables.many.size() == 100 || variables.few.all(x, x >= 0)"}
    - {expression: "object.metadata.labels.all(k, lists.range(60).all(x, x >= 0))"}
    - {expression: "object.metadata.labels.transformMap(k, v, lists.range(60).size() + lists.range(60).filter(x, x > 1).size()).size() == 2"}
    - {expression: "false", messageExpression: "'last of ' + string(lists.range(99).map(x, x)[98])"}
    - {expression: "false", message: the message, messageExpression: "'last of ' + string(lists.range(100).map(x, x)[99])"}
- metadata: {name: ignore}
  spec:
    failurePolicy: Ignore
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [services]}]}
    validations: [{expression: "lists.range(100).all(x, x >= 0)"}, {expression: "false", message: another}]
    auditAnnotations: [{key: kept, valueExpression: "'kept'"}, {key: lost, valueExpression: "string(lists.range(100).map(x, x).size())"}]
- metadata: {name: conditions}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [secrets]}]}
    matchConditions: [{name: c, expression: "lists.range(100).all(x, x >= 0)"}]
    validations: [{expression: "true"}]
- metadata: {name: annotations}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [configmaps]}]}
    auditAnnotations: [{key: kept, valueExpression: "'kept'"}, {key: lost, valueExpression: "string(lists.range(100).map(x, x).size())"}]
bindings:
- {metadata: {name: b}, spec: {policyName: fail, validationActions: [Audit]}}
- {metadata: {name: ignore}, spec: {policyName: ignore, validationActions: [Deny]}}
- {metadata: {name: conditions}, spec: {policyName: conditions, validationActions: [Deny]}}
- {metadata: {name: annotations}, spec: {policyName: annotations, validationActions: [Warn]}}
namespaces:
- metadata: {name: ns}
requests:
- name: somebody waits
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {a: b, c: d}}}
  expect:
    verdict: allowed
    failures:
    - 'fail/b 4 [Audit]: the hundredth round decides'
    - 'fail/b 5 [Audit]: the round before the hundredth decides'
    - 'fail/b 9 [Audit]: absorbed'
    - 'fail/b 23 [Audit]: last of 98'
    - 'fail/b 24 [Audit]: last of 99'
- name: nobody waits
  ended: true
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns, labels: {a: b, c: d}}}
  expect:
    verdict: allowed
    failures:
    - 'fail/b 1 [Audit]: expression ''lists.range(100).all(x, x >= 0)'' resulted in error: operation interrupted: context canceled'
    - 'fail/b 2 [Audit]: expression ''lists.range(100).exists(x, x == 99)'' resulted in error: operation interrupted: context canceled'
    - 'fail/b 4 [Audit]: expression ''lists.range(200).all(x, x < 99)'' resulted in error: operation interrupted: context canceled'
    - 'fail/b 5 [Audit]: the round before the hundredth decides'
    - 'fail/b 6 [Audit]: expression ''lists.range(200).exists_one(x, x == 1)'' resulted in error: operation interrupted: context canceled'
    - 'fail/b 7 [Audit]: expression ''lists.range(200).filter(x, x > 1).size() == 198'' resulted in error: operation interrupted: context canceled'
    - 'fail/b 9 [Audit]: absorbed'
    - 'fail/b 10 [Audit]: expression ''(lists.range(100).all(x, x >= 0) || true) && [1].all(x, x == 1)'' resulted in error: operation interrupted: context canceled'
    - 'fail/b 13 [Audit]: expression ''lists.range(9).all(x, lists.range(10).all(y, x * y >= 0)) && [1].all(x, x == 1)'' resulted in error: operation interrupted: context canceled'
    - 'fail/b 14 [Audit]: expression ''lists.range(10).map(x, lists.range(10).map(y, x * y)).size() == 10'' resulted in error: operation interrupted: context canceled'
    - 'fail/b 15 [Audit]: expression ''lists.range(10).transformList(i, x, lists.range(10).filter(y, x * y > i)).size() == 10'' resulted in error: operation interrupted: context canceled'
    - 'fail/b 16 [Audit]: expression ''lists.range(200).map(x, x < 5, x).size() == 5'' resulted in error: operation interrupted: context canceled'
    - 'fail/b 17 [Audit]: expression ''lists.range(60).all(x, x >= 0) && lists.range(60).all(x, x < 60)'' resulted in error: operation interrupted: context canceled'
    - 'fail/b 19 [Audit]: expression ''variables.many.size() == 100'' resulted in error: composited variable "many" fails to evaluate: operation interrupted: context canceled'
    - 'fail/b 21 [Audit]: expression ''object.metadata.labels.all(k, lists.range(60).all(x, x >= 0))'' resulted in error: operation interrupted: context canceled'
    - 'fail/b 22 [Audit]: expression ''object.metadata.labels.transformMap(k, v, lists.range(60).size() + lists.range(60).filter(x, x > 1).size()).size() == 2'' resulted in error: operation interrupted: context canceled'
    - 'fail/b 23 [Audit]: last of 98'
    - 'fail/b 24 [Audit]: the message'
  until:
    36:
      expect:
        verdict: allowed
        failures:
        - 'fail/b 1 [Audit]: expression ''lists.range(100).all(x, x >= 0)'' resulted in error: operation interrupted'
- name: nobody waits, and errors are ignored
  ended: true
  object: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'services "web" is forbidden: ValidatingAdmissionPolicy ''ignore'' with binding ''ignore'' denied request: another'
    annotations:
      ignore/kept: kept
- name: nobody waits for a condition
  ended: true
  object: {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'secrets "web" is forbidden: ValidatingAdmissionPolicy ''conditions'' with binding ''conditions'' denied request: expression ''lists.range(100).all(x, x >= 0)'' resulted in error: operation interrupted: context canceled'
  until:
    36:
      expect:
        verdict: denied
        code: 422
        reason: Invalid
        message: 'secrets "web" is forbidden: ValidatingAdmissionPolicy ''conditions'' with binding ''conditions'' denied request: expression ''lists.range(100).all(x, x >= 0)'' resulted in error: operation interrupted'
- name: nobody waits for an annotation
  ended: true
  object: {apiVersion: v1, kind: ConfigMap, metadata: {name: web, namespace: ns}}
  expect:
    verdict: denied
    code: 422
    reason: Invalid
    message: 'configmaps "web" is forbidden: ValidatingAdmissionPolicy ''annotations'' with binding ''annotations'' denied request: expression ''string(lists.range(100).map(x, x).size())'' resulted in error: operation interrupted: context canceled'
    annotations:
      annotations/kept: kept
  until:
    36:
      expect:
        verdict: denied
        code: 422
        reason: Invalid
        message: 'configmaps "web" is forbidden: ValidatingAdmissionPolicy ''annotations'' with binding ''annotations'' denied request: expression ''string(lists.range(100).map(x, x).size())'' resulted in error: operation interrupted'
        annotations:
          annotations/kept: kept
