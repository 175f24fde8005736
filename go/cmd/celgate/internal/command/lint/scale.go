package lint

import (
	"fmt"
	"slices"
	"strings"

	celast "github.com/google/cel-go/common/ast"
	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// checkScale reports a validation of replicas that `kubectl scale` bypasses. It skips validations that read fields that
// a Scale lacks, because they could not check one.
func (l *linter) checkScale(p *policy, x *expression) {
	paths := x.pathsOf(p)
	isMissingInScale := func(path string) bool {
		return !slices.Contains([]string{"kind", "apiVersion", "spec", "spec.replicas"}, path) &&
			!strings.HasPrefix(path, "metadata")
	}
	if !slices.Contains(paths, "spec.replicas") || slices.ContainsFunc(paths, isMissingInScale) {
		return
	}
	for i, rule := range p.Spec.MatchConstraints.ResourceRules {
		if !has(rule.Operations, v1.Update) {
			continue
		}
		for j, name := range rule.Resources {
			for _, group := range rule.APIGroups {
				resource := schema.GroupResource{Group: group, Resource: name}
				if hasScale(resource) && l.missesSubresource(p, resource, "scale", "replicas") {
					l.report(p.document, Scale, fmt.Sprintf("spec.matchConstraints.resourceRules[%d].resources[%d]", i, j), 0,
						fmt.Sprintf("%s checks replicas, but the rule has no %s/scale: `kubectl scale` and autoscalers are not checked", x.field, name),
						p.scaleAdvice(name))
				}
			}
		}
	}
}

// scaleAdvice says how to check the subresource. A Scale has neither labels nor a template, and omits zero replicas.
func (p *policy) scaleAdvice(resource string) string {
	const read = "read object.spec.?replicas.orValue(0), as a Scale omits zero"
	inScale := sets.New("spec", "spec.replicas", "metadata.name", "metadata.namespace")
	needsMore := func(x *expression) bool { return !inScale.HasAll(x.pathsOf(p)...) }
	if slices.ContainsFunc(p.expressions, needsMore) {
		return fmt.Sprintf("check %s/scale in a separate policy, as a Scale lacks the other fields, and %s", resource, read)
	}
	return fmt.Sprintf("add %s/scale to resources, and %s", resource, read)
}

// has reports whether a list of a rule, such as its operations, has a value or "*".
func has[T ~string](list []T, wanted T) bool {
	return slices.Contains(list, wanted) || slices.Contains(list, "*")
}

// pathsOf returns the fields of object that an expression and its variables read.
func (x *expression) pathsOf(p *policy) (paths []string) {
	for _, node := range x.nodes {
		switch node.AsIdent() {
		case plugincel.ObjectVarName:
			paths = lists.AppendNew(paths, accessed(node))
		case plugincel.VariableVarName:
			name, rest, _ := strings.Cut(accessed(node), ".")
			for _, v := range p.expressions {
				if v.role != variable || p.Spec.Variables[v.index].Name != name {
					continue
				}
				for _, inner := range v.pathsOf(p) {
					paths = lists.AppendNew(paths, strings.TrimSuffix(inner+"."+rest, "."))
				}
			}
		}
	}
	return paths
}

// accessed returns the fields that are read from a node, such as spec.replicas.
func accessed(node celast.NavigableExpr) string {
	var path []string
	for {
		parent, ok := node.Parent()
		if !ok || selected(parent) == "" {
			return strings.Join(path, ".")
		}
		path = append(path, selected(parent))
		node = parent
	}
}
