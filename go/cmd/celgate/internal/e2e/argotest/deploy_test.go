package argotest

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/retry"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
)

// record lets Argo CD deploy both commits of a pair, and then removes its objects.
func (c *cluster) record(p *pair) *recording {
	prefix := pairtest.Prefix(p.number)
	c.create("{apiVersion: v1, kind: Namespace, metadata: {name: " + prefix + "-a}}")
	defer func() {
		for _, name := range p.order {
			c.discard(applicationNamed(name))
		}
		for _, o := range append(c.list(prefix), reference("v1/Namespace", "", prefix+"-a")) {
			c.discard(o)
		}
	}()
	old := c.deploy(p, &commit{}, p.old, prefix+"-old")
	return &recording{Digest: p.digest(), Old: old, New: c.deploy(p, p.old, p.new, prefix+"-new")}
}

func (c *cluster) deploy(p *pair, previous, next *commit, revision string) state {
	check(pairtest.Write(filepath.Join(c.revisions, revision), next.files))
	s := state{Syncs: map[string]*syncResult{}, Objects: map[string]*object{}}
	for _, name := range p.order {
		if next.applications[name] != "" {
			isChanged := next.inputsOf(name) != previous.inputsOf(name)
			s.Syncs[name] = c.settle(name, revision, c.apply(next.applications[name], revision, isChanged))
		} else if previous.applications[name] != "" {
			s.Syncs[name] = c.remove(name)
		}
	}
	for _, name := range p.order {
		switch first := s.Syncs[name]; {
		case first == nil || first.Error == "" || len(s.Syncs) == 1:
		case next.applications[name] == "":
			s.Syncs[name] = c.remove(name)
		default:
			s.Syncs[name] = c.settle(name, revision, c.requestSync(name, revision))
			s.Syncs[name].WasRequested = first.WasRequested
		}
	}
	for _, o := range c.listSettled(pairtest.Prefix(p.number)) {
		if o.GetDeletionTimestamp() != nil { // the next sync removes the finalizer of a hook
			continue
		}
		if id := idOf(o); s.Objects[id] == nil || s.Objects[id].GetName() < o.GetName() { // a generated name ends with the time
			s.Objects[id] = o
		}
	}
	for _, o := range s.Objects {
		removeState(o)
	}
	return s
}

// listSettled waits for the fake controllers, as Argo CD does not wait for its last wave.
func (c *cluster) listSettled(prefix string) (objects []*object) {
	waitFor("the controllers", func() bool {
		objects = c.list(prefix)
		return !slices.ContainsFunc(objects, func(o *object) bool {
			phase, _, _ := unstructured.NestedString(o.Object, "status", "phase")
			return phase == "Pending" || phase == "Terminating" || o.GetDeletionTimestamp() != nil && slices.Contains(o.GetFinalizers(), claimProtection)
		})
	})
	return objects
}

func applicationNamed(name string) *object {
	return reference("argoproj.io/v1alpha1/Application", "argocd", name)
}

// liveApplication has the fields of an Application that the test reads.
type liveApplication struct {
	Metadata metav1.ObjectMeta
	Spec     struct {
		SyncPolicy struct {
			Automated   struct{ Prune bool }
			SyncOptions []string
			Retry       any
		}
	}
	Operation any
	Status    struct {
		Conditions     []struct{ Type, Message string }
		Resources      []resourceResult
		OperationState struct {
			Phase, Message string
			SyncResult     struct {
				Revision  string
				Resources []resourceResult
			}
		}
	}
}

// condition returns the message of a condition, or "".
func (a *liveApplication) condition(conditionType string) string {
	for _, condition := range a.Status.Conditions {
		if condition.Type == conditionType {
			return condition.Message
		}
	}
	return ""
}

// application returns nil if the Application does not exist.
func (c *cluster) application(name string) (a *liveApplication) {
	if o := c.get(applicationNamed(name)); o != nil {
		check(json.Unmarshal(must(o.MarshalJSON()), &a))
	}
	return a
}

const refreshAnnotation = "argocd.argoproj.io/refresh"

// apply changes the spec and the revision of an Application at once, and waits for its sync.
func (c *cluster) apply(manifest, revision string, isChanged bool) *syncResult {
	o := must(storedtest.Parse(manifest))[0]
	check(unstructured.SetNestedField(o.Object, revision, "spec", "source", "targetRevision"))
	o.SetAnnotations(map[string]string{refreshAnnotation: "normal"})
	check(retry.RetryOnConflict(retry.DefaultRetry, func() (err error) {
		if live := c.get(o); live == nil {
			_, err = c.resourceOf(o).Create(c.ctx, o, metav1.CreateOptions{})
		} else {
			o.SetResourceVersion(live.GetResourceVersion())
			o.Object["status"] = live.Object["status"]
			_, err = c.resourceOf(o).Update(c.ctx, o, metav1.UpdateOptions{})
		}
		return err
	}))
	switch a := c.awaitIdle(o.GetName()); {
	case a.Status.OperationState.SyncResult.Revision == revision:
		return resultOf(a)
	case !isChanged, strings.Contains(a.condition("SyncError"), "auto-sync will wipe out all resources"):
		return &syncResult{WasSkipped: true}
	}
	return c.requestSync(o.GetName(), revision)
}

// requestSync starts an operation as Argo CD's autoSync does.
func (c *cluster) requestSync(name, revision string) *syncResult {
	policy := c.application(name).Spec.SyncPolicy
	check(c.patch(applicationNamed(name), fmt.Sprintf(
		`{"operation": {"sync": {"revision": %q, "prune": %t, "syncOptions": %s}, "retry": %s}, "status": {"operationState": null}}`,
		revision, policy.Automated.Prune, must(json.Marshal(policy.SyncOptions)), must(json.Marshal(policy.Retry)))))
	result := resultOf(c.awaitIdle(name))
	result.WasRequested = true
	return result
}

func (c *cluster) awaitIdle(name string) (a *liveApplication) {
	defer func() {
		if a.Operation != nil {
			panic("the sync has not ended: " + a.Status.OperationState.Message)
		}
	}()
	waitFor("Application "+name, func() bool {
		a = c.application(name)
		return a.Operation == nil && a.Metadata.Annotations[refreshAnnotation] == ""
	})
	time.Sleep(time.Second)
	return a
}

// settle returns the result of a sync once Argo CD's cache has its writes, which can take seconds on a busy machine.
func (c *cluster) settle(name, revision string, result *syncResult) *syncResult {
	if slices.ContainsFunc(result.Resources, resourceResult.isStale) {
		wasRequested := result.WasRequested
		time.Sleep(5 * time.Second)
		result = c.requestSync(name, revision)
		result.WasRequested = wasRequested
	}
	isUnseen := func(r resourceResult) bool {
		return r.Status == "OutOfSync" && slices.ContainsFunc(result.Resources, func(sent resourceResult) bool {
			return sent.Name == r.Name && (sent.Status == "Synced" || sent.Status == "Pruned")
		})
	}
	// Some objects are never in sync, such as those with an unknown field.
	for began := time.Now(); time.Since(began) < 15*time.Second && slices.ContainsFunc(c.application(name).Status.Resources, isUnseen); {
		time.Sleep(500 * time.Millisecond)
	}
	return result
}

func resultOf(a *liveApplication) *syncResult {
	operation := a.Status.OperationState
	result := &syncResult{Resources: operation.SyncResult.Resources}
	if operation.Phase != "Succeeded" {
		result.Error = operation.Phase + ": " + operation.Message
	}
	return result
}

// remove deletes an Application. If it is being deleted already, the controller tries again.
func (c *cluster) remove(name string) *syncResult {
	o := applicationNamed(name)
	_ = c.resourceOf(o).Delete(c.ctx, name, metav1.DeleteOptions{}) // it may be gone
	_ = c.patch(o, `{"status": {"conditions": null}}`)
	result := &syncResult{}
	waitFor("the deletion of Application "+name, func() bool {
		a := c.application(name)
		if a != nil {
			result.Error = a.condition("DeletionError")
		}
		return a == nil || result.Error != ""
	})
	return result
}

func waitFor(what string, isDone func() bool) {
	for began := time.Now(); !isDone(); time.Sleep(300 * time.Millisecond) {
		if time.Since(began) > 10*time.Minute {
			panic("timeout while waiting for " + what)
		}
	}
}
