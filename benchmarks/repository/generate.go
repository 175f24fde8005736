package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// objectsPerOverlay is the number of objects that an overlay gives. Seven are workloads.
const objectsPerOverlay = 20

// podTemplate is indented for a Deployment.
const podTemplate = `  template:
    metadata:
      labels: {app: NAME}
    spec:
      serviceAccountName: app
      securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: main
        image: registry.example/NAME:1.0
        ports: [{name: http, containerPort: 8080}]
        envFrom: [{configMapRef: {name: settings}}]
        env:
        - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        resources:
          requests: {cpu: 100m, memory: 64Mi}
          limits: {memory: 128Mi}
        readinessProbe: {httpGet: {path: /ready, port: http}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts: [{name: scratch, mountPath: /tmp}]
      volumes: [{name: scratch, emptyDir: {}}]
`

const service = `apiVersion: v1
kind: Service
metadata: {name: NAME}
spec:
  selector: {app: NAME}
  ports: [{name: http, port: 80, targetPort: http}]
`

const others = `apiVersion: v1
kind: ServiceAccount
metadata: {name: app}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: app}
rules: [{apiGroups: [""], resources: [configmaps], verbs: [get, list]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: app}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: app}
subjects: [{kind: ServiceAccount, name: app}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: same-namespace}
spec: {podSelector: {}, ingress: [{from: [{podSelector: {}}]}]}
`

const overlay = `resources: [../../base, namespace.yaml]
namespace: NAMESPACE
labels: [{pairs: {environment: NAMESPACE}, includeTemplates: true}]
images: [{name: registry.example/APP-0, newTag: "2.0"}]
configMapGenerator: [{name: settings, literals: [ENVIRONMENT=NAMESPACE]}]
patches: [{path: replicas.yaml}]
`

var environments = []string{"staging", "production"}

func namespaceManifest(name string) string {
	return "apiVersion: v1\nkind: Namespace\nmetadata: {name: " + name + "}\n"
}

// applicationFiles returns the manifests of a base, by file name.
func applicationFiles(app string) map[string]string {
	files := map[string]string{"others.yaml": others}
	for i := range 7 {
		kind := map[bool]string{true: "StatefulSet", false: "Deployment"}[i == 6]
		name := fmt.Sprintf("%s-%d", app, i)
		workload := "apiVersion: apps/v1\nkind: " + kind + "\nmetadata: {name: NAME}\nspec:\n  selector: {matchLabels: {app: NAME}}\n" + podTemplate
		files[name+".yaml"] = strings.ReplaceAll(workload+"---\n"+service, "NAME", name)
	}
	return files
}

// overlayFiles returns applications that each have a base and two overlays.
func overlayFiles(overlays int) map[string]string {
	files := map[string]string{}
	for i := range overlays {
		app, environment := fmt.Sprintf("app%d", i/2), environments[i%2]
		base := applicationFiles(app)
		for name, text := range base {
			files[app+"/base/"+name] = text
		}
		files[app+"/base/kustomization.yaml"] = "resources: [" + strings.Join(slices.Sorted(maps.Keys(base)), ", ") + "]\n"
		prefix, namespace := app+"/overlays/"+environment+"/", app+"-"+environment
		files[prefix+"kustomization.yaml"] = strings.NewReplacer("NAMESPACE", namespace, "APP", app).Replace(overlay)
		files[prefix+"namespace.yaml"] = namespaceManifest(namespace)
		files[prefix+"replicas.yaml"] = fmt.Sprintf("apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: %s-0}\nspec: {replicas: %d}\n", app, 1+i%5)
	}
	return files
}

func writeFiles(dir string, files map[string]string) error {
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o777), os.WriteFile(file, []byte(text), 0o666)); err != nil {
			return err
		}
	}
	return nil
}

// writePolicies writes 60 of the corpus's policies for the Pod Security Standards as manifests, with bindings for all namespaces.
func writePolicies(file string) (count int, err error) {
	entries, _ := filepath.Glob(filepath.Join(os.Getenv("CELGATE_CORPUS"), "pod-security-standards", "*.json")) // the pattern is valid
	if len(entries) == 0 {
		return 0, errors.New("CELGATE_CORPUS has no files pod-security-standards/*.json")
	}
	entries = entries[:min(len(entries), 60)]
	var text []byte
	for _, name := range entries {
		var entry struct{ Policy json.RawMessage }
		var policy struct{ Metadata struct{ Name string } }
		content, err := os.ReadFile(name)
		if err = errors.Join(err, json.Unmarshal(content, &entry), json.Unmarshal(entry.Policy, &policy)); err != nil {
			return 0, fmt.Errorf("%s: %w", name, err)
		}
		text = fmt.Appendf(text, "---\n%s\n---\napiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingAdmissionPolicyBinding\n"+
			"metadata: {name: %[2]s}\nspec: {policyName: %[2]s, validationActions: [Deny]}\n", entry.Policy, policy.Metadata.Name)
	}
	return len(entries), os.WriteFile(file, text, 0o666)
}
