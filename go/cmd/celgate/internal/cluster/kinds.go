package cluster

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// skipCause returns why the user does not want an object checked, or "".
func (c *Cluster) skipCause(object *unstructured.Unstructured) cause.Cause {
	kind := object.GroupVersionKind()
	switch {
	case slices.ContainsFunc(c.description.SkipKinds, func(name string) bool { return settings.NamesKind(name, kind) }):
		return cause.SkippedKind
	case c.description.SkipUnknown && c.lacksDefinition(kind):
		return cause.NoCRD
	}
	return ""
}

// lacksDefinition reports whether a kind is unknown and could be that of a CRD. It is false for a wrong version or a
// misspelling of a known kind.
func (c *Cluster) lacksDefinition(kind schema.GroupVersionKind) bool {
	if !mayBeCustom(kind) || misspellsBuiltIn(kind) {
		return false
	}
	if _, err := c.server.Find(kind); err == nil {
		return false
	}
	if inGroup := c.server.CustomKinds(kind.Group); len(inGroup) > 0 {
		return !slices.ContainsFunc(inGroup, func(known string) bool { return manifests.IsMisspelling(kind.Kind, known) })
	}
	return !c.server.DefinesAny(func(group, name string) bool { return name == kind.Kind && MisspellsGroup(kind.Group, group) })
}

// MisspellsGroup reports whether a group has a typo compared with a known one. The abbreviations of a cloud's services, as in
// ecs.aws.upbound.io and eks.aws.upbound.io, are no typos.
func MisspellsGroup(group, known string) bool {
	first, _, _ := strings.Cut(group, ".")
	knownFirst, _, _ := strings.Cut(known, ".")
	return group != known && manifests.IsMisspelling(group, known) && (first == knownFirst || max(len(first), len(knownFirst)) > len("eks"))
}

// misspellsBuiltIn reports whether a kind is a built-in one in a group such as apps.k8s.io, networking.k8s.com or networking.k8.io.
func misspellsBuiltIn(kind schema.GroupVersionKind) bool {
	for _, group := range apiserver.BuiltInGroups() {
		if manifests.IsMisspelling(kind.Group, group) && apiserver.HasType(schema.GroupVersionKind{Group: group, Version: kind.Version, Kind: kind.Kind}) {
			return true
		}
	}
	first, rest, _ := strings.Cut(kind.Group, ".")
	withoutDomain := strings.TrimSuffix(kind.Group, path.Ext(kind.Group))
	return rest == "k8s.io" && apiserver.HasType(schema.GroupVersionKind{Group: strings.TrimPrefix(first, "core"), Version: kind.Version, Kind: kind.Kind}) ||
		apiserver.HasType(schema.GroupVersionKind{Group: withoutDomain + ".io", Version: kind.Version, Kind: kind.Kind})
}

// policiesNaming returns the bound policies that name the API group and resource of an unknown kind.
func (c *Cluster) policiesNaming(kind schema.GroupVersionKind) (policies []string) {
	resource, _ := meta.UnsafeGuessKindToResource(kind)
	names := func(rule admissionregistrationv1.NamedRuleWithOperations) bool {
		return slices.Contains(rule.APIGroups, kind.Group) && (slices.Contains(rule.Resources, resource.Resource) || slices.Contains(rule.Resources, "*"))
	}
	for _, p := range c.server.Policies().Policies {
		if len(p.Bindings) > 0 && p.Spec.MatchConstraints != nil && slices.ContainsFunc(p.Spec.MatchConstraints.ResourceRules, names) {
			policies = append(policies, p.Name)
		}
	}
	return policies
}

// mayBeCustom reports whether a CRD can have a kind's group, which needs a dot.
func mayBeCustom(kind schema.GroupVersionKind) bool {
	return strings.Contains(kind.Group, ".") && !apiserver.IsBuiltIn(kind.Group)
}

// unknownKind returns the message and advice for a kind that the server does not serve.
func (c *Cluster) unknownKind(object *unstructured.Unstructured) string {
	kind := object.GroupVersionKind()
	return display.Printable(fmt.Sprintf("unknown: kind %s of %s. %s", kind.Kind, object.GetAPIVersion(), c.adviceFor(kind)))
}

func (c *Cluster) adviceFor(kind schema.GroupVersionKind) string {
	if c.live != nil {
		if known, err := c.live.Resources(context.Background()); err == nil && known.Failed[kind.Group] != nil {
			return "In the cluster, " + known.Failed[kind.Group].Error()
		} else if err == nil && known.OfKind(kind) != nil && apiserver.IsBuiltIn(kind.Group) {
			return fmt.Sprintf(
				"The cluster serves it, but a default server of Kubernetes %s does not", kubeversion.Current())
		} else if err == nil && known.OfKind(kind) != nil && c.server.Complete {
			return "The cluster has it from an aggregated API server, whose validation celgate does not know"
		}
	}
	served := c.server.Served()
	mayBeCustom := mayBeCustom(kind)
	similar := similarKinds(served, kind, mayBeCustom)
	names := lists.Map(similar, func(k schema.GroupVersionKind) string { return k.Kind + " of " + k.GroupVersion().String() })
	question := "Did you mean " + strings.Join(names, " or ") + "?"
	switch {
	case len(similar) > 0 && mayBeCustom && similar[0].Group != kind.Group:
		return fmt.Sprintf("%s Otherwise add a CustomResourceDefinition for the group %s with --with FILE", question, kind.Group)
	case len(similar) > 0:
		return question
	case mayBeCustom:
		return "If it is a custom resource, add its CustomResourceDefinition with --with FILE, or under `crds` in celgate.yaml"
	case apiserver.HasType(kind):
		return fmt.Sprintf("Kubernetes %s does not serve it by default, in this or another version", kubeversion.Current())
	}
	return fmt.Sprintf("Kubernetes %s has no such kind", kubeversion.Current())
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
