package argotest

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
)

const (
	repositoryURL = "https://git.example/fleet"

	rootApplication = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: root, namespace: argocd}
spec:
  project: default
  source: {repoURL: "` + repositoryURL + `", path: applications}
  destination: {server: "https://kubernetes.default.svc", namespace: argocd}
  syncPolicy: {automated: {prune: true}}
`
	// Without unknownFields, celgate would be stricter than Argo CD on purpose.
	settings = "{complete: true, with: [cluster.yaml], policies: [cluster.yaml], exclude: [/cluster.yaml], argoCD: {unknownFields: warn}}\n"

	namespaces = `---
{apiVersion: v1, kind: Namespace, metadata: {name: argocd}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: PAIR-a}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: PAIR-a}}
`
)

//go:embed testdata/policies.yaml
var policies string

// repository is the model of a generated repository. Its names and node ports collide with no pair that runs beside it.
type repository struct {
	*pairtest.Generator
	applications []*application
	ports        int
}

// item is a manifest.
type item struct {
	*pairtest.Text
	name string
	port int
}

// application is an Application with the manifests of its directory.
type application struct {
	*item
	directory string
	items     []*item
}

func oneOf[T any](r *repository, all ...T) T { return pairtest.OneOf(r.Rand, all...) }

// newPort returns one of the first 86 node ports, which the server allocates last.
func (r *repository) newPort() int {
	r.ports++
	return 30000 + r.Number%workers*(86/workers) + r.ports
}

func (r *repository) newItem(pattern string, chosen ...string) *item {
	it := &item{Text: pairtest.NewText(r.Rand, pattern), name: r.NewName()}
	it.Choose(chosen...)
	if pattern == nodePortPattern {
		it.port = r.newPort()
	}
	return it
}

func (r *repository) addApplication() *application {
	a := &application{item: r.newItem(applicationPattern), directory: r.NewName()}
	for range 1 + r.IntN(3) {
		r.addAny(a)
	}
	r.applications = append(r.applications, a)
	return a
}

// add adds an object with some given choices.
func (r *repository) add(a *application, pattern string, chosen ...string) *item {
	it := r.newItem(pattern, chosen...)
	a.items = append(a.items, it)
	return it
}

func (r *repository) addAny(a *application) *item {
	if r.OneIn(5) {
		return r.add(a, oneOf(r, hookPatterns...))
	}
	return r.add(a, oneOf(r, objectPatterns...))
}

func (a *application) remove(it *item) {
	a.items = slices.DeleteFunc(a.items, func(other *item) bool { return other == it })
}

// commit is a version of a repository.
type commit struct {
	files map[string]string
	// applications has the manifest of each Application by its name, and objects the manifests in its directory.
	applications, objects map[string]string
}

func (c *commit) inputsOf(application string) string {
	return c.applications[application] + c.objects[application]
}

func (r *repository) commit() *commit {
	c := &commit{applications: map[string]string{}, objects: map[string]string{}}
	c.files = map[string]string{
		"root.yaml": rootApplication, "celgate.yaml": settings,
		"cluster.yaml": policies + strings.ReplaceAll(namespaces, "PAIR", pairtest.Prefix(r.Number)),
	}
	for _, a := range r.applications {
		text := func(it *item) string {
			return strings.NewReplacer(
				"PAIR", pairtest.Prefix(r.Number), "NAME", it.name, "PORT", fmt.Sprint(it.port), "DIRECTORY", a.directory,
			).Replace(it.String())
		}
		for _, it := range a.items {
			c.objects[a.name] += text(it)
		}
		c.applications[a.name] = text(a.item)
		c.files["applications/"+a.name+".yaml"] = text(a.item)
		c.files[a.directory+"/objects.yaml"] = c.objects[a.name]
	}
	return c
}
