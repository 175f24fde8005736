package jsonpatch

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"
)

const podObject = `
apiVersion: v1
kind: Pod
metadata:
  name: web-6d4cf56db6-x2x7k
  namespace: shop
  uid: 0d1d4e0c-5d0f-4c6b-9a53-0d7d7a6f0d31
  creationTimestamp: "2024-05-01T10:00:00Z"
  labels: {app: web, tier: front, app.kubernetes.io/name: web, app.kubernetes.io/part-of: shop}
  annotations: {prometheus.io/scrape: "true", checksum/config: 6d1f0e2a9c}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-6d4cf56db6, uid: a2bf6a0f, controller: true}]
spec:
  serviceAccountName: web
  nodeSelector: {kubernetes.io/os: linux}
  containers:
  - name: web
    image: registry.example.com/shop/web:1.24.3
    args: [--listen=:8080]
    ports: [{name: http, containerPort: 8080, protocol: TCP}]
    env: [{name: MODE, value: production}, {name: POD_IP, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: status.podIP}}}]
    resources: {limits: {cpu: 500m, memory: 256Mi}, requests: {cpu: 250m}}
    volumeMounts: [{name: config, mountPath: /etc/web, readOnly: true}]
    livenessProbe: {httpGet: {path: /healthz, port: http, scheme: HTTP}, periodSeconds: 10}
    imagePullPolicy: IfNotPresent
    securityContext: {runAsNonRoot: true, capabilities: {drop: [ALL]}}
  - name: proxy
    image: registry.example.com/proxy:2.1
    imagePullPolicy: Always
  volumes: [{name: config, configMap: {name: web, defaultMode: 420}}]
  tolerations: [{key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 300}]
  restartPolicy: Always
`

var objects = map[string]string{
	"pod":        podObject,
	"bare pod":   `{apiVersion: v1, kind: Pod, metadata: {name: bare}, spec: {containers: [{name: main, image: nginx}]}}`,
	"service":    `{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: LoadBalancer, ports: [{port: 80, targetPort: http}]}}`,
	"config map": `{apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {mode: production, a.conf: "x = <1>\n"}}`,
	"secret":     `{apiVersion: v1, kind: Secret, metadata: {name: web}, data: {password: c2VjcmV0}}`,
	"namespace":  `{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {team: shop}}}`,
	"claim":      `{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {resources: {requests: {storage: 1Gi}}}}`,
	"role":       `{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: r}, rules: [{verbs: [get], apiGroups: [""], resources: [pods]}]}`,
	"ingress":    `{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web}, spec: {rules: [{host: shop.example.com}]}}`,
	"custom object": `{apiVersion: example.com/v1, kind: Widget, metadata: {name: w, labels: {a: b}}, ` +
		`spec: {size: 3, ratio: 0.5, parts: [{name: x}], none: null}}`,
	"deployment": `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: web}}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "web:1", env: [{name: A, value: a}]}]}`,
}

func decodeObject(t testing.TB, name string) runtime.Object {
	t.Helper()
	custom := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(objects[name]), custom); err != nil {
		t.Fatal(name, err)
	}
	typed, err := scheme.New(custom.GroupVersionKind())
	if err != nil {
		return custom
	}
	if err := yaml.UnmarshalStrict([]byte(objects[name]), typed); err != nil {
		t.Fatal(name, err)
	}
	return typed
}
