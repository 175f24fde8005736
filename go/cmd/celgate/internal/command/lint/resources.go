package lint

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"
	apiversion "k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apiserver/pkg/cel/environment"
	"k8s.io/kubernetes/pkg/api/legacyscheme"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// definitions is the API group of CRDs. Kubernetes registers it in a separate scheme.
const definitions = "apiextensions.k8s.io"

// isCustom reports whether a group is not built in.
func isCustom(group string) bool {
	return group != definitions && !legacyscheme.Scheme.IsGroupRegistered(group)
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
		return slices.ContainsFunc(legacyscheme.Scheme.PrioritizedVersionsForGroup(group), func(version schema.GroupVersion) bool {
			_, isServed := l.kindOf(version.WithResource(resource))
			return has(rule.APIVersions, version.Version) && (isServed || isOff(version.WithResource(resource)))
		})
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
			return slices.ContainsFunc(servedVersions(definition), func(v definedVersion) bool { return has(versions, v.Name) })
		}
		misnamed = misnamed || isOtherName(definition, resource)
	}
	return !misnamed
}

// isOff reports whether a resource is in a version that Kubernetes has, but does not serve by default.
func isOff(resource schema.GroupVersionResource) bool {
	for name, goType := range legacyscheme.Scheme.KnownTypes(resource.GroupVersion()) {
		if plural, _ := meta.UnsafeGuessKindToResource(resource.GroupVersion().WithKind(name)); plural != resource {
			continue
		}
		if lifecycle, ok := reflect.New(goType).Interface().(interface{ APILifecycleRemoved() (major, minor int) }); ok {
			major, minor := lifecycle.APILifecycleRemoved()
			return environment.DefaultCompatibilityVersion().LessThan(apiversion.MajorMinor(uint(major), uint(minor)))
		}
	}
	return false
}

// checkRules reports resources of rules that no server has.
func checkRules(l *linter, p *policy) {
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
}

// similar returns the resource that a wrong name may mean: in another group or version, in the singular, or a kind.
func (l *linter) similar(rule *v1.NamedRuleWithOperations, name string) (schema.GroupVersionResource, bool) {
	name = strings.ToLower(name)
	for _, definition := range l.definitions {
		versions := servedVersions(definition)
		if len(versions) > 0 && has(rule.APIGroups, definition.Spec.Group) && (definition.Spec.Names.Plural == name || isOtherName(definition, name)) {
			return schema.GroupVersionResource{Group: definition.Spec.Group, Version: versions[0].Name, Resource: definition.Spec.Names.Plural}, true
		}
	}
	for _, version := range legacyscheme.Scheme.PrioritizedVersionsAllGroups() {
		for _, served := range l.server.Resources(version) {
			if served.Name == name || strings.ToLower(served.Kind) == name && !strings.Contains(served.Name, "/") {
				return version.WithResource(served.Name), true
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
	for _, served := range l.server.Resources(resource.GroupVersion()) {
		if served.Name == resource.Resource {
			return resource.GroupVersion().WithKind(served.Kind), true
		}
	}
	return schema.GroupVersionKind{}, false
}

// schemasOf returns the schemas of the versions that are served.
func schemasOf(definition *apiextensionsv1.CustomResourceDefinition) map[schema.GroupVersionKind]*apiextensionsv1.JSONSchemaProps {
	schemas := map[schema.GroupVersionKind]*apiextensionsv1.JSONSchemaProps{}
	for _, version := range servedVersions(definition) {
		if version.Schema != nil && version.Schema.OpenAPIV3Schema != nil {
			kind := schema.GroupVersionKind{Group: definition.Spec.Group, Version: version.Name, Kind: definition.Spec.Names.Kind}
			schemas[kind] = version.Schema.OpenAPIV3Schema
		}
	}
	return schemas
}

type definedVersion = apiextensionsv1.CustomResourceDefinitionVersion

func servedVersions(definition *apiextensionsv1.CustomResourceDefinition) []definedVersion {
	return lists.Filter(definition.Spec.Versions, func(version definedVersion) bool { return version.Served })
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
