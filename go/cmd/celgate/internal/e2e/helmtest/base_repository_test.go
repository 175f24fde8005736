package helmtest

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
)

// The formats of sources.
const (
	plainFormat   = "plain files"
	overlayFormat = "overlay"
	chartFormat   = "chart"
)

var formats = []string{plainFormat, overlayFormat, chartFormat}

// repository is the model of a generated repository. Its names and node ports collide with no pair that runs beside it.
type repository struct {
	*pairtest.Generator
	namespaces []string
	sources    []*source
	policies   map[string]bool
	serverSide bool
	// crd may be nil. It belongs to the first source.
	crd   *item
	ports int
}

// source is a directory of manifests, a kustomize base or a chart.
type source struct {
	format, dir string
	items       []*item
	targets     []*target
	hasWidgets  bool
	// fillers are manifests that no edit touches.
	fillers string
}

// target is a deployment of a source. Its item is the overlay or the values.
type target struct {
	*item
	namespace  string
	clientSide bool
}

// item is a text in a file.
type item struct {
	*pairtest.Text
	name, file string
}

func oneOf[T any](r *repository, all ...T) T { return pairtest.OneOf(r.Rand, all...) }

func (r *repository) group() string { return fmt.Sprintf("p%d.example.com", r.Number) }

func (r *repository) newItem(pattern string) *item {
	if pattern == nodePortPattern {
		// The server allocates the first 86 ports last.
		pattern = strings.Replace(pattern, "PORT", fmt.Sprint(30000+r.Number%pairWorkers*20+r.ports), 1)
		r.ports++
	}
	it := &item{name: r.NewName(), file: oneOf(r, "b.yaml", "c.yaml", "d/e.yaml")}
	it.Text = pairtest.NewText(r.Rand, strings.ReplaceAll(pattern, "GROUP", r.group()))
	return it
}

func (it *item) text(value string) string {
	return strings.NewReplacer("NAME", it.name, "VALUE", value).Replace(it.String())
}

// newRepository returns a repository whose first source has the given format.
func newRepository(g *pairtest.Generator, format string) *repository {
	r := &repository{Generator: g, policies: map[string]bool{}}
	r.namespaces = []string{pairtest.Prefix(g.Number) + "-a", pairtest.Prefix(g.Number) + "-b"}
	r.serverSide = r.OneIn(2)
	r.addSource(format)
	if r.OneIn(6) {
		r.addSource(oneOf(r, overlayFormat, chartFormat))
	}
	return r
}

func (r *repository) addSource(format string) *source {
	s := &source{format: format, dir: r.NewName()}
	for _, namespace := range r.namespaces {
		pattern := map[string]string{overlayFormat: overlayPattern, chartFormat: valuesPattern}[format]
		s.targets = append(s.targets, &target{r.newItem(pattern), namespace, r.OneIn(2)})
		if format == plainFormat || !r.OneIn(10) {
			break
		}
	}
	for range 3 + r.IntN(4) {
		r.addAny(s)
	}
	r.sources = append(r.sources, s)
	return s
}

// add adds an object with some given choices.
func (r *repository) add(s *source, pattern string, chosen ...string) *item {
	it := r.newItem(pattern)
	it.Choose(chosen...)
	s.items = append(s.items, it)
	return it
}

func (r *repository) addAny(s *source) *item {
	switch {
	case s.hasWidgets && r.OneIn(3):
		return r.add(s, widgetPattern)
	case len(s.targets) == 1 && r.OneIn(6):
		return r.add(s, oneOf(r, uniquePatterns...))
	case len(s.targets) == 1 && s.format != overlayFormat && r.OneIn(12): // an overlay would rename it
		return r.add(s, objectPattern("v1", "Namespace", ""))
	case s.format == chartFormat && r.OneIn(6):
		return r.add(s, oneOf(r, append(hookPatterns, randomPattern)...))
	}
	return r.add(s, oneOf(r, namespacedPatterns...))
}

// addCRD gives Widgets to the first source. All sources can use a CRD of plain files.
func (r *repository) addCRD() {
	r.crd = r.newItem(crdPattern)
	r.sources[0].targets = r.sources[0].targets[:1]
	for i, s := range r.sources {
		if i == 0 || r.sources[0].format == plainFormat {
			s.hasWidgets = true
			r.add(s, widgetPattern)
		}
	}
}

// commit is a version of a repository.
type commit struct {
	files    map[string]string
	commands []command
	// user is subject to all policies of the commit, and mutatedUser only to the mutating ones.
	user, mutatedUser string
}

func (c *commit) write(dir string) {
	for name, text := range c.files {
		writeFile(filepath.Join(dir, name), text)
	}
}

// command deploys a target.
type command struct {
	Format, Method, Namespace string
	args                      []string
	// inputs has the text of all that the result depends on.
	inputs string
	// Release has the namespace and the name of a release, and Names those of its objects.
	Release string
	Names   []string
}

func (r *repository) commit() *commit {
	c := &commit{files: map[string]string{}, user: "user", mutatedUser: "user"}
	policyFiles := []string{}
	for _, p := range pairPolicies {
		if r.policies[p.name] {
			policyFiles = []string{"policies"}
			c.files["policies/"+p.name+".yaml"] = p.manifests("")
			c.user += "+" + p.name
			if p.kind == "Mutating" {
				c.mutatedUser += "+" + p.name
			}
		}
	}
	settings := map[string]any{
		"complete": true, "with": []string{"cluster.json"}, "policies": policyFiles, "exclude": []string{"/cluster.json", "/policies"}, "serverSide": r.serverSide,
	}
	releases := []release{}
	for _, s := range r.sources {
		files := r.filesOf(s)
		for name, text := range files {
			c.files[s.dir+"/"+name] = text
		}
		for _, t := range s.targets {
			next := r.commandFor(s, t)
			next.inputs = fmt.Sprint(next.args, t.namespace, files, t.text(""), c.user)
			c.commands = append(c.commands, next)
			switch s.format {
			case plainFormat:
				settings["namespace"] = t.namespace
			case overlayFormat:
				c.files[s.dir+"/"+t.name+"/kustomization.yaml"] = t.text("") + "namespace: " + t.namespace + "\n"
			case chartFormat:
				c.files[t.valuesFile()] = t.text("")
				releases = append(releases, release{Path: s.dir, Name: t.name, Namespace: t.namespace, Values: []string{t.valuesFile()}, ClientSide: t.clientSide})
			}
		}
	}
	settings["charts"] = releases
	c.files["celgate.yaml"] = string(must(yaml.Marshal(settings)))
	return c
}

func (t *target) valuesFile() string { return "values/" + t.name + ".yaml" }

func (r *repository) filesOf(s *source) map[string]string {
	files := map[string]string{}
	prefix := map[string]string{overlayFormat: "base/", chartFormat: "templates/"}[s.format]
	crdFile := prefix + "a.yaml"
	value := "3"
	if s.format == chartFormat {
		files["Chart.yaml"] = "apiVersion: v2\nname: app\nversion: 1.0.0\n"
		crdFile = "crds/a.yaml"
		value = "{{ .Values.value }}"
	}
	if r.crd != nil && s == r.sources[0] {
		files[crdFile] = r.crd.text("")
	}
	for _, it := range s.items {
		files[prefix+it.file] += it.text(value)
	}
	if s.fillers != "" {
		files[prefix+"fillers.yaml"] = s.fillers
	}
	if s.format == overlayFormat {
		resources := strings.Join(slices.Sorted(maps.Keys(files)), ", ")
		files[prefix+"kustomization.yaml"] = "resources: [" + strings.ReplaceAll(resources, prefix, "") + "]\n"
	}
	return files
}

func (r *repository) commandFor(s *source, t *target) command {
	c := command{Format: s.format, Namespace: t.namespace, Method: fmt.Sprint("--server-side=", r.serverSide)}
	switch s.format {
	case plainFormat:
		c.args = []string{"apply", c.Method, "--namespace", t.namespace, "--recursive", "--filename", s.dir}
	case overlayFormat:
		c.args = []string{"apply", c.Method, "--kustomize", s.dir + "/" + t.name}
	case chartFormat:
		c.Method = fmt.Sprint("--server-side=", !t.clientSide)
		c.Release = t.namespace + "/" + t.name
		c.args = []string{"upgrade", "--install", t.name, "./" + s.dir, "--namespace", t.namespace, "--values", t.valuesFile(), "--timeout=1m"}
		if t.clientSide { // without the flag, an install is server-side, and an upgrade keeps the method of the release
			c.args = append(c.args, c.Method)
		}
		for _, it := range s.items {
			c.Names = append(c.Names, it.name)
		}
		if r.crd != nil && s == r.sources[0] {
			c.Names = append(c.Names, "widgets."+r.group())
		}
	}
	return c
}
