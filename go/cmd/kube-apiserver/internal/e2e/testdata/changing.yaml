# Policies and params that change under load. VERSION becomes another number each time, so each change changes answers.
{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {version: vVERSION}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: first, namespace: shop, labels: {param: "yes"}}, data: {value: vVERSION}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: second, namespace: shop, labels: {param: "yes"}}, data: {value: vVERSION}}
---
{apiVersion: example.com/v1, kind: Widget, metadata: {name: limit, namespace: shop}, spec: {replicas: VERSION}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: by-selector}
spec:
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  reinvocationPolicy: IfNeeded
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration:
      expression: "Object{metadata: Object.metadata{labels: {'last': string(params.data.value), 'policy': 'vVERSION', 'ns': string(namespaceObject.metadata.?labels.version.orValue(''))}}}"
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: by-selector}
spec: {policyName: by-selector, paramRef: {selector: {matchLabels: {param: "yes"}}, parameterNotFoundAction: Allow}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: by-name}
spec:
  paramKind: {apiVersion: example.com/v1, kind: Widget}
  matchConstraints:
    resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments]}]
  reinvocationPolicy: Never
  mutations:
  - {patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/spec/replicas', value: params.spec.replicas}]"}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: by-name}
spec: {policyName: by-name, paramRef: {name: limit, parameterNotFoundAction: Deny}}
---
# Upstream lists the errors of these patches in random order.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: several-errors}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [services]}]
  reinvocationPolicy: Never
  mutations:
  - {patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{spec: Object.spec{type: 1, externalName: VERSION}}"}}
  - {patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{spec: Object.spec{one: 1, other: 2}}"}}
  - {patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{spec: Object.spec{selector: {'a': 'b'}, externalIPs: ['a']}}"}}
  - {patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{spec: Object.one{}, metadata: Object.other{}}"}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: several-errors}
spec: {policyName: several-errors}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: warning}
spec:
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints:
    resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE], resources: [pods, jobs]}]
  validations:
  - {expression: "false", messageExpression: "'vVERSION ' + params.data.value + namespaceObject.metadata.?labels.version.orValue('')"}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: warning}
spec: {policyName: warning, validationActions: [Warn, Audit], paramRef: {name: first, parameterNotFoundAction: Allow}}
---
# Upstream iterates over maps in random order.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: keys}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]
  validations:
  - {expression: "false", messageExpression: "'vVERSION ' + object.data.map(key, string(key)).join(' ')"}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: keys}
spec: {policyName: keys, validationActions: [Deny]}
