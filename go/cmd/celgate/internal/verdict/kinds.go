package verdict

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
)

// unknownKind returns the message and advice for a kind that the server does not serve.
func (c *Checker) unknownKind(object *unstructured.Unstructured) string {
	kind := object.GroupVersionKind()
	return report.Printable(fmt.Sprintf("unknown: kind %s of %s. %s", kind.Kind, object.GetAPIVersion(), c.adviceFor(kind)))
}

func (c *Checker) adviceFor(kind schema.GroupVersionKind) string {
	if c.live != nil {
		if known, err := c.live.Resources(context.Background()); err == nil && known.Failed[kind.Group] != nil {
			return "In the cluster, " + known.Failed[kind.Group].Error()
		} else if err == nil && known.OfKind(kind) != nil && apiserver.IsBuiltIn(kind.Group) {
			return fmt.Sprintf(
				"The cluster serves it, but a default server of Kubernetes %s does not", apiserver.Version())
		} else if err == nil && known.OfKind(kind) != nil && c.server.Complete {
			return "The cluster has it from an aggregated API server, whose validation celgate does not know"
		}
	}
	served := c.server.Served()
	// A CRD needs a group with a dot.
	mayBeCustom := strings.Contains(kind.Group, ".") && !apiserver.IsBuiltIn(kind.Group)
	similar := similarKinds(served, kind, mayBeCustom)
	var names []string
	for _, other := range similar {
		names = append(names, fmt.Sprintf("%s of %s", other.Kind, other.GroupVersion()))
	}
	question := "Did you mean " + strings.Join(names, " or ") + "?"
	switch {
	case len(similar) > 0 && mayBeCustom && similar[0].Group != kind.Group:
		return fmt.Sprintf("%s Otherwise add a CustomResourceDefinition for the group %s with --with FILE", question, kind.Group)
	case len(similar) > 0:
		return question
	case mayBeCustom:
		return "If it is a custom resource, add its CustomResourceDefinition with --with FILE"
	case apiserver.HasType(kind):
		return fmt.Sprintf("Kubernetes %s does not serve it by default, in this or another version", apiserver.Version())
	}
	return fmt.Sprintf("Kubernetes %s has no such kind", apiserver.Version())
}

// similarKinds returns the served kinds that the user may have meant. It prefers the same group, then the same name.
func similarKinds(served []schema.GroupVersionKind, kind schema.GroupVersionKind, mayBeCustom bool) []schema.GroupVersionKind {
	sameName := func(other schema.GroupVersionKind) bool { return strings.EqualFold(other.Kind, kind.Kind) }
	similarName := func(other schema.GroupVersionKind) bool {
		plural, _ := meta.UnsafeGuessKindToResource(other)
		return manifests.IsMisspelling(kind.Kind, other.Kind) || strings.EqualFold(plural.Resource, kind.Kind)
	}
	for _, fits := range []func(schema.GroupVersionKind) bool{
		func(other schema.GroupVersionKind) bool { return other.Group == kind.Group && sameName(other) },
		sameName,
		func(other schema.GroupVersionKind) bool {
			return (other.Group == kind.Group || !mayBeCustom) && similarName(other)
		},
	} {
		if found := slices.DeleteFunc(slices.Clone(served), func(other schema.GroupVersionKind) bool { return !fits(other) }); len(found) > 0 {
			return found
		}
	}
	return nil
}
