apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: singular}
spec:
  matchConstraints:
    resourceRules:
    - apiGroups: ["", apps]
      apiVersions: [v1]
      operations: [CREATE]
      resources:
      - pod # want: no-such-resource
      - deployments
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [deployments]} # want: no-such-resource
    - {apiGroups: [extensions], apiVersions: [v1beta1], operations: [CREATE], resources: [ingresses]} # want: no-such-resource
    - {apiGroups: [apps/v1], apiVersions: [v1], operations: [CREATE], resources: [deployments]} # want: no-such-resource "write resource "deployments" with apiGroup "apps" and apiVersion "v1""
    - {apiGroups: [core], apiVersions: [v1], operations: [CREATE], resources: [pods]} # want: no-such-resource "write resource "pods" with apiGroup "" and apiVersion "v1""
    - {apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE], resources: [Deployments]} # want: no-such-resource "write "deployments""
    - {apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE], resources: [deployment]} # want: no-such-resource "write "deployments""
    - {apiGroups: [example.com], apiVersions: [example.com/v1], operations: [CREATE], resources: [gadgets]} # want: no-such-resource
    - {apiGroups: [example.com], apiVersions: [v1], operations: [CREATE], resources: [cache]} # want: no-such-resource "write resource "caches" with apiGroup "example.com" and apiVersion "v1""
    - {apiGroups: [example.com], apiVersions: [v2, v3], operations: [CREATE], resources: [caches]} # want: no-such-resource "write resource "caches" with apiGroup "example.com" and apiVersion "v1""
  validations:
  - expression: object.metadata.name != 'a'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: plural-custom-or-off}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: ["", apps], apiVersions: [v1, v1beta1], operations: [CREATE], resources: [pods, pods/exec, deployments, "*/scale"]}
    - {apiGroups: [example.com], apiVersions: [v1], operations: [CREATE], resources: [widget]}
    - {apiGroups: [networking.k8s.io], apiVersions: ["*"], operations: [CREATE], resources: [ingresses]}
    - {apiGroups: [apiextensions.k8s.io], apiVersions: [v1], operations: [CREATE], resources: [customresourcedefinitions]}
    - {apiGroups: [example.com], apiVersions: [v1, v2], operations: [CREATE], resources: [caches, caches/status, "*"]}
    - {apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE], resources: [pods, widgets, caches, "*/scale"]}
    - {apiGroups: [metrics.k8s.io], apiVersions: [v1beta1], operations: [CREATE], resources: [pods]}
  validations:
  - expression: object.metadata.name != 'a'
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: caches.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Cache, plural: caches, singular: cache, listKind: CacheList}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
  - {name: v3, served: false, storage: false, schema: {openAPIV3Schema: {type: object}}}
