package argotest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// recording is what Argo CD has done with a pair. A file has one in each line.
type recording struct {
	Seed     uint64
	Number   int
	Digest   string
	Old, New state
}

// state is the result of deploying a commit.
type state struct {
	// Syncs has the last sync or the deletion of each Application, by its name.
	Syncs map[string]*syncResult
	// Objects is by ID.
	Objects map[string]*object
}

type syncResult struct {
	Error string `json:",omitempty"`
	// WasRequested is true if Argo CD did not start the sync by itself. WasSkipped is true if there was none.
	WasRequested bool `json:",omitempty"`
	WasSkipped   bool `json:",omitempty"`
	// Resources has the objects that the last attempt has reached.
	Resources []resourceResult `json:",omitempty"`
}

// resourceResult is a part of Argo CD's type of that name.
type resourceResult struct {
	Kind, Namespace, Name                string
	Status, HookType, HookPhase, Message string `json:",omitempty"`
}

// hasFailed is false for a hook that cannot be deleted after it has run. That fails no sync.
func (r resourceResult) hasFailed() bool {
	return r.Status == "SyncFailed" || r.Status == "" && r.HookPhase == "Error"
}

// isStale reports whether a retry has failed as Argo CD's cache still had an object that an earlier attempt has deleted.
func (r resourceResult) isStale() bool {
	return r.Status == "SyncFailed" && r.Kind != "Namespace" && strings.HasSuffix(r.Message, strconv.Quote(r.Name)+" not found")
}

// id identifies an object. It leaves out the suffix of a generated name, and the namespace that Argo CD gives to
// cluster-scoped objects in its results.
func id(kind, namespace, name string) string {
	if parts := strings.Split(name, "-"); len(parts) > 2 {
		name = parts[0] + "-" + parts[1] + "-"
	}
	if slices.Contains([]string{"Namespace", "StorageClass", "CustomResourceDefinition"}, kind) {
		namespace = ""
	}
	return kind + " " + namespace + "/" + name
}

func idOf(o *object) string {
	return id(o.GetKind(), o.GetNamespace(), cmp.Or(o.GetName(), o.GetGenerateName()))
}

// removeState removes what celgate does not print, and what controllers write after an object is stored.
func removeState(o *object) {
	delete(o.Object, "status")
	unstructured.RemoveNestedField(o.Object, "spec", "volumeName")
	o.SetManagedFields(nil)
	o.SetResourceVersion("")
	o.SetCreationTimestamp(metav1.Time{})
	o.SetFinalizers(slices.DeleteFunc(o.GetFinalizers(), func(name string) bool { return name == "argocd.argoproj.io/hook-finalizer" }))
	if len(o.GetFinalizers()) == 0 {
		o.SetFinalizers(nil)
	}
	unstructured.RemoveNestedField(o.Object, "metadata", "annotations", corev1.LastAppliedConfigAnnotation)
	if len(o.GetAnnotations()) == 0 {
		o.SetAnnotations(nil)
	}
}

func readRecordings(path string) (all []*recording) {
	for line := range bytes.Lines(must(os.ReadFile(path))) {
		r := &recording{}
		check(json.Unmarshal(line, r))
		all = append(all, r)
	}
	return all
}
