package lint

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
)

// tryRequests tries a policy on requests for all samples that it matches, with each of its bindings.
func tryRequests(l *linter, p *policy) error {
	trials, err := l.trials(p)
	if err != nil {
		return err
	}
	for _, b := range p.bindingsOrNone() {
		if err := l.tryBinding(p, b, trials); err != nil {
			return err
		}
	}
	return nil
}

// tryBinding tries a policy with one binding, which is nil if it has none.
func (l *linter) tryBinding(p *policy, b *binding, trials []*Request) error {
	s, err := l.stage(p, b, l.paramOf(p, b))
	defer s.clear()
	if err != nil {
		return err
	}
	trials = s.selected(trials)
	for _, t := range append(trials, s.meetingConditions(trials)...) {
		o, err := s.run(t)
		switch {
		case o == nil:
		case t.isFromCluster():
			err = l.checkDenial(s, t, o)
		default:
			for _, x := range p.expressions {
				if o.confirms(x) {
					l.reportFailure(p, b, t, x, o.values[x])
				}
			}
			o.recordAnnotations(p)
			err = l.checkMutations(s, t, o)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// trials returns requests for the resources that a policy's rules name.
func (l *linter) trials(p *policy) ([]*Request, error) {
	var all []*Request
	for _, kind := range l.sampleKinds {
		mapping, err := l.server.Find(kind)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(p.Spec.MatchConstraints.ResourceRules, func(rule v1.NamedRuleWithOperations) bool {
			return mayMatch(&rule, mapping.Resource)
		}) {
			continue
		}
		objects, err := l.samplesOf(kind)
		if err != nil {
			return nil, fmt.Errorf("creating sample objects of kind %s: %w", kind.Kind, err)
		}
		for _, object := range objects {
			all = append(all, requestsFor(mapping.Resource, object)...)
		}
	}
	return all, nil
}

// mayMatch reports whether a rule names a resource or one of its subresources.
func mayMatch(rule *v1.NamedRuleWithOperations, resource schema.GroupVersionResource) bool {
	covers := func(name string) bool { return sameResource(name, resource.Resource+"/*") }
	return has(rule.APIGroups, resource.Group) && slices.ContainsFunc(rule.Resources, covers)
}

// requestsFor returns requests that create, change and delete an object.
func requestsFor(resource schema.GroupVersionResource, object *unstructured.Unstructured) []*Request {
	if object.GetKind() == "Lease" && object.GetNamespace() == "kube-node-lease" {
		return []*Request{{Operation: admission.Update, Resource: resource, Object: object, OldObject: object, User: node}}
	}
	all := []*Request{
		{Operation: admission.Create, Resource: resource, Object: object, User: someone},
		{Operation: admission.Update, Resource: resource, Object: object, OldObject: object, User: someone},
		{Operation: admission.Delete, Resource: resource, OldObject: object, User: someone},
		{Operation: admission.Update, Resource: resource, Subresource: "status", Object: object, OldObject: object, User: someone},
	}
	if object.GetFinalizers() != nil {
		old := object.DeepCopy()
		updated := object.DeepCopy()
		now := metav1.NewTime(time.Now())
		old.SetDeletionTimestamp(&now)
		updated.SetDeletionTimestamp(&now)
		updated.SetFinalizers(nil)
		all = append(all, &Request{Operation: admission.Update, Resource: resource, Object: updated, OldObject: old, User: controller, removesFinalizer: true})
	}
	if object.GetKind() == "Pod" {
		debugged := object.DeepCopy()
		if err := unstructured.SetNestedSlice(debugged.Object, []any{debugContainer("debug", nil), debugContainer("other", map[string]any{
			"capabilities": map[string]any{}, "seLinuxOptions": map[string]any{}, "windowsOptions": map[string]any{},
		})}, "spec", "ephemeralContainers"); err == nil {
			all = append(all, &Request{
				Operation: admission.Update, Resource: resource, Subresource: "ephemeralcontainers", Object: debugged, OldObject: object,
				User: someone,
			})
		}
	}
	if hasScale(resource.GroupResource()) {
		scale := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "autoscaling/v1", "kind": "Scale", "spec": map[string]any{"replicas": int64(1)}, "status": map[string]any{"replicas": int64(1)},
		}}
		scale.SetName(object.GetName())
		scale.SetNamespace(object.GetNamespace())
		scale.SetUID(object.GetUID())
		scale.SetCreationTimestamp(object.GetCreationTimestamp())
		all = append(all, &Request{Operation: admission.Update, Resource: resource, Subresource: "scale", Object: scale, OldObject: scale, User: someone})
	}
	return all
}

// debugContainer returns an ephemeral container with the server's defaults.
func debugContainer(name string, securityContext map[string]any) map[string]any {
	container := map[string]any{
		"name": name, "image": "busybox", "resources": map[string]any{}, "terminationMessagePath": "/dev/termination-log",
		"terminationMessagePolicy": "File", "imagePullPolicy": "Always",
	}
	if securityContext != nil {
		container["securityContext"] = securityContext
	}
	return container
}

// hasScale reports whether a built-in resource has the subresource scale.
func hasScale(resource schema.GroupResource) bool {
	scaled := []string{"deployments.apps", "replicasets.apps", "statefulsets.apps", "replicationcontrollers"}
	return slices.Contains(scaled, resource.String())
}

// exceptFinalizerRemoval is a match condition that is false if an update removes finalizers and changes nothing else.
const exceptFinalizerRemoval = "request.operation != 'UPDATE' || " +
	"object.metadata.?finalizers.orValue([]).size() >= oldObject.metadata.?finalizers.orValue([]).size() || " +
	"[object, oldObject].exists(o, o.exists(k, k != 'metadata' && object[?k] != oldObject[?k]) || " +
	"o.metadata.exists(k, !(k in ['finalizers', 'managedFields']) && object.metadata[?k] != oldObject.metadata[?k]))"

// checkDenial reports a policy that denies requests that the cluster's own components must make.
func (l *linter) checkDenial(s *stage, t *Request, o *trialResult) error {
	p := s.policy
	b := s.binding
	if !o.denies(p) || b != nil && !slices.Contains(b.Spec.ValidationActions, v1.Deny) {
		return nil
	}
	if !t.removesFinalizer {
		if slices.ContainsFunc(p.Spec.MatchConstraints.ResourceRules, func(rule v1.NamedRuleWithOperations) bool {
			return slices.Contains(rule.APIGroups, "*")
		}) {
			l.report(p.document, NodeLease, "spec.matchConstraints.resourceRules", 0,
				"the rules match all groups, and the policy blocks node lease renewal: all nodes become NotReady",
				"list only the resources that the policy should check, or exclude these leases with a matchCondition: "+
					"request.resource.resource != 'leases' || request.?namespace.orValue('') != 'kube-node-lease'")
		}
		return nil
	}
	if b == nil {
		return nil // it may only warn
	}
	// A policy that admits the object as it is guards the finalizer on purpose.
	unchanged := *t
	unchanged.Object = t.OldObject
	o, err := s.run(&unchanged)
	if err == nil && o != nil && o.denies(p) {
		l.report(p.document, Finalizer, "spec.matchConstraints.resourceRules", 0,
			"an object that already violates the policy cannot be deleted: "+t.kind()+"s have finalizers, and the UPDATE that removes them is denied",
			"admit updates that only remove finalizers, with a matchCondition: "+exceptFinalizerRemoval)
	}
	return err
}

// Upstream's handlers.DeleteCollection admits each object with an empty name, which the variable request omits.
const (
	noName      = "the deletion of a collection, as when a namespace is deleted, has no request.name: "
	readOldName = "read oldObject.metadata.name on DELETE"
)

var (
	stringLiteral = regexp.MustCompile(`'[^']*'|"[^"]*"`)
	requestName   = regexp.MustCompile(`\brequest\s*\.\??name\b`)
	// narrowing matches the match conditions that some deletion is assumed to meet.
	narrowing = regexp.MustCompile(`\b(oldObject\s*\.|userInfo|authorizer|request\.\??namespace)`)
)

// checkCollections reports a policy that fails for the deletion of a collection, or that such a deletion evades.
func checkCollections(l *linter, p *policy) {
	reader := slices.IndexFunc(p.expressions, func(x *expression) bool { return x.Role != message && requestName.MatchString(x.Text) })
	for i, rule := range p.Spec.MatchConstraints.ResourceRules {
		for _, name := range rule.Resources {
			resource := schema.GroupVersionResource{Group: rule.APIGroups[0], Version: "v1", Resource: strings.TrimSuffix(name, "/*")}
			switch {
			case p.Mutating, name == "namespaces", !has(rule.Operations, v1.Delete), !p.matches(resource.GroupResource(), "", v1.Delete):
			case len(rule.ResourceNames) > 0:
				l.report(p.document, DeleteCollection, fmt.Sprintf("spec.matchConstraints.resourceRules[%d].resourceNames", i), 0,
					noName+"it matches no resourceNames, and is not checked", "remove resourceNames, and "+readOldName)
			case reader >= 0:
				l.tryCollection(p, p.expressions[reader], resource)
			}
		}
	}
}

// tryCollection deletes objects with the names that a policy mentions, by their name and as part of a collection.
func (l *linter) tryCollection(p *policy, reader *expression, resource schema.GroupVersionResource) {
	s := &stage{linter: l, policy: p, param: l.paramOf(p, p.bindingsOrNone()[0])}
	kind, _ := l.kindOf(resource)
	names := literalsIn(fmt.Sprint(p.Expressions()))
	for _, name := range names {
		for _, namespace := range names {
			old := &unstructured.Unstructured{Object: map[string]any{"kind": kind.Kind, "metadata": map[string]any{"name": name, "namespace": namespace}}}
			named := s.tryDeletion(&Request{Operation: admission.Delete, Resource: resource, OldObject: old, User: someone})
			unnamed := s.tryDeletion(&Request{Operation: admission.Delete, Resource: resource, OldObject: old, User: someone, isOfCollection: true})
			if lacksName(unnamed) && !lacksName(named) {
				l.report(p.document, DeleteCollection, reader.Field, 1, noName+"the expression fails, and "+p.onFailure(), readOldName)
			} else if named == types.False && unnamed == types.True {
				l.report(p.document, DeleteCollection, reader.Field, 1, noName+"it removes objects that their name protects", readOldName)
			}
		}
	}
}

func lacksName(value ref.Val) bool { return strings.HasSuffix(fmt.Sprint(value), "no such key: name") }

// tryDeletion returns true if cel-go admits a deletion, and otherwise a value that is not true.
func (s *stage) tryDeletion(t *Request) ref.Val {
	activation, err := s.activation(t, nil)
	if err != nil {
		return types.WrapErr(err)
	}
	var result ref.Val = types.True
	for _, x := range s.policy.expressions {
		isAssumed := narrowing.MatchString(x.Text) && !requestName.MatchString(x.Text) && !strings.Contains(x.Text, "request.operation")
		switch value := activation.Evaluate(x.Program); {
		case x.Role == matchCondition && isAssumed, x.Role != matchCondition && x.Role != validation:
		case x.Role == matchCondition && value == types.False:
			return types.True
		case result == types.True || lacksName(value):
			result = value
		}
	}
	return result
}

// recordAnnotations records which audit annotations a trial writes.
func (o *trialResult) recordAnnotations(p *policy) {
	admitted := !slices.ContainsFunc(p.expressions, func(x *expression) bool { return x.Role == validation && o.values[x] != types.True })
	for x, value := range o.values {
		if text, _ := value.(types.String); strings.TrimSpace(string(text)) == "" {
			x.isOmitted = true
		} else if admitted {
			x.isWrittenIfAdmitted = true
		}
	}
}

// checkAnnotations reports the annotations that were written in every trial and whose expressions cannot be null.
func checkAnnotations(l *linter, p *policy) {
	for _, x := range p.expressions {
		if x.Role == auditAnnotation && x.isWrittenIfAdmitted && !x.isOmitted && len(p.Spec.Validations) > 0 && !x.mayBeNull() {
			l.report(p.document, AuditAnnotation, x.Field, 1,
				"the annotation is written for each request that the policy matches, not only for violations",
				"return an empty string when there is nothing to report: <condition> ? <text> : ''")
		}
	}
}
