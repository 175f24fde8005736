// Package deployment describes what one tool deploys as a unit: a set of files, an overlay, a release, or all that Flux or
// Argo CD apply to a cluster.
package deployment

import (
	"context"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// Deployment has objects that are deployed together.
type Deployment struct {
	// Name is a directory. It is empty for the plain files.
	Name string
	// ID tells apart deployments with the same name. It may be empty.
	ID string
	// FoundAt is the file or directory that has led to it. It is empty if the settings list it.
	FoundAt string
	// Keys identify it in each version of the repository, the most specific first.
	Keys []string
	// Remainder, which may be nil, stands for the checked version of a deployment of the base if that has no pair.
	Remainder *Deployment `json:"-"`
	// Deployer is the name of the deployer that sends it.
	Deployer string
	// Files are read each time that they are needed, as they may not fit in memory.
	Files []manifests.Source `json:"-"`
	// Entries come after the objects of Files.
	Entries []Entry
	// Texts may have CRDs. A build that is asked only for those can leave them unparsed.
	Texts []Text `json:"-"`
	// Builds stand in for those of a Route.
	Builds []Build `json:"-"`
}

// IsShared reports whether these are the plain files. All other deployments see their objects, but not each other's.
func (d *Deployment) IsShared() bool { return d.Name == "" }

// Entry is an object or a failure.
type Entry struct {
	Document *manifests.Document
	Failure  *Failure
	Route    Route
	// Excluded is true if the user has excluded the object's file. A kustomization reads that file regardless.
	Excluded bool
	// Followed is true if the object makes a controller deploy others, and these are checked, too.
	Followed bool
}

// Source returns where the object or failure is written, and the kustomization or chart that has built the object.
func (e Entry) Source() (place manifests.Place, builtFrom string) {
	if e.Document == nil {
		return e.Failure.Place, ""
	}
	return e.Document.Place, e.Document.BuiltFrom
}

// Failure is a document that cannot be read, or a kustomization or chart that gives no objects.
type Failure struct {
	manifests.Place
	// What is "document", "kustomization", "chart" or Contents.
	What  string
	Cause cause.Cause
	Text  string
	// Needs is the flag or command that is missing, or "" if the files have a mistake.
	Needs string
	// Downloads are what `celgate pull` has to get for it.
	Downloads []pulled.Request
	// Unset is as in manifests.Document.
	Unset []string
	// IsUnchecked is true if it is no finding, and fails only with --strict.
	IsUnchecked bool
	// IsFromDeletion is true if the change deletes an object that the unit requires. The verdict has the Part of that object.
	IsFromDeletion bool
}

func (f *Failure) Error() string { return f.Place.String() + ": " + f.Message() }

// Message says what is wrong, and what to do.
func (f *Failure) Message() string {
	if f.Needs == "" {
		return f.Text
	}
	if f.What == "document" || f.What == Contents {
		return f.Text + "\nUse " + f.Needs
	}
	return f.Text + "\nUse " + f.Needs + ", or exclude the " + f.What
}

// NewEntry returns the entry for a result of reading manifests.
func NewEntry(document *manifests.Document, err error) Entry {
	if err == nil {
		return Entry{Document: document}
	}
	failure := &Failure{What: "document", Cause: cause.Unreadable, Text: err.Error()}
	if unreadable, ok := errors.AsType[*manifests.Error](err); ok {
		failure.Place = unreadable.Place
		failure.Text = unreadable.Err.Error()
	}
	return Entry{Failure: failure}
}

// All yields the objects and failures in order.
func (d *Deployment) All(yield func(Entry) bool) {
	for document, err := range manifests.All(d.Files) {
		if !yield(NewEntry(document, err)) {
			return
		}
	}
	slices.Values(d.Entries)(yield)
}

// OfKinds returns the objects of some kinds.
func (d *Deployment) OfKinds(kinds []string) (entries []Entry) {
	for _, source := range d.Files {
		for document, err := range source.Documents(kinds) {
			if err == nil {
				entries = append(entries, Entry{Document: document})
			}
		}
	}
	for _, entry := range d.Entries {
		if entry.Document != nil && slices.Contains(kinds, entry.Document.Object.GetKind()) {
			entries = append(entries, entry)
		}
	}
	return entries
}

// Plan builds deployments, usually one. Plans run concurrently. What fails becomes an entry.
type Plan func(context.Context, Server) []*Deployment

// Server is what a build may know about the cluster.
type Server struct {
	// Version is a version of Kubernetes, and Namespace the default namespace.
	Version, Namespace string
	// Kinds returns the kinds that the cluster serves.
	Kinds func() []schema.GroupVersionKind
}
