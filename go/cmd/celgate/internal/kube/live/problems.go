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
)

// problems collects read errors.
type problems struct {
	texts []string
	// missing are permissions that the user does not have.
	missing []*permissionError
}

// permissionError is a missing permission.
type permissionError struct {
	verb, namespace string
	resource        schema.GroupResource
}

func (e *permissionError) Error() string {
	return needs(e, e.resource.String())
}

func needs(e *permissionError, resources string) string {
	where := "in all namespaces"
	if e.namespace != "" {
		where = "in namespace " + e.namespace
	}
	return fmt.Sprintf("your user needs the verb %q %s on %s", e.verb, where, resources)
}

// Problems returns human-readable descriptions of the read errors so far.
func (c *Cluster) Problems() []string {
	texts := slices.Clone(c.problems.texts)
	for i, first := range c.problems.missing {
		same := func(other *permissionError) bool {
			return other.verb == first.verb && other.namespace == first.namespace
		}
		if slices.ContainsFunc(c.problems.missing[:i], same) {
			continue
		}
		var resources []string
		for _, other := range c.problems.missing[i:] {
			if name := other.resource.String(); same(other) && !slices.Contains(resources, name) {
				resources = append(resources, name)
			}
		}
		texts = append(texts, needs(first, strings.Join(resources, ", ")))
	}
	return texts
}

// Add records a read error.
func (c *Cluster) Add(problem error) {
	if missing := (*permissionError)(nil); errors.As(problem, &missing) {
		c.problems.missing = append(c.problems.missing, missing)
	} else if text := problem.Error(); !slices.Contains(c.problems.texts, text) {
		c.problems.texts = append(c.problems.texts, text)
	}
}

// readError wraps a read error, and names the missing permission if that is the cause.
func readError(verb string, resource schema.GroupResource, namespace string, err error) error {
	switch {
	case apierrors.IsForbidden(err):
		return &permissionError{verb, namespace, resource}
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
