package settings

import (
	"errors"
	"fmt"
	"strings"

	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
)

// Request says how objects are sent, and by whom.
type Request struct {
	// Operation may be empty. Objects that exist are then updated, and others created, without kubectl's annotation.
	Operation Operation
	// Subresource is a subresource such as scale, with a query if it needs one: exec?command=sh.
	Subresource string
	// User defaults to an administrator.
	User   string
	Groups []string
	UID    string
	Extra  map[string][]string
	kubeclient.Options
	// Recreate is true if the tool deletes the object first.
	Recreate bool
	// AsDeployed is true unless the user has chosen the operation. Each deployer then sends objects as its tool does.
	AsDeployed bool
}

// Validate fails if the fields contradict each other.
func (r *Request) Validate() error {
	switch {
	case r.User == "" && (len(r.Groups) > 0 || r.UID != "" || len(r.Extra) > 0):
		return errors.New("a UID, extra and groups require a user: specify one with --as")
	case r.Operation == Connect && r.Subresource == "":
		return errors.New("--operation=connect needs --subresource")
	case r.ForceConflicts && !r.ServerSide:
		return errors.New("--force-conflicts only works with --server-side")
	case r.ServerSide && r.Operation != "" && r.Operation != Apply && r.Operation != Update:
		return fmt.Errorf("--server-side does not work with --operation=%s", r.Operation.String())
	}
	return nil
}

// Sender returns the user. Its name is empty for an administrator.
func (r *Request) Sender() *user.DefaultInfo {
	return &user.DefaultInfo{Name: r.User, UID: r.UID, Groups: r.Groups, Extra: r.Extra}
}

// Applies reports whether the object is sent with `kubectl apply`. Client-side apply does not support subresources.
func (r *Request) Applies() bool {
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
	}
	return errors.New("it must be apply, create, update, delete or connect")
}

func (o *Operation) String() string { return strings.ToLower(string(*o)) }

// Type implements pflag.Value.
func (*Operation) Type() string { return "operation" }
