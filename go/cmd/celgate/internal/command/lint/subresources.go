package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// bypass is a subresource through which fields of an object can change without a request to the resource itself.
type bypass struct {
	resource    schema.GroupResource
	subresource string
	// field must be named by the policy, and one of paths, which are below object, must be read by a validation.
	field string
	paths []string
	// unless is a path that shows that a validation reads the field only as the condition for another check, or "".
	unless string
	// advice is set if the subresource has a kind of its own, so that the same policy cannot check it.
	advice string
}

var pods = schema.GroupResource{Resource: "pods"}

// builtInBypasses follow the strategies in k8s.io/kubernetes/pkg/registry. pods/ephemeralcontainers and the scale of
// built-in resources have their own checks. Many status subresources can also change labels and annotations. That is not
// reported: it concerns nearly every policy, and the default roles for users cannot write status.
var builtInBypasses = []bypass{
	{resource: pods, subresource: "resize", field: "resources", paths: resizablePaths()},
	{resource: pods, subresource: "resize", field: "resizePolicy", paths: []string{"spec.containers.resizePolicy", "spec.initContainers.resizePolicy"}},
	{
		resource: pods, subresource: "binding", field: "nodeName", paths: []string{"spec.nodeName"}, unless: "request.userInfo",
		advice: "check object.target.name in a separate policy for CREATE of pods/binding and bindings",
	},
	{resource: schema.GroupResource{Resource: "namespaces"}, subresource: "finalize", field: "finalizers", paths: []string{"spec.finalizers"}},
	{
		resource: schema.GroupResource{Group: "certificates.k8s.io", Resource: "certificatesigningrequests"}, subresource: "approval",
		field: "conditions", paths: []string{"status.conditions"},
	},
}

// resizablePaths mirrors ValidatePodResize: only CPU and memory can change.
func resizablePaths() (paths []string) {
	for _, owner := range []string{"spec", "spec.containers", "spec.initContainers"} {
		for _, amount := range []string{"limits.cpu", "limits.memory", "requests.cpu", "requests.memory"} {
			paths = append(paths, owner+".resources."+amount)
		}
	}
	return paths
}

// checkSubresources reports the first validation that each bypass evades.
func checkSubresources(l *linter, p *policy) error {
	statuses, err := l.statusBypasses(p)
	if err != nil {
		return err
	}
	for _, b := range slices.Concat(builtInBypasses, statuses, l.customScaleBypasses()) {
		if !p.reads(b.field) || !p.matches(b.resource, "", v1.Create) && !p.matches(b.resource, "", v1.Update) {
			continue
		}
		guard := b.guardIn(p)
		if guard == nil || slices.ContainsFunc(l.policies, b.isClosedBy) {
			continue
		}
		name := b.resource.Resource + "/" + b.subresource
		advice := cmp.Or(b.advice, "add "+name+" with operation UPDATE to the resourceRules of the policy, "+
			"and of its bindings if they have any")
		rule := Subresource
		if b.subresource == "scale" {
			rule = Scale
		}
		l.report(p.document, rule, guard.Field, 1,
			fmt.Sprintf("%s can be changed through %s, which is not matched: such changes are not checked", b.field, name), advice)
	}
	return nil
}

// statusBypasses returns the status subresources of the resources whose updates a policy checks.
func (l *linter) statusBypasses(p *policy) (found []bypass, err error) {
	if !p.reads("status") {
		return nil, nil
	}
	for _, kind := range l.server.Served() {
		mapping, err := l.server.Find(kind)
		if err != nil {
			return nil, fmt.Errorf("finding the resource of %s: %w", kind.Kind, err)
		}
		resource := mapping.Resource.GroupResource()
		if !p.matches(resource, "", v1.Update) {
			continue
		}
		names, err := l.server.Subresources(mapping.Resource)
		if err != nil {
			return nil, fmt.Errorf("listing the subresources of %s: %w", resource, err)
		}
		if p.matches(schema.GroupResource{Group: resource.Group, Resource: "*"}, "", v1.Update) {
			resource.Resource = "*" // one finding for a wildcard
		}
		if slices.Contains(names, "status") {
			found = append(found, bypass{resource: resource, subresource: "status", field: "status", paths: []string{"status"}, unless: "object.spec"})
		}
	}
	return found, nil
}

// customScaleBypasses returns the scale subresources that the CRDs declare.
func (l *linter) customScaleBypasses() (found []bypass) {
	for _, definition := range l.definitions {
		resource := schema.GroupResource{Group: definition.Spec.Group, Resource: definition.Spec.Names.Plural}
		for _, version := range servedVersions(definition) {
			if version.Subresources == nil || version.Subresources.Scale == nil {
				continue
			}
			path := strings.TrimPrefix(version.Subresources.Scale.SpecReplicasPath, ".")
			found = append(found, bypass{
				resource: resource, subresource: "scale", field: path[strings.LastIndex(path, ".")+1:], paths: []string{path},
				advice: fmt.Sprintf("check object.spec.?replicas.orValue(0) in a separate policy for UPDATE of %s/scale", resource.Resource),
			})
		}
	}
	return found
}

// guardIn returns the first validation of a policy that checks a field that the subresource can change, or nil.
func (b *bypass) guardIn(p *policy) *expression {
	for _, x := range p.expressions {
		if x.Role != validation {
			continue
		}
		reads := p.ReadsOf(x.Text)
		isRead := func(path string) bool { return reads.Includes(strings.Split("object."+path, ".")) }
		if slices.ContainsFunc(b.paths, isRead) && !reads.Includes(strings.Split(b.unless, ".")) {
			return x
		}
	}
	return nil
}

// isClosedBy reports whether a policy checks the field in requests to the subresource.
func (b *bypass) isClosedBy(p *policy) bool {
	switch b.subresource {
	case "binding":
		return p.matches(b.resource, b.subresource, v1.Create) && p.reads("target")
	case "scale":
		return p.matches(b.resource, b.subresource, v1.Update) && p.reads("replicas")
	}
	return p.matches(b.resource, b.subresource, v1.Update) && b.guardIn(p) != nil
}

// matches reports whether the resourceRules of a policy, and of one of its bindings if it has any, include a request.
func (p *policy) matches(resource schema.GroupResource, subresource string, operation v1.OperationType) bool {
	includes := func(rule v1.NamedRuleWithOperations) bool {
		return has(rule.APIGroups, resource.Group) && has(rule.Operations, operation) && slices.ContainsFunc(rule.Resources, func(name string) bool {
			parent, sub, _ := strings.Cut(name, "/")
			return (parent == resource.Resource || parent == "*") && (sub == subresource || sub == "*")
		})
	}
	return slices.ContainsFunc(p.Spec.MatchConstraints.ResourceRules, includes) && slices.ContainsFunc(p.bindingsOrNone(), func(b *binding) bool {
		return b == nil || b.Spec.MatchResources == nil || len(b.Spec.MatchResources.ResourceRules) == 0 ||
			slices.ContainsFunc(b.Spec.MatchResources.ResourceRules, includes)
	})
}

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
						fmt.Sprintf("%s checks replicas, but the rule has no %s/scale: `kubectl scale` and autoscalers are not checked", x.Field, name),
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

// pathsOf returns the fields of object that an expression and its variables read, such as spec.replicas.
func (x *expression) pathsOf(p *policy) []string {
	all, _ := p.ReadsOf(x.Text).Below(plugincel.ObjectVarName)
	return lists.Map(all, func(path policyset.Path) string { return strings.Join(path, ".") })
}
