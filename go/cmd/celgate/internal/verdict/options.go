// Package verdict says what the API server would say to objects in files.
package verdict

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
)

// Cluster describes what the server knows.
type Cluster struct {
	// Policies and With are files, folders, "-", or live.Path for the cluster of Connection. They have objects that exist in the cluster: policies, bindings and
	// params, and everything else.
	Policies, With []string
	// Old are files with the former state of objects that are updated.
	Old []string
	// Complete says that the cluster has no other objects.
	Complete bool
	// Namespace is that of objects that name none. If it is empty, it is that of the cluster's context, or default.
	Namespace string
	Stdin     io.Reader

	Connection live.Options
	// Live may be the connection itself.
	Live *live.Cluster
	// PoliciesOnly says that only policies are evaluated, so that nothing else is read from the cluster.
	PoliciesOnly bool
}

// Request describes what is done with an object, and by whom.
type Request struct {
	// Operation may be empty. Objects that exist are then updated, and others created, without kubectl's annotation.
	Operation Operation
	// Subresource is one of the object, such as scale, with a query if it needs one: exec?command=sh.
	Subresource string
	// User is an administrator if it is empty.
	User   string
	Groups []string
	kubectl.Options
}

// Validate fails if the fields contradict each other.
func (r *Request) Validate() error {
	switch {
	case r.User == "" && len(r.Groups) > 0:
		return errors.New("groups need a user: name it with --as")
	case r.Operation == Connect && r.Subresource == "":
		return errors.New("--operation=connect needs --subresource")
	case r.ForceConflicts && !r.ServerSide:
		return errors.New("--force-conflicts only works with --server-side")
	case r.ServerSide && r.Operation != "" && r.Operation != Apply && r.Operation != Update:
		return fmt.Errorf("--server-side does not work with --operation=%s", r.Operation.String())
	}
	return nil
}

// applies reports whether the object is sent as by `kubectl apply`. On the client's side that has no subresources.
func (r *Request) applies() bool {
	return r.ServerSide || r.Operation == Apply && r.Subresource == ""
}

// Operation is what a request does, as policies see it, or Apply.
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
