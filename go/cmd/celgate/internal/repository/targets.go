package repository

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"iter"
	"os/exec"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// Target has objects that are deployed together, and independently of other targets: those of an overlay or a release,
// with all that the Flux Kustomizations among them deploy.
type Target struct {
	Name    string
	Entries []Entry
}

// All yields the entries.
func (t *Target) All(yield func(*manifests.Document, error) bool) {
	for _, entry := range t.Entries {
		if !yield(entry.Document, entry.Err) {
			return
		}
	}
}

// Entry is an object, a *manifests.Error or a *BuildError.
type Entry struct {
	Document *manifests.Document
	Err      error
}

// BuildError reports a kustomization or chart that gives no objects.
type BuildError struct {
	manifests.Place
	// What is "kustomization" or "chart".
	What, Text string
	// Needs is the flag or command that is missing, or "" if the files have a mistake.
	Needs string
}

func (e *BuildError) Error() string { return e.Place.String() + ": " + e.Message() }

// Message says what is wrong, and what to do.
func (e *BuildError) Message() string {
	if e.Needs == "" {
		return e.Text
	}
	return e.Text + "\nUse " + e.Needs + ", or exclude the " + e.What
}

// Server is what charts may ask about the server.
type Server struct {
	// Version is a version of Kubernetes, and Namespace the default namespace.
	Version, Namespace string
	// Kinds returns the kinds that it serves.
	Kinds func() []schema.GroupVersionKind
}

// Targets returns the kustomizations' targets, and then those of the charts. It can be called once.
func (r *Repository) Targets(s Server) iter.Seq[*Target] {
	return func(yield func(*Target) bool) {
		for _, targets := range []<-chan *Target{r.built, r.ahead(r.releases(s))} {
			for target := range targets {
				if !yield(target) {
					return
				}
			}
		}
	}
}

// readAhead is the number of targets that are built before they are needed.
const readAhead = 4

// ahead makes targets in the background until the repository is closed.
func (r *Repository) ahead(targets iter.Seq[*Target]) <-chan *Target {
	made := make(chan *Target, readAhead)
	r.workers.Go(func() {
		defer close(made)
		for target := range targets {
			select {
			case made <- target:
			case <-r.ctx.Done():
				return
			}
		}
	})
	return made
}

func (r *Repository) overlays(yield func(*Target) bool) {
	defer r.builder.stop()
	followed := map[string]bool{}
	for _, k := range r.kustomizations {
		if !k.isRoot {
			continue
		}
		t := &Target{Name: filepath.Dir(k.file)}
		r.kustomize(t, k.path, nil)
		if r.follow(t, nil, followed); !yield(t) {
			return
		}
	}
	for _, group := range r.fluxRoots() {
		t := &Target{Name: filepath.Dir(group[0].File)}
		if r.follow(t, group, followed); len(t.Entries) > 0 && !yield(t) {
			return
		}
	}
}

func (r *Repository) releases(s Server) iter.Seq[*Target] {
	var flags []string
	if len(r.charts) > 0 { // before the server gets the objects of targets
		flags = s.helmFlags()
	}
	return func(yield func(*Target) bool) {
		helm, err := exec.LookPath("helm")
		if err != nil {
			r.unrendered = r.charts
			return
		}
		for _, dir := range r.charts {
			for _, release := range r.releasesOf(dir) {
				if !yield(release.render(r.ctx, helm, s.Namespace, flags)) {
					return
				}
			}
		}
	}
}

// fluxRoots groups the Flux Kustomizations by their directories, which stand for clusters. Those that no other one
// deploys come first, then those that deploy themselves, as after `flux bootstrap`.
func (r *Repository) fluxRoots() (groups [][]*fluxKustomization) {
	rank := func(f *fluxKustomization) int {
		switch {
		case r.isPlain(f):
			return 0
		case contains(f.path, canonical(f.File)):
			return 1
		}
		return 2
	}
	byDir, ranks := map[string]int{}, map[*fluxKustomization]int{}
	for _, f := range r.flux {
		ranks[f] = rank(f)
	}
	for _, f := range slices.SortedStableFunc(slices.Values(r.flux), func(a, b *fluxKustomization) int { return ranks[a] - ranks[b] }) {
		dir := filepath.Dir(f.File)
		if _, known := byDir[dir]; !known {
			byDir[dir], groups = len(groups), append(groups, nil)
		}
		groups[byDir[dir]] = append(groups[byDir[dir]], f)
	}
	return groups
}

func (r *Repository) isPlain(f *fluxKustomization) bool {
	return slices.ContainsFunc(r.Files, func(s manifests.Source) bool { return s.Name == f.File })
}

// maxFluxBuilds limits the Flux Kustomizations of a target. One with a namePrefix may deploy ever new copies of itself.
const maxFluxBuilds = 2000

// follow adds what Flux deploys for the Kustomizations among a target's objects, and for roots. followed has the directories
// that were built so far. A root that no plain file has serves only to build a directory that would be left out.
func (r *Repository) follow(t *Target, roots []*fluxKustomization, followed map[string]bool) {
	if r.options.Existing {
		return
	}
	own := map[[3]string]bool{}
	visit := func(f *fluxKustomization) {
		if !r.follows(f) || own[f.key()] || len(own) > maxFluxBuilds {
			return
		}
		own[f.key()], followed[f.path] = true, true
		if len(own) > maxFluxBuilds {
			text := fmt.Sprintf("more than %d Flux Kustomizations deploy each other, which is the limit", maxFluxBuilds)
			t.Entries = append(t.Entries, Entry{Err: &BuildError{Place: f.Place, What: "kustomization", Text: text}})
			return
		}
		r.kustomize(t, f.path, f)
	}
	next := 0
	descend := func() {
		for ; next < len(t.Entries); next++ {
			if e := t.Entries[next]; e.Err == nil {
				visit(r.readFlux(e.Document))
			}
		}
	}
	descend()
	for _, f := range roots {
		if !followed[f.path] || r.isPlain(f) {
			visit(f)
			descend()
		}
	}
}

// kustomize adds the objects of a directory to a target. flux may be nil.
func (r *Repository) kustomize(t *Target, path string, flux *fluxKustomization) {
	dir := r.directories[path]
	request, reader := &build{KustomizeOptions: r.options.Kustomize, Dir: path, Root: r.options.Root}, manifests.Reader{Variables: r.options.Variables}
	place := manifests.Place{}
	if k := r.byPath[path]; k != nil {
		place = manifests.Place{File: k.file, Line: 1}
	}
	if flux != nil {
		request.Flux, request.LoadAnywhere, request.Generated = &flux.fluxSpec, true, r.generate(path)
		for i, resource := range request.Generated {
			request.Generated[i] = "." + resource[len(path):]
		}
		place, reader.Variables = cmp.Or(place, flux.Place), flux.variables(r.options.Variables, t.Entries)
	}
	result := r.builder.run(r.ctx, request)
	if result.Error != "" {
		t.Entries = append(t.Entries, Entry{Err: &BuildError{Place: place, What: "kustomization", Text: result.Error, Needs: result.Needs}})
	}
	for _, object := range result.Objects {
		origin, text := place, []byte(object.JSON)
		if object.File != "" {
			origin = manifests.Place{File: filepath.Join(dir, object.File), Line: object.Line}
		}
		// Flux substitutes in YAML, where a variable without quotes can become a number.
		if reader.Variables != nil && bytes.Contains(text, []byte("$")) {
			text, _ = yaml.JSONToYAML(text) // it is valid JSON
		}
		for document, err := range reader.Read(origin.File, bytes.NewReader(text), nil) {
			if unreadable, ok := errors.AsType[*manifests.Error](err); ok {
				unreadable.Place = origin
			} else if document.Place, document.BuiltFrom = origin, dir; flux != nil {
				flux.adopt(document)
			}
			t.Entries = append(t.Entries, Entry{document, err})
		}
	}
}
