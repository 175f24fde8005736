package live

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// permissionError is a missing permission.
type permissionError struct {
	verb, namespace string
	resources       []string
}

func (e *permissionError) Error() string {
	where := "in all namespaces"
	if e.namespace != "" {
		where = "in namespace " + e.namespace
	}
	return fmt.Sprintf("your user needs the verb %q %s on %s", e.verb, where, strings.Join(e.resources, ", "))
}

// Problems returns human-readable descriptions of the read errors so far.
func (c *Cluster) Problems() []string {
	texts := slices.Clone(c.problems)
	for _, missing := range c.missing {
		texts = append(texts, missing.Error())
	}
	return texts
}

// Add records a read error.
func (c *Cluster) Add(problem error) {
	denied, ok := errors.AsType[*permissionError](problem)
	if !ok {
		c.problems = lists.AppendNew(c.problems, problem.Error())
		return
	}
	isSame := func(e permissionError) bool { return e.verb == denied.verb && e.namespace == denied.namespace }
	if at := slices.IndexFunc(c.missing, isSame); at >= 0 {
		c.missing[at].resources = lists.AppendNew(c.missing[at].resources, denied.resources...)
	} else {
		c.missing = append(c.missing, *denied)
	}
}

// readError wraps a read error, and names the missing permission if that is the cause.
func readError(verb string, resource schema.GroupResource, namespace string, err error) error {
	switch {
	case apierrors.IsForbidden(err):
		return &permissionError{verb, namespace, []string{resource.String()}}
	case apierrors.IsUnauthorized(err):
		return fmt.Errorf("%s cannot be read: the server does not accept your credentials", resource)
	default:
		return fmt.Errorf("%s cannot be read: %w", resource, withTimeoutHint(err))
	}
}

// IsTimeout reports whether a request timed out. Every further request would take as long.
func IsTimeout(err error) bool {
	timeout, ok := errors.AsType[net.Error](err)
	return ok && timeout.Timeout() || errors.Is(err, context.DeadlineExceeded)
}

func withTimeoutHint(err error) error {
	if IsTimeout(err) {
		return fmt.Errorf("%w. Use --request-timeout to wait longer", err)
	}
	return err
}
