# The webhooks at https://webhook.example.invalid are the demo's own (go/testing/cmd/demo/webhook.go): it starts a server, and puts its address in place of
# this host, and its certificate authority into caBundle, when it applies this file. /advise allows with a warning and an audit annotation that
# say what it was asked; /refuse denies.
apiVersion: v1
kind: Namespace
metadata:
  name: validating-webhooks
  labels:
    example: validating-webhooks
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: existing
  namespace: validating-webhooks
  labels: {advice: wanted}
data: {level: "1"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: editors
  namespace: validating-webhooks
rules:
- apiGroups: [""]
  resources: [configmaps]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: editors
  namespace: validating-webhooks
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: editors}
subjects:
- {apiGroup: rbac.authorization.k8s.io, kind: User, name: alice}
- {apiGroup: rbac.authorization.k8s.io, kind: User, name: bob}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: keepers
  namespace: validating-webhooks
rules:
- apiGroups: [policy.example.com]
  resources: [guards]
  verbs: [pass]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: keepers
  namespace: validating-webhooks
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: keepers}
subjects:
- {apiGroup: rbac.authorization.k8s.io, kind: User, name: bob}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: configmaps.example.com
webhooks:
# Called for the objects that ask for it, when they go, too.
- name: advise.configmaps.example.com
  clientConfig: {url: "https://webhook.example.invalid/advise"}
  namespaceSelector: {matchLabels: {example: validating-webhooks}}
  objectSelector: {matchLabels: {advice: wanted}}
  rules:
  - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, DELETE], resources: [configmaps]}
  failurePolicy: Fail
  sideEffects: None
  admissionReviewVersions: [v1]
# Called only if all conditions are true. One that has an error decides as a webhook does that cannot be called.
- name: refuse.configmaps.example.com
  clientConfig: {url: "https://webhook.example.invalid/refuse"}
  namespaceSelector: {matchLabels: {example: validating-webhooks}}
  rules:
  - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}
  matchConditions:
  - name: guarded
    expression: object.metadata.name.startsWith('guarded-')
  - name: above-level-3
    expression: int(object.data.level) > 3
  - name: without-pass
    expression: "!authorizer.group('policy.example.com').resource('guards').namespace(request.namespace).check('pass').allowed()"
  failurePolicy: Fail
  sideEffects: None
  admissionReviewVersions: [v1]
# Nothing listens on this port: the failure is ignored, and noted in the audit log.
- name: ignored.configmaps.example.com
  clientConfig: {url: "https://127.0.0.1:1/absent"}
  namespaceSelector: {matchLabels: {example: validating-webhooks}}
  objectSelector: {matchLabels: {absent: ignored}}
  rules:
  - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}
  failurePolicy: Ignore
  sideEffects: None
  admissionReviewVersions: [v1]
- name: needed.configmaps.example.com
  clientConfig: {url: "https://127.0.0.1:1/absent"}
  namespaceSelector: {matchLabels: {example: validating-webhooks}}
  objectSelector: {matchLabels: {absent: needed}}
  rules:
  - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}
  failurePolicy: Fail
  sideEffects: None
  admissionReviewVersions: [v1]
---
# Both ask for version v1. A request in v2 is converted for the first, and is not for the second.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: scalers.example.com
webhooks:
- name: equivalent.scalers.example.com
  clientConfig: {url: "https://webhook.example.invalid/advise"}
  namespaceSelector: {matchLabels: {example: validating-webhooks}}
  rules:
  - {apiGroups: [autoscaling], apiVersions: [v1], operations: [CREATE], resources: [horizontalpodautoscalers]}
  matchPolicy: Equivalent
  failurePolicy: Fail
  sideEffects: None
  admissionReviewVersions: [v1]
- name: exact.scalers.example.com
  clientConfig: {url: "https://webhook.example.invalid/refuse"}
  namespaceSelector: {matchLabels: {example: validating-webhooks}}
  rules:
  - {apiGroups: [autoscaling], apiVersions: [v1], operations: [CREATE], resources: [horizontalpodautoscalers]}
  matchPolicy: Exact
  failurePolicy: Fail
  sideEffects: None
  admissionReviewVersions: [v1]
