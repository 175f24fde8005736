package fluxtest

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
)

// onRequest are the flags with which a controller retries only when the test asks. So no result depends on the machine's speed.
var onRequest = []string{"--requeue-dependency=1h", "--min-retry-delay=1h", "--max-retry-delay=1h", "--concurrent=8"}

// state is the result of deploying a commit. Its maps are by ID.
type state struct {
	// Errors has each unit, with "" if it is ready.
	Errors  map[string]string
	Objects map[string]*object
}

// rollout deploys the commits of a pair.
type rollout struct {
	*cluster
	prefix   string
	requests int
}

func (c *cluster) recordPair(p *pair, repository string) (before, after state) {
	r := &rollout{cluster: c, prefix: pairtest.Prefix(p.number)}
	git(repository, "update-ref", "HEAD", firstTag)
	r.create(p.old.files["cluster/bootstrap.yaml"])
	before = r.converge()
	git(repository, "update-ref", "HEAD", secondTag)
	after = r.converge()
	if p.needsInterval(before, after) {
		after = r.converge()
	}
	for _, o := range after.Objects {
		r.discard(o)
	}
	return before, after
}

// needsInterval reports whether a unit may have deleted or changed what another has applied or needs. A ready unit notices
// that only in its next interval.
func (p *pair) needsInterval(before, after state) bool {
	if namespace := "Namespace /" + pairtest.Prefix(p.number) + "-b"; before.Objects[namespace] != nil && after.Objects[namespace] == nil {
		return true
	}
	for id := range p.new.owners {
		if before.Objects[id] != nil && (after.Objects[id] == nil || strings.HasPrefix(id, "Widget ")) {
			return true
		}
	}
	return false
}

// converge reconciles all objects of Flux, and then those that are not ready, until that changes nothing.
func (r *rollout) converge() state {
	var last state
	for round := range 20 {
		reasons := state{Errors: map[string]string{}}
		errors := map[string]string{}
		for _, kind := range []string{"source/v1/GitRepository", "kustomize/v1/Kustomization", "source/v1/HelmChart", "helm/v2/HelmRelease"} {
			for _, o := range r.reconcile(strings.Replace(kind, "/", fluxGroups+"/", 1), round == 0) {
				reason, message := failureOf(o)
				reasons.Errors[storedtest.ID(o)] = reason
				if isUnit(o.GetKind()) {
					errors[storedtest.ID(o)] = strings.TrimSpace(reason + " " + temporaryPath.ReplaceAllString(message, ""))
				}
			}
		}
		r.finalizeNamespace()
		objects := r.objects()
		reasons.Objects = map[string]*object{}
		for id, o := range objects {
			reasons.Objects[id] = withoutState(o.DeepCopy())
		}
		if reflect.DeepEqual(reasons, last) && !strings.Contains(fmt.Sprint(reasons.Errors), inProgress) {
			return state{errors, objects}
		}
		last = reasons
	}
	panic(fmt.Sprint("the controllers do not come to rest: ", last.Errors))
}

const inProgress = "InProgress"

// failureOf returns empty texts for an object that is ready.
func failureOf(o *object) (reason, message string) {
	var typed struct {
		Status struct{ Conditions []metav1.Condition }
	}
	check(json.Unmarshal(must(o.MarshalJSON()), &typed))
	switch ready := meta.FindStatusCondition(typed.Status.Conditions, "Ready"); {
	case ready == nil || ready.Status == metav1.ConditionUnknown:
		return inProgress, ""
	case ready.Status == metav1.ConditionFalse:
		return ready.Reason, ready.Message
	case ready.ObservedGeneration != o.GetGeneration() || o.GetDeletionTimestamp() != nil:
		return inProgress, ""
	}
	return "", ""
}

// reconcile returns the objects of a kind, once their controller has handled a request for all, or for those not ready.
func (r *rollout) reconcile(kind string, all bool) []*object {
	const annotation = "reconcile.fluxcd.io/requestedAt"
	r.requests++
	patch := fmt.Appendf(nil, `{"metadata": {"annotations": {%q: "%d"}}}`, annotation, r.requests)
	objects := r.find(kind, r.prefix, "")
	isDue := func(o *object) bool {
		reason, _ := failureOf(o)
		return all || reason != ""
	}
	if !slices.ContainsFunc(objects, isDue) {
		return objects
	}
	for _, o := range objects {
		if isDue(o) {
			_, err := r.resourceOf(o).Patch(r.Context(), o.GetName(), types.MergePatchType, patch, metav1.PatchOptions{})
			checkUnlessGone(err)
		}
	}
	isWaiting := func(o *object) bool {
		handled, _, _ := unstructured.NestedString(o.Object, "status", "lastHandledReconcileAt")
		return handled != o.GetAnnotations()[annotation]
	}
	for start := time.Now(); time.Since(start) < 5*time.Minute; {
		time.Sleep(200*time.Millisecond + time.Since(start)/2)
		if objects = r.find(kind, r.prefix, ""); !slices.ContainsFunc(objects, isWaiting) {
			return objects
		}
	}
	panic("no answer to a request for a " + kind)
}

// find lists a kind, which is written after its API version.
func (r *rollout) find(kind, namespace, selector string) (objects []*object) {
	sample := &object{}
	slash := strings.LastIndex(kind, "/")
	sample.SetAPIVersion(kind[:slash])
	sample.SetKind(kind[slash+1:])
	sample.SetNamespace(namespace)
	list, err := r.resourceOf(sample).List(r.Context(), metav1.ListOptions{LabelSelector: selector})
	if checkUnlessGone(err); err == nil {
		for _, o := range list.Items {
			objects = append(objects, &o)
		}
	}
	return objects
}

// objects returns those of the patterns.
func (r *rollout) objects() map[string]*object {
	objects := map[string]*object{}
	for _, kind := range []string{
		"v1/ConfigMap", "v1/Service", "v1/Namespace", "apps/v1/Deployment", "batch/v1/Job", "rbac.authorization.k8s.io/v1/RoleBinding",
		"storage.k8s.io/v1/StorageClass", "apiextensions.k8s.io/v1/CustomResourceDefinition", r.prefix + ".example.com/v1/Widget",
	} {
		for _, o := range r.find(kind, "", "pair="+r.prefix) {
			o.SetManagedFields(nil)
			objects[storedtest.ID(o)] = o
		}
	}
	return objects
}

// finalizeNamespace does the work of Kubernetes' namespace controller.
func (r *rollout) finalizeNamespace() {
	for _, namespace := range r.find("v1/Namespace", "", "pair="+r.prefix) {
		if namespace.GetDeletionTimestamp() == nil {
			continue
		}
		for _, o := range r.objects() {
			if o.GetNamespace() == namespace.GetName() {
				r.discard(o)
			}
		}
		delete(namespace.Object, "spec")
		must(r.resourceOf(namespace).Update(r.Context(), namespace, metav1.UpdateOptions{}, "finalize"))
	}
}

func (r *rollout) discard(o *object) {
	checkUnlessGone(r.resourceOf(o).Delete(r.Context(), o.GetName(), metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}))
}

func checkUnlessGone(err error) {
	if !apierrors.IsNotFound(err) {
		check(err)
	}
}
