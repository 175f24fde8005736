// Package verdict decides how the API server would respond to manifests.
package verdict

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
)

// Cluster describes what the server knows.
type Cluster struct {
	// Policies and With are files, directories, "-", or live.Path for the cluster of Connection. They supply existing
	// objects: Policies has policies, bindings and params, and With everything else.
	Policies, With []string
	// Old are files with the old version of objects that are updated.
	Old []string
	// Snapshot is a directory that `celgate snapshot` has written, or "".
	Snapshot string
	// Complete is true if the cluster has no other objects.
	Complete bool
	// Repository says how directories are read.
	Repository repository.Options
	// SkipUnknown skips the objects whose CRD is unknown. SkipKinds are further kinds to skip.
	SkipUnknown bool
	SkipKinds   []string
	// Namespace is for objects that specify none. It defaults to the namespace of the cluster's context, or "default".
	Namespace string
	Stdin     io.Reader `json:"-"`
	// Texts replace the files of their names.
	Texts manifests.Texts

	Connection live.Options
	// Live is an optional existing connection, which is used instead of Connection.
	Live *live.Cluster `json:"-"`
	// PoliciesOnly is true if only policies are evaluated, so that nothing else is read from the cluster.
	PoliciesOnly bool
	// Stored is true if the policies and bindings of files already exist, even if the server would not accept them now.
	Stored bool
	// Loaded, which may be nil, gets a copy of each existing object.
	Loaded func(*manifests.Document) `json:"-"`
}

// IsLive reports whether a path names the cluster.
func (c *Cluster) IsLive() bool {
	return slices.Contains(c.Policies, live.Path) || slices.Contains(c.With, live.Path)
}

// Request describes the operation on an object, and the requesting user.
type Request struct {
	// Operation may be empty. Objects that exist are then updated, and others created, without kubectl's annotation.
	Operation Operation
	// Subresource is a subresource such as scale, with a query if it needs one: exec?command=sh.
	Subresource string
	// User defaults to an administrator.
	User   string
	Groups []string
	kubectl.Options
	// AsDeployed is true if the objects of charts and of Flux are sent as these tools send them.
	AsDeployed bool
	// Pods is true if the Pod of a workload is checked, too.
	Pods bool
	// Exceptions are applied to the verdicts.
	Exceptions Exceptions `json:"-"`
}

// Validate fails if the fields contradict each other.
func (r *Request) Validate() error {
	switch {
	case r.User == "" && len(r.Groups) > 0:
		return errors.New("groups require a user: specify one with --as")
	case r.Operation == Connect && r.Subresource == "":
		return errors.New("--operation=connect needs --subresource")
	case r.ForceConflicts && !r.ServerSide:
		return errors.New("--force-conflicts only works with --server-side")
	case r.ServerSide && r.Operation != "" && r.Operation != Apply && r.Operation != Update:
		return fmt.Errorf("--server-side does not work with --operation=%s", r.Operation.String())
	}
	return nil
}

// forDocument returns the request with which a document's tool sends it.
func (r *Request) forDocument(d *manifests.Document) *Request {
	own := *r
	switch {
	case !r.AsDeployed:
	case d.Object.GetName() == "" && d.Object.GetAnnotations()["argocd.argoproj.io/hook"]+d.Object.GetAnnotations()["helm.sh/hook"] != "":
		own.Operation, own.ServerSide, own.ForceConflicts = Create, false, false
	case d.Tool == manifests.Flux:
		own.ServerSide, own.ForceConflicts, own.FieldManager = true, true, cmp.Or(r.FieldManager, "kustomize-controller")
	case d.Tool == manifests.Helm && !r.ServerSide:
		own.Operation, own.FieldManager = "", cmp.Or(r.FieldManager, "helm")
	}
	return &own
}

// applies reports whether the object is sent with `kubectl apply`. Client-side apply does not support subresources.
func (r *Request) applies() bool {
	return r.ServerSide || r.Operation == Apply && r.Subresource == ""
}

// Operation is an admission operation, or Apply.
type Operation string

// The operations.
const (
	// Apply creates or updates an object as `kubectl apply` does.
	Apply   Operation = "APPLY"
	Create  Operation = "CREATE"
	Update  Operation = "UPDATE"
	Delete  Operation = "DELETE"
	Connect Operation = "CONNECT"
)

// Set implements pflag.Value.
func (o *Operation) Set(text string) error {
	switch operation := Operation(strings.ToUpper(text)); operation {
	case Apply, Create, Update, Delete, Connect:
		*o = operation
		return nil
	default:
		return fmt.Errorf("it must be apply, create, update, delete or connect")
	}
}

func (o *Operation) String() string { return strings.ToLower(string(*o)) }

// Type implements pflag.Value.
func (*Operation) Type() string { return "operation" }
