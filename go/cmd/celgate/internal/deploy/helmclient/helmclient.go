// Package helmclient installs and upgrades releases with Helm's own code. A chart is untrusted, so Helm runs in a worker,
// and its requests come back to the caller.
//
// This file has what both processes share. The other files run in the worker.
package helmclient

import (
	"bytes"
	"encoding/json"
	"net/http"
	"slices"

	helmv2 "github.com/fluxcd/helm-controller/api/v2"
	"helm.sh/helm/v4/pkg/chart/common"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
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

// DeployTask installs a release, or upgrades it if the cluster has it. An error is about the release as a whole, unless
// it is a *worker.HandlerError.
var DeployTask = worker.Register("helm", deploy)

// The caller of a task that calls Run answers Helm, and learns what it does. A handler's error ends the release.
var (
	// Begin is sent once the chart is loaded.
	Begin = worker.NewEvent[Start]("begin")
	// Find returns the resources in the group and version of a kind.
	Find = worker.NewCallback[schema.GroupVersionKind, []metav1.APIResource]("find")
	// Capabilities returns .Capabilities for a release of Flux.
	Capabilities = worker.NewCallback[bool, common.Capabilities]("capabilities")
	// HasPolicyFor reports whether a policy may see the requests for a resource.
	HasPolicyFor = worker.NewCallback[schema.GroupResource, bool]("has policy")
	// Add announces an object before the first request for it. Objects are numbered from 0.
	Add   = worker.NewEvent[Object]("add")
	Serve = worker.NewCallback[Request, kubeclient.RawResponse]("serve")
	// Done follows the requests of one step for an object. Helm goes on as if the step had succeeded.
	Done = worker.NewEvent[Outcome]("done")
	// Refuse reports a document that Helm cannot turn into objects. Helm goes on without it.
	Refuse = worker.NewEvent[Refusal]("refuse")
	Warn   = worker.NewEvent[string]("warn")
	// Wait is sent when Helm would wait for the objects that it has sent.
	Wait = worker.NewEvent[Phase]("wait")
)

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

// The memory in which typical charts fit.
const (
	ParentBudget = 224 << 20
	workerBudget = 80 << 20
)

// Shorten cuts the objects that Helm has created or applied. It would decode them, and use only their metadata.
func (r Request) Shorten(response kubeclient.RawResponse) kubeclient.RawResponse {
	isApply := r.Header.Get("Content-Type") == string(types.ApplyPatchType)
	if !response.Failed() && (r.Method == http.MethodPost || isApply) {
		response.Body = headOf(response.Body)
	}
	return response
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
