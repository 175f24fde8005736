package main

import (
	"fmt"
	"strings"
)

// layout is a way to deploy 1,000 objects. The objects of Flux and Argo CD are additional.
type layout struct {
	name  string
	files func() map[string]string
	// changed is a file with "replicas: 1".
	changed string
}

const (
	namespaces    = 1000 / objectsPerOverlay
	repositoryURL = "https://git.example/cluster.git"
	changedPatch  = "app0/overlays/staging/replicas.yaml"
)

var layouts = []layout{
	{"plain-files", plainFiles, "app0/app0-0.yaml"},
	{"overlays", func() map[string]string { return overlayFiles(namespaces) }, changedPatch},
	{"charts", func() map[string]string { return releaseFiles(releaseSets[0]) }, "app0/values.yaml"},
	{"flux-kustomizations", func() map[string]string { return deployedOverlays(fluxKustomization) }, changedPatch},
	{"flux-helmreleases", func() map[string]string { return releaseFiles(releaseSets[1]) }, "app0/values.yaml"},
	{"argo-cd", func() map[string]string { return deployedOverlays(argoApplication) }, changedPatch},
}

// withoutKustomize returns the files of an application with the ConfigMap and the replicas that an overlay would add.
func withoutKustomize(app, replicas string) map[string]string {
	files := applicationFiles(app)
	files["settings.yaml"] = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {ENVIRONMENT: production}\n"
	files[app+"-0.yaml"] = strings.Replace(files[app+"-0.yaml"], "spec:\n", "spec:\n  replicas: "+replicas+"\n", 1)
	return files
}

func plainFiles() map[string]string {
	files := map[string]string{}
	for i := range namespaces {
		app := fmt.Sprint("app", i)
		files[app+"/0-namespace.yaml"] = namespaceManifest(app)
		for name, text := range withoutKustomize(app, "1") {
			files[app+"/"+name] = strings.ReplaceAll(text, "\nmetadata: {", "\nmetadata: {namespace: "+app+", ")
		}
	}
	return files
}

func releaseFiles(set releaseSet) map[string]string {
	files := map[string]string{set.file: set.header}
	for i := range namespaces {
		app := fmt.Sprint("app", i)
		files[set.file] += fmt.Sprintf(set.format, app)
		files[app+"/Chart.yaml"] = "apiVersion: v2\nname: " + app + "\nversion: 1.0.0\n"
		files[app+"/values.yaml"] = "replicas: 1\n"
		for name, text := range withoutKustomize(app, "{{ .Values.replicas }}") {
			files[app+"/templates/"+name] = text
		}
	}
	return files
}

// deployedOverlays adds an object for each overlay. Its format gets the application and the environment.
func deployedOverlays(format string) map[string]string {
	files := overlayFiles(namespaces)
	for i := range namespaces {
		app := fmt.Sprint("app", i/2)
		files["cluster/"+app+".yaml"] += fmt.Sprintf(format, app, environments[i%2])
	}
	return files
}

const fluxKustomization = `---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: %[1]s-%[2]s, namespace: flux-system}
spec:
  interval: 1h
  prune: true
  path: %[1]s/overlays/%[2]s
  sourceRef: {kind: GitRepository, name: flux-system}
`

const argoApplication = `---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: %[1]s-%[2]s, namespace: argocd}
spec:
  project: default
  source: {repoURL: "` + repositoryURL + `", path: %[1]s/overlays/%[2]s}
  destination: {name: in-cluster, namespace: %[1]s-%[2]s}
  syncPolicy: {automated: {prune: true}}
`
