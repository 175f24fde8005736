package argocd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
)

const (
	fieldManager   = "argocd-controller"
	serviceAccount = "argocd-application-controller"
)

// sync is a gitops.Result.Deploy. Unlike Argo CD, it goes on after a failure, to find the others.
func (a *application) sync(ctx context.Context, target *deployer.Target) error {
	if len(a.result.Unchecked)+len(a.result.Failures) > 0 {
		defer target.AllowForUnknown()()
	}
	for _, warning := range a.warnings {
		target.Cluster.Warnf("%s: %s", a.key, warning)
	}
	refused, err := a.compareWithBase(ctx, target)
	if err != nil {
		return err
	}
	for due := slices.Clone(a.tasks); len(due) > 0; due = due[1:] {
		t := due[0]
		if t.IsImplied && isDefinedElsewhere(target.Cluster.Server(), t.Key.Name) {
			continue
		}
		err := target.DeployPart(t.Part(target), func(target *deployer.Target) error {
			s := a.newSubmission(ctx, target, &t)
			v := s.submit(refused[t.Key])
			switch {
			case s.err != nil, t.isDestination && !isWorthReporting(&t, v, target):
				return s.err
			case (v.LacksPort() || s.wasForcedForPort && v.Decision == cluster.Denied) && t.retries < a.retryLimit():
				t.retries++ // another Service of its wave may give up the port
				due = slices.Insert(due, sort.Search(len(due), func(i int) bool { return due[i].step() > t.step() }), t)
				return nil
			}
			return target.Deliver(v, s.originOf(v))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// retryLimit returns how often a failed sync is repeated, as far as that can help. By default, only automated syncs are.
func (a *application) retryLimit() int64 {
	const ofAutoSync, most = 5, 20
	switch retry := a.SyncPolicy.Retry; {
	case retry == nil && a.isAutomated():
		return ofAutoSync
	case retry == nil:
		return 0
	case retry.Limit < 0: // no limit
		return most
	default:
		return min(retry.Limit, most)
	}
}

// submission sends the requests for one task. After an error, it sends no more.
type submission struct {
	*application
	*task
	ctx     context.Context
	target  *deployer.Target
	entry   deployment.Entry
	request cluster.Request
	// old is nil if the object does not exist.
	old *unstructured.Unstructured
	// isUndeletable is true for a hook of the base that stays, as its deletion is denied.
	isUndeletable bool
	// wasForcedForPort is true if Force=true has deleted the object, or tried to, as another Service has its port.
	wasForcedForPort bool
	repeatsOthers    bool
	err              error
}

func (a *application) newSubmission(ctx context.Context, target *deployer.Target, t *task) *submission {
	entry := deployment.Entry{Document: t.Document(), Excluded: a.settings.Exclude.Match(t.Origin.File)}
	s := &submission{application: a, task: t, ctx: ctx, target: target, entry: entry, request: a.requestFor(target.Request, t, entry.Document.Object)}
	if !target.Cluster.Skips(entry) {
		target.Borrow(entry.Document.Object.GroupVersionKind(), t.Origin.File)
		s.old = target.Cluster.OldVersion(ctx, entry.Document)
	}
	return s
}

func (s *submission) send(r cluster.Request) (v *cluster.Response) {
	if s.err == nil {
		v, s.err = s.target.Cluster.SendEntry(s.ctx, s.entry, r)
	}
	return cmp.Or(v, &cluster.Response{})
}

// dryRun returns the denial of a request, or nil.
func (s *submission) dryRun(r cluster.Request) *cluster.Response {
	r.DryRun = true
	r.IsTransient = true
	if v := s.send(r); v.Decision == cluster.Denied && !v.Excepted {
		return v
	}
	return nil
}

// has reports whether the manifest or the live object has a sync option.
func (s *submission) has(option string) bool {
	return hasOwnOption(s.entry.Document.Object, option) || s.old != nil && hasOwnOption(s.old, option)
}

func (s *submission) replaces() bool { return s.hasOption("Replace=true") || s.has("Replace=true") }

// usesCreate reports whether Argo CD runs `kubectl create`. Only that asks the server to refuse unknown fields.
func (s *submission) usesCreate() bool {
	return s.replaces() && s.Phase < preDelete && (s.old == nil || s.IsDeletedBefore)
}

// submit returns the verdict on the object. v is a denial from an earlier comparison, or nil.
func (s *submission) submit(v *cluster.Response) *cluster.Response {
	object := s.entry.Document.Object
	if s.target.Cluster.Skips(s.entry) {
		return s.send(s.request)
	}
	if err := s.permit(s.target.Cluster.Server(), s.task, object); err != nil {
		return cluster.Refused(s.entry.Document, err.Error(), s.request)
	}
	if s.IsHook && s.Phase < preDelete {
		s.prepareHook(s.task, object)
	}
	r := s.request
	if s.IsDeletedAfter && r.Store && s.target.Pass != nil && s.target.Pass.Records {
		s.isUndeletable = s.dryRun(deployer.Deletion(r)) != nil
		r.IsTransient = !s.isUndeletable || s.Key.Name == ""
	}
	if s.Phase == postSync && s.old != nil && !newTask(&manifests.Document{Object: s.old}).IsHook {
		r.Recreate = r.Recreate || s.Prune(gitops.Leftover{Unstructured: s.old}).IsDeleted // the live object is no hook
	}
	if s.replaces() && s.Phase < preDelete {
		r = s.asReplacement(r)
	}
	switch {
	case v == nil && !r.ServerSide: // otherwise the write fails in the same way
		v = s.compareOnServer()
	case v != nil && s.compareOnServer() == nil:
		v.Advise(compareHint)
	}
	recreates := false
	if v == nil {
		v = s.write(r)
		recreates = recreatesAfter(v, r, s.has("Force=true"))
	}
	isDeletedForRetry := s.old != nil && (s.target.IsAbandoned() || s.IsDeletedOnFailure && s.retryLimit() > 0)
	switch refused := v; {
	case recreates, v.Decision == cluster.Denied && !v.Excepted && !hasUnknownField(v) && isDeletedForRetry:
		s.repeatsOthers = !recreates && slices.ContainsFunc(s.tasks, func(t task) bool { return t.Key != s.Key && t.isRepeatedAfter(s.Phase) })
		s.wasForcedForPort = refused.LacksPort()
		r.Recreate = true
		v = s.write(r)
		v.MarkReplaced("Argo CD", refused)
	case r.Recreate && !s.IsHook && v.Operation != settings.Update:
		v.MarkRecreated("it has the sync options Replace=true and Force=true, in the manifest or in the cluster")
	case s.RunsAgain && v.Decision == cluster.Admitted && (r.Recreate || r.Replace):
		if second := s.dryRun(r); second != nil {
			second.StandFor(v)
			v = second
		}
	}
	s.explain(v)
	return v
}

func (s *submission) originOf(v *cluster.Response) deployer.Origin {
	step := s.step()
	if v.Cause == cause.UnknownKind { // getSyncTasks fails before the first wave
		step = -1
	}
	// These findings need not have stopped a base. For other objects, its journal tells that.
	if s.request.IsTransient && (v.Evaluated.DeniedByPolicy || hasUnknownField(v)) {
		step = 0
	}
	if s.IsHook {
		lifecycle := deployment.Lifecycle{Role: deployment.Hook, Stays: true, Accumulates: s.accumulates() || s.isUndeletable && s.Key.Name == ""}
		lifecycle.IsDormant = s.Phase >= syncFail || s.refusesEmptySync()
		return deployer.Origin{Step: step, Phase: phases[s.Phase].name, Lifecycle: lifecycle, RepeatsOthers: s.repeatsOthers}
	}
	if s.isDestination && s.refusesEmptySync() {
		return deployer.Origin{Step: step, Lifecycle: deployment.Lifecycle{IsDormant: true}}
	}
	return deployer.Origin{Step: step, RepeatsOthers: s.repeatsOthers, OldFields: s.oldFields()}
}

func (s *submission) oldFields() deployer.OldFields {
	switch wasClientSide := s.old != nil && kubeclient.WasApplied(s.old); {
	case s.Key.Group == rbacv1.GroupName && s.request.ServerSide && wasClientSide: // `kubectl auth reconcile` owns the fields, too
		return deployer.MayKeepFields
	case !s.result.SendsOnlyChanges:
	case s.replaces() || s.request.ServerSide != s.comparesOnServer() || s.comparesOnServer() && wasClientSide:
		return deployer.MayMissRemovals // Argo CD sees only the removals of fields that were applied in the way in which it compares
	case s.comparesOnServer():
		return deployer.MayMissDefaults // its removeWebhookMutation takes them for mutations
	}
	return deployer.RemovesFields
}

// asReplacement mirrors Argo CD's applyObject for Replace=true.
func (s *submission) asReplacement(r cluster.Request) cluster.Request {
	r.Operation = ""
	r.ServerSide = false
	r.ForceConflicts = false
	r.Replace = true
	if s.usesCreate() && r.FieldValidation == metav1.FieldValidationWarn {
		r.FieldValidation = metav1.FieldValidationStrict
	}
	volume, _, _ := unstructured.NestedString(s.entry.Document.Object.Object, "spec", "volumeName")
	r.LacksVolume = volume == "" && !s.keepsIgnoredFields()
	r.Recreate = r.Recreate || s.has("Force=true") && s.Key.GroupKind != namespaceKind && s.Key.Kind != deployment.DefinitionKind
	return r
}

// write sends an object with an unknown field twice. Argo CD applies it anyway, so an existing finding must not hide what follows.
func (s *submission) write(r cluster.Request) *cluster.Response {
	v := s.send(r)
	if s.target.Pass == nil || !hasUnknownField(v) || s.usesCreate() {
		return v
	}
	r.FieldValidation = metav1.FieldValidationWarn
	applied := s.send(r)
	if applied.Decision == cluster.Denied && !applied.Excepted {
		return applied
	}
	v.StandFor(applied)
	return v
}

// permit returns why Argo CD refuses an object by itself, and removes the namespace from one that is cluster-scoped.
func (a *application) permit(server *apiserver.Server, t *task, object *unstructured.Unstructured) error {
	mapping, err := server.Find(object.GroupVersionKind())
	if err != nil || t.IsImplied && !server.Complete {
		return nil // the verdict names an unknown kind, and a namespace may exist already
	}
	switch isNamespaced := mapping.Scope.Name() == meta.RESTScopeNameNamespace; {
	case isNamespaced && object.GetNamespace() == "":
		return errors.New("the object has no namespace, and neither has spec.destination of its Application")
	case !isNamespaced && object.GetNamespace() != "":
		object.SetNamespace("")
		_ = a.tracking.mark(object) // it was marked before
	}
	return a.project.checkObject(a.cluster, gitops.KeyOf(object))
}

// prepareHook mirrors Argo CD's getSyncTasks, which generates names by itself. They are longer than the server's.
func (a *application) prepareHook(t *task, object *unstructured.Unstructured) {
	if object.GetName() == "" {
		suffix := fmt.Sprintf("%.7s-%s-%d", strings.TrimPrefix(a.revision, "sha256:"), phases[t.Phase].name, charts.Epoch.Unix())
		object.SetName(object.GetGenerateName() + strings.ToLower(suffix))
	}
	if !slices.Contains(object.GetFinalizers(), hookFinalizer) {
		object.SetFinalizers(append(object.GetFinalizers(), hookFinalizer))
	}
}

func hasOwnOption(object *unstructured.Unstructured, option string) bool {
	return slices.Contains(splitList(object.GetAnnotations()[optionsAnnotation]), option)
}

// hasOptionFor reports whether the Application or an object has a sync option.
func (a *application) hasOptionFor(object *unstructured.Unstructured, option string) bool {
	return a.hasOption(option) || hasOwnOption(object, option)
}

// requestFor mirrors Argo CD's applyObject for an object that is not replaced.
func (a *application) requestFor(r cluster.Request, t *task, object *unstructured.Unstructured) cluster.Request {
	r = a.AsUser(r)
	r.Store = !t.IsImplied && t.Phase < syncFail
	r.Pending = a.pendingFor(t, object, r.Pending)
	r.Recreate = t.IsDeletedBefore
	r.IsTransient = t.IsDeletedAfter || t.Phase >= syncFail || t.IsHook && (expires(object) && !r.Recreate || t.Key.Name == "") // the next sync generates another name
	r.Operation = settings.Apply
	r.Options = kubeclient.Options{DryRun: r.DryRun, FieldManager: fieldManager, FieldValidation: a.validationOf(t)}
	if a.hasOptionFor(object, "Validate=false") {
		r.FieldValidation = metav1.FieldValidationIgnore
	}
	switch {
	case t.Phase >= preDelete:
		r.Operation = ""
	case a.hasOptionFor(object, "ServerSideApply=true") && !hasOwnOption(object, "ServerSideApply=false"):
		r.ServerSide = true
		r.ForceConflicts = true
	}
	return r
}

// expires reports whether Kubernetes deletes a Job once it has run.
func expires(object *unstructured.Unstructured) bool {
	_, found, _ := unstructured.NestedInt64(object.Object, "spec", "ttlSecondsAfterFinished")
	return found
}

// validationOf says what happens to unknown fields. Argo CD means to validate strictly, but kubectl leaves that to the server,
// and Argo CD does not ask the server for it. So the field is dropped with a warning. That is still a mistake if the user has written it.
func (a *application) validationOf(t *task) string {
	if chosen := a.settings.ArgoCD.UnknownFields; chosen == settings.FailOnWarn || chosen == "" && t.IsDownloaded {
		return metav1.FieldValidationWarn
	}
	return metav1.FieldValidationStrict
}

func hasUnknownField(v *cluster.Response) bool {
	return strings.Contains(v.Message, "strict decoding error")
}

// recreatesAfter reports whether client-side apply deletes and creates an object that it cannot update. `kubectl apply --force`
// does, and so does `kubectl auth reconcile` for a binding with another role.
func recreatesAfter(v *cluster.Response, r cluster.Request, force bool) bool {
	if v.Status == nil || v.Operation != settings.Update || r.ServerSide || r.Replace {
		return false
	}
	if v.GroupVersionKind().Group == rbacv1.GroupName &&
		slices.ContainsFunc(v.Causes(), func(c metav1.StatusCause) bool { return c.Field == "roleRef" }) {
		return true
	}
	return force && (v.Status.Reason == metav1.StatusReasonInvalid || v.Status.Reason == metav1.StatusReasonConflict)
}

func (a *application) keepsIgnoredFields() bool {
	return len(a.IgnoreDifferences) > 0 && a.hasOption("RespectIgnoreDifferences=true")
}

// explain replaces the advice about kubectl's flags.
func (s *submission) explain(v *cluster.Response) {
	if v.Operation == settings.Update && s.keepsIgnoredFields() {
		v.Assume(apiserver.Assumption{
			Fact: "these Applications also update the fields in ignoreDifferences", Subject: s.key.Name, Advice: "celgate does not implement RespectIgnoreDifferences",
		})
	}
	switch object := v.Entry.Document.Object; {
	case v.Decision != cluster.Denied:
	case v.TooLarge:
		v.Advise("Argo CD keeps a copy of the object in an annotation. Add the sync option ServerSideApply=true")
	case v.Status == nil && object.GetName() == "":
		v.Advise("Argo CD supports generateName only for hooks")
	case hasUnknownField(v) && !s.usesCreate():
		v.Advise(strings.TrimSuffix("Argo CD would drop the field. `argoCD: {unknownFields: warn}` in celgate.yaml allows that. "+v.Hint, ". "))
	}
}
