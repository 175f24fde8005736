package lint

import (
	"fmt"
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
	annotations := &annotations{admitted: map[*expression]bool{}, omitted: map[*expression]bool{}}
	for _, b := range p.bindingsOrNone() {
		if err := l.tryBinding(p, b, trials, annotations); err != nil {
			return err
		}
	}
	annotations.report(l, p)
	return nil
}

// tryBinding tries a policy with one binding, which is nil if it has none.
func (l *linter) tryBinding(p *policy, b *binding, trials []*trial, annotations *annotations) error {
	s, err := l.stage(p, b)
	defer s.clear()
	if err != nil {
		return err
	}
	for _, t := range trials {
		t = t.labelled(s.constraints...)
		if t == nil {
			return nil // the selectors contradict each other
		}
		o, err := s.run(t)
		switch {
		case err != nil:
			return err
		case o == nil:
		case t.isFromCluster():
			err = l.checkDenial(s, t, o)
		default:
			for _, x := range p.expressions {
				if o.confirms(x) {
					l.reportFailure(p, b, t, x, o.values[x])
				}
			}
			annotations.record(p, o)
			err = l.checkMutations(p, b, t, o)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// trials returns requests for the resources that a policy's rules name.
func (l *linter) trials(p *policy) ([]*trial, error) {
	var all []*trial
	for _, kind := range l.samples.kinds {
		mapping, err := l.server.Find(kind)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(p.Spec.MatchConstraints.ResourceRules, func(rule v1.NamedRuleWithOperations) bool {
			return mayMatch(&rule, mapping.Resource)
		}) {
			continue
		}
		objects, err := l.samples.of(kind)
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
	return has(rule.APIGroups, resource.Group) && slices.ContainsFunc(rule.Resources, func(name string) bool {
		name, _, _ = strings.Cut(name, "/")
		return name == "*" || name == resource.Resource
	})
}

// requestsFor returns requests that create, change and delete an object.
func requestsFor(resource schema.GroupVersionResource, object *unstructured.Unstructured) []*trial {
	if object.GetKind() == "Lease" && object.GetNamespace() == "kube-node-lease" {
		return []*trial{{operation: admission.Update, resource: resource, object: object, oldObject: object, user: node}}
	}
	all := []*trial{
		{operation: admission.Create, resource: resource, object: object, user: someone},
		{operation: admission.Update, resource: resource, object: object, oldObject: object, user: someone},
		{operation: admission.Delete, resource: resource, oldObject: object, user: someone},
		{operation: admission.Update, resource: resource, subresource: "status", object: object, oldObject: object, user: someone},
	}
	if object.GetFinalizers() != nil {
		old := object.DeepCopy()
		updated := object.DeepCopy()
		now := metav1.NewTime(time.Now())
		old.SetDeletionTimestamp(&now)
		updated.SetDeletionTimestamp(&now)
		updated.SetFinalizers(nil)
		all = append(all, &trial{operation: admission.Update, resource: resource, object: updated, oldObject: old, user: controller, removesFinalizer: true})
	}
	if object.GetKind() == "Pod" {
		debugged := object.DeepCopy()
		if err := unstructured.SetNestedSlice(debugged.Object, []any{debugContainer("debug", nil), debugContainer("other", map[string]any{
			"capabilities": map[string]any{}, "seLinuxOptions": map[string]any{}, "windowsOptions": map[string]any{},
		})}, "spec", "ephemeralContainers"); err == nil {
			all = append(all, &trial{
				operation: admission.Update, resource: resource, subresource: "ephemeralcontainers", object: debugged, oldObject: object,
				user: someone,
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
		all = append(all, &trial{operation: admission.Update, resource: resource, subresource: "scale", object: scale, oldObject: scale, user: someone})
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
func (l *linter) checkDenial(s *stage, t *trial, o *trialResult) error {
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
	unchanged.object = t.oldObject
	o, err := s.run(&unchanged)
	if err == nil && o != nil && o.denies(p) {
		l.report(p.document, Finalizer, "spec.matchConstraints.resourceRules", 0,
			"an object that already violates the policy cannot be deleted: "+t.kind()+"s have finalizers, and the UPDATE that removes them is denied",
			"admit updates that only remove finalizers, with a matchCondition: "+exceptFinalizerRemoval)
	}
	return err
}

// annotations tracks in which trials a policy's audit annotations are written.
type annotations struct {
	admitted map[*expression]bool
	omitted  map[*expression]bool
}

func (a *annotations) record(p *policy, o *trialResult) {
	admitted := !slices.ContainsFunc(p.expressions, func(x *expression) bool { return x.role == validation && o.values[x] != types.True })
	for x, value := range o.values {
		if x.role != auditAnnotation {
			continue
		}
		if !isWritten(value) {
			a.omitted[x] = true
		} else if admitted {
			a.admitted[x] = true
		}
	}
}

func isWritten(value ref.Val) bool {
	text, ok := value.(types.String)
	return ok && strings.TrimSpace(string(text)) != ""
}

// report reports the annotations that were written in every trial and whose expressions cannot be null.
func (a *annotations) report(l *linter, p *policy) {
	for x := range a.admitted {
		if a.omitted[x] || len(p.Spec.Validations) == 0 || x.mayBeNull() {
			continue
		}
		l.report(p.document, AuditAnnotation, x.field, 1,
			"the annotation is written for each request that the policy matches, not only for violations",
			"return an empty string when there is nothing to report: <condition> ? <text> : ''")
	}
}
