package lint

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"
	apiversion "k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apiserver/pkg/cel/environment"
	"k8s.io/kubernetes/pkg/api/legacyscheme"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// definitions is the API group of CRDs. Kubernetes registers it in a separate scheme.
const definitions = "apiextensions.k8s.io"

// kindsByResource has the kinds of the resources of one group.
type kindsByResource map[schema.GroupVersionResource]schema.GroupVersionKind

// isCustom reports whether a group is not built in.
func isCustom(group string) bool {
	return group != definitions && !legacyscheme.Scheme.IsGroupRegistered(group)
}

// resourcesOf returns the resources of a group that is not custom.
func (l *linter) resourcesOf(group string) kindsByResource {
	if known, ok := l.resources[group]; ok {
		return known
	}
	known := kindsByResource{}
	for _, version := range legacyscheme.Scheme.PrioritizedVersionsForGroup(group) {
		for name, goType := range legacyscheme.Scheme.KnownTypes(version) {
			if !reflect.PointerTo(goType).Implements(reflect.TypeFor[metav1.Object]()) {
				continue
			}
			if mapping, err := l.server.Find(version.WithKind(name)); err == nil {
				known[mapping.Resource] = version.WithKind(name)
			}
		}
	}
	l.resources[group] = known
	return known
}

// mayExist reports whether a server may have a resource in one of the groups and versions of a rule. Alpha and beta versions
// are off by default, and can be turned on.
func (l *linter) mayExist(rule *v1.NamedRuleWithOperations, resource string) bool {
	if resource != strings.ToLower(resource) {
		return false
	}
	return slices.ContainsFunc(rule.APIGroups, func(group string) bool {
		switch {
		case group == "*":
			found, ok := l.similar(rule, resource)
			return !ok || found.Resource == resource
		case group == definitions:
			return true
		case isCustom(group):
			return l.mayBeDefined(group, rule.APIVersions, resource)
		}
		for served := range l.resourcesOf(group) {
			if served.Resource == resource && has(rule.APIVersions, served.Version) {
				return true
			}
		}
		return isOff(group, rule.APIVersions, resource)
	})
}

// mayBeDefined reports whether a custom resource may exist. The input need not contain all CRDs, so a resource without
// one is only wrong if it is an alias of a resource that has one.
func (l *linter) mayBeDefined(group string, versions []string, resource string) bool {
	// A CRD needs a group with a dot, and a version that is a DNS label.
	isVersion := func(version string) bool { return version == "*" || len(utilvalidation.IsDNS1035Label(version)) == 0 }
	if !strings.Contains(group, ".") || len(utilvalidation.IsDNS1123Subdomain(group)) > 0 || !slices.ContainsFunc(versions, isVersion) {
		return false
	}
	misnamed := false
	for _, definition := range l.definitions {
		if definition.Spec.Group != group {
			continue
		}
		if definition.Spec.Names.Plural == resource {
			return slices.ContainsFunc(servedVersions(definition), func(version string) bool { return has(versions, version) })
		}
		misnamed = misnamed || isOtherName(definition, resource)
	}
	return !misnamed
}

// isOff reports whether a resource is in a version that Kubernetes has, but does not serve by default.
func isOff(group string, versions []string, resource string) bool {
	current := environment.DefaultCompatibilityVersion()
	for _, version := range legacyscheme.Scheme.PrioritizedVersionsForGroup(group) {
		for name, goType := range legacyscheme.Scheme.KnownTypes(version) {
			plural, _ := meta.UnsafeGuessKindToResource(version.WithKind(name))
			if plural.Resource != resource || !has(versions, version.Version) {
				continue
			}
			lifecycle, ok := reflect.New(goType).Interface().(interface{ APILifecycleRemoved() (major, minor int) })
			if !ok {
				continue
			}
			major, minor := lifecycle.APILifecycleRemoved()
			if current.LessThan(apiversion.MajorMinor(uint(major), uint(minor))) {
				return true
			}
		}
	}
	return false
}

// checkRules reports resources of rules that no server has.
func checkRules(l *linter, p *policy) error {
	for i, rule := range p.Spec.MatchConstraints.ResourceRules {
		for j, name := range rule.Resources {
			resource, _, _ := strings.Cut(name, "/")
			if resource == "*" || l.mayExist(&rule, resource) {
				continue
			}
			advice := "write the plural name in lower case, and its group and version, as `kubectl api-resources` lists them"
			if found, ok := l.similar(&rule, resource); ok && slices.Contains(rule.APIGroups, "*") {
				advice = fmt.Sprintf("write %q", found.Resource)
			} else if ok {
				advice = fmt.Sprintf("write resource %q with apiGroup %q and apiVersion %q", found.Resource, found.Group, found.Version)
			}
			l.report(p.document, NoSuchResource, fmt.Sprintf("spec.matchConstraints.resourceRules[%d].resources[%d]", i, j), 0,
				fmt.Sprintf("resource %s does not exist in apiGroups %q and apiVersions %q: the rule never matches it",
					name, rule.APIGroups, rule.APIVersions), advice)
		}
	}
	return nil
}

// similar returns the resource that a wrong name may mean: in another group or version, in the singular, or a kind.
func (l *linter) similar(rule *v1.NamedRuleWithOperations, name string) (schema.GroupVersionResource, bool) {
	name = strings.ToLower(name)
	for _, definition := range l.definitions {
		versions := servedVersions(definition)
		if len(versions) > 0 && has(rule.APIGroups, definition.Spec.Group) && (definition.Spec.Names.Plural == name || isOtherName(definition, name)) {
			return schema.GroupVersionResource{Group: definition.Spec.Group, Version: versions[0], Resource: definition.Spec.Names.Plural}, true
		}
	}
	for _, version := range legacyscheme.Scheme.PrioritizedVersionsAllGroups() {
		for served, kind := range l.resourcesOf(version.Group) {
			if served.Version == version.Version && (served.Resource == name || strings.ToLower(kind.Kind) == name) {
				return served, true
			}
		}
	}
	return schema.GroupVersionResource{}, false
}

// kindsOf returns the known kinds that a policy matches, and whether that list is complete.
func (l *linter) kindsOf(p *policy) (kinds []schema.GroupVersionKind, complete bool) {
	complete = true
	for _, rule := range p.Spec.MatchConstraints.ResourceRules {
		for _, group := range rule.APIGroups {
			for _, resource := range rule.Resources {
				if group == "*" || strings.ContainsAny(resource, "*/") {
					complete = false
					continue
				}
				found := false
				for _, version := range rule.APIVersions {
					if kind, ok := l.kindOf(schema.GroupVersionResource{Group: group, Version: version, Resource: resource}); ok {
						found = true
						kinds = lists.AppendNew(kinds, kind)
					}
				}
				if !found && (isCustom(group) || len(rule.APIGroups) == 1) {
					complete = false
				}
			}
		}
	}
	return kinds, complete
}

func (l *linter) kindOf(resource schema.GroupVersionResource) (schema.GroupVersionKind, bool) {
	if !isCustom(resource.Group) {
		kind, ok := l.resourcesOf(resource.Group)[resource]
		return kind, ok
	}
	for _, definition := range l.definitions {
		if definition.Spec.Group == resource.Group && definition.Spec.Names.Plural == resource.Resource {
			kind := resource.GroupVersion().WithKind(definition.Spec.Names.Kind)
			return kind, schemasOf(definition)[kind] != nil
		}
	}
	return schema.GroupVersionKind{}, false
}

// schemasOf returns the schemas of the versions that are served.
func schemasOf(definition *apiextensionsv1.CustomResourceDefinition) map[schema.GroupVersionKind]*apiextensionsv1.JSONSchemaProps {
	schemas := map[schema.GroupVersionKind]*apiextensionsv1.JSONSchemaProps{}
	for _, version := range definition.Spec.Versions {
		if version.Served && version.Schema != nil && version.Schema.OpenAPIV3Schema != nil {
			kind := schema.GroupVersionKind{Group: definition.Spec.Group, Version: version.Name, Kind: definition.Spec.Names.Kind}
			schemas[kind] = version.Schema.OpenAPIV3Schema
		}
	}
	return schemas
}

// servedVersions returns the names of the versions that are served.
func servedVersions(definition *apiextensionsv1.CustomResourceDefinition) []string {
	var names []string
	for _, version := range definition.Spec.Versions {
		if version.Served {
			names = append(names, version.Name)
		}
	}
	return names
}

// isOtherName reports whether name is an alias of a CRD that rules do not accept, such as the singular.
func isOtherName(definition *apiextensionsv1.CustomResourceDefinition, name string) bool {
	names := definition.Spec.Names
	return name == names.Singular || name == strings.ToLower(names.Kind) || slices.Contains(names.ShortNames, name)
}

// has reports whether a list of a rule, such as its operations, has a value or "*".
func has[T ~string](list []T, wanted T) bool {
	return slices.Contains(list, wanted) || slices.Contains(list, "*")
}
