// Package helmclient installs and upgrades releases with Helm's own code. A chart is untrusted, so Helm runs in a worker,
// and its requests come back to the caller's Cluster.
//
// This file has the caller's side, and what both processes share. The other files run in the worker.
package helmclient

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"slices"

	helmv2 "github.com/fluxcd/helm-controller/api/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/startup"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// Release is the arguments of `helm upgrade --install --reset-values`.
type Release struct {
	Source          charts.Source
	Name, Namespace string
	FieldManager    string

	CreateNamespace, SkipCRDs, SkipSchemaValidation, ClientSide, ForceConflicts bool

	// IsOld is true if another version of the release follows, and reads its record.
	IsOld bool
	// Flux, which may be nil, makes Helm act as it does in helm-controller. Its chart and values are not used.
	Flux *helmv2.HelmRelease
	// FurtherKinds are those that the cluster serves only on demand.
	FurtherKinds []schema.GroupVersionKind
	// IsValidated is true if the values have been checked against the chart's schema.
	IsValidated bool

	takeOwnership bool
}

// StorageNamespace returns the namespace of the release's Secrets.
func (r *Release) StorageNamespace() string {
	if r.Flux != nil {
		return r.Flux.GetStorageNamespace()
	}
	return r.Namespace
}

// APIVersions returns the entries of .Capabilities.APIVersions for some kinds.
func APIVersions(kinds []schema.GroupVersionKind) (versions []string) {
	for _, kind := range kinds {
		versions = append(versions, kind.GroupVersion().String(), kind.GroupVersion().String()+"/"+kind.Kind)
	}
	return versions
}

// Cluster answers Helm, and learns what it does. An error ends the release.
type Cluster interface {
	// Begin is called once the chart is loaded.
	Begin(Start) error
	// Find returns the resources in the group and version of a kind.
	Find(schema.GroupVersionKind) ([]metav1.APIResource, error)
	// Discovered returns the kinds that discovery lists.
	Discovered() []schema.GroupVersionKind
	// HasPolicyFor reports whether a policy may see the requests for a resource.
	HasPolicyFor(schema.GroupResource) (bool, error)
	// Add announces an object before the first request for it. Objects are numbered from 0.
	Add(Object) error
	Serve(Request) (kubeclient.RawResponse, error)
	// Done follows the requests of one step for an object. Helm goes on as if the step had succeeded.
	Done(Outcome) error
	// Refuse reports a document that Helm cannot turn into objects. Helm goes on without it.
	Refuse(Refusal) error
	Warn(string) error
	// Wait is called when Helm would wait for the objects that it has sent.
	Wait(Phase) error
}

// Inputs describes a chart as it was loaded. See charts.Loaded.
type Inputs struct{ Used, Missing []string }

// Start describes the action that begins.
type Start struct {
	Inputs
	IsUpgrade bool
}

// Object is an object of a release.
type Object struct {
	// Template is a path such as shop/templates/web.yaml. It is empty for Helm's own objects.
	Template string
	JSON     []byte
}

// Request is a request of Helm.
type Request struct {
	kubeclient.RawRequest
	// Subject is the number of an object, or Record or Lookup.
	Subject int
}

// The subjects that are not objects of the chart.
const (
	// Record is the Secret in which Helm keeps the release.
	Record = -1
	// Lookup is what templates read, including .Capabilities.
	Lookup = -2
)

// Phase is a step of a release. Its name is that of a hook's event, or one of the constants.
type Phase struct {
	Name   string
	IsHook bool
	// IsDormant is true for a phase that does not occur, such as pre-delete. Its objects are tried at the end.
	IsDormant bool
}

// The names of the phases without hooks.
const (
	PhaseCRDs      = "crds"
	PhaseNamespace = "namespace"
	PhaseRecord    = "record"
	PhaseInstall   = "install"
	PhaseUpgrade   = "upgrade"
)

// Outcome is the result of a step for an object.
type Outcome struct {
	Subject int
	Phase   Phase
	// IsRemoval is true if the step removes the object, unless Helm keeps it.
	IsRemoval bool
	// IsConflict is true if Helm refuses the object before it sends any.
	IsConflict bool
	// IsKept is true if the object exists, and is left as it is.
	IsKept bool
	// Error is Helm's message, or "".
	Error string
}

// Refusal is a document with Helm's message about it.
type Refusal struct {
	Manifest
	Phase Phase
	// IsPrevious is true if the document is from the release that is being replaced.
	IsPrevious bool
	// UnknownKinds are those that the cluster did not serve at that time.
	UnknownKinds []schema.GroupVersionKind
	Error        string
}

// Manifest is the text of a rendered template, or of a file in crds/.
type Manifest struct{ Template, Text string }

var (
	deployTask = worker.Register("helm", deploy)

	find         = worker.NewCallback[schema.GroupVersionKind, []metav1.APIResource]("find")
	discovered   = worker.NewCallback[bool, []schema.GroupVersionKind]("discovered")
	hasPolicyFor = worker.NewCallback[schema.GroupResource, bool]("has policy")
	serve        = worker.NewCallback[Request, kubeclient.RawResponse]("serve")

	begin  = worker.NewEvent[Start]("begin")
	add    = worker.NewEvent[Object]("add")
	done   = worker.NewEvent[Outcome]("done")
	refuse = worker.NewEvent[Refusal]("refuse")
	warn   = worker.NewEvent[string]("warn")
	wait   = worker.NewEvent[Phase]("wait")
)

// The memory in which typical charts fit.
const (
	parentBudget = 224 << 20
	workerBudget = 80 << 20
)

// Deploy installs a release, or upgrades it if the cluster has it. An error is about the release as a whole, unless it
// is a *worker.HandlerError with an error of c.
func Deploy(ctx context.Context, workers *worker.Pool, r *Release, c Cluster) error {
	_, err := deployTask.Run(ctx, workers, r, Handlers(c)...)
	return err
}

// Handlers returns the handlers for a task that calls Run.
func Handlers(c Cluster) []worker.Handler {
	startup.Economize(parentBudget)
	return []worker.Handler{
		find.Handle(c.Find), hasPolicyFor.Handle(c.HasPolicyFor), serve.Handle(briefly(c.Serve)),
		discovered.Handle(func(bool) ([]schema.GroupVersionKind, error) { return c.Discovered(), nil }),
		begin.Handle(c.Begin), add.Handle(c.Add), warn.Handle(c.Warn), done.Handle(c.Done), refuse.Handle(c.Refuse), wait.Handle(c.Wait),
	}
}

// briefly shortens the objects that Helm has created or applied. It would decode them, and use only their metadata.
func briefly(serve func(Request) (kubeclient.RawResponse, error)) func(Request) (kubeclient.RawResponse, error) {
	return func(r Request) (kubeclient.RawResponse, error) {
		response, err := serve(r)
		if !response.Failed() && (r.Method == http.MethodPost || r.Header.Get("Content-Type") == string(types.ApplyPatchType)) {
			response.Body = headOf(response.Body)
		}
		return response, err
	}
}

// headOf cuts off a JSON object after its type and its metadata.
func headOf(object []byte) []byte {
	decoder := json.NewDecoder(bytes.NewReader(object))
	if opening, _ := decoder.Token(); opening != json.Delim('{') {
		return object
	}
	for wanted := sets.New[json.Token]("apiVersion", "kind", "metadata"); len(wanted) > 0; {
		key, err := decoder.Token()
		if err != nil || decoder.Decode(new(json.RawMessage)) != nil {
			return object
		}
		wanted.Delete(key)
	}
	return slices.Concat(object[:decoder.InputOffset()], []byte("}"))
}
