package argocd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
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
	for _, t := range a.tasks {
		if err := target.DeployPart(t.Part(target), func(target *deployer.Target) error { return a.runTask(ctx, target, &t) }); err != nil {
			return err
		}
	}
	return nil
}

func (a *application) runTask(ctx context.Context, target *deployer.Target, t *task) error {
	if t.IsImplied && isDefinedElsewhere(target.Cluster.Server(), t.Key.Name) {
		return nil
	}
	v, err := a.send(ctx, target, t)
	if err != nil || t.isDestination && !isWorthReporting(t, v) {
		return err
	}
	if !t.IsHook {
		return target.Deliver(v, deployer.Origin{})
	}
	lifecycle := deployment.Lifecycle{Role: deployment.Hook, IsDormant: t.Phase >= syncFail}
	return target.Deliver(v, deployer.Origin{Phase: phases[t.Phase].name, Lifecycle: lifecycle})
}

func (a *application) send(ctx context.Context, target *deployer.Target, t *task) (*cluster.Response, error) {
	entry := deployment.Entry{Document: t.Document(), Excluded: a.settings.Exclude.Match(t.Origin.File)}
	object := entry.Document.Object
	request := a.requestFor(target.Request, t, object)
	if target.Cluster.Skips(entry) {
		return target.Cluster.SendEntry(ctx, entry, request)
	}
	target.Borrow(object.GroupVersionKind(), t.Origin.File)
	if err := a.permit(target.Cluster.Server(), t, object); err != nil {
		return cluster.Refused(entry.Document, err.Error(), request), nil
	}
	options := a.optionsOf(object, target.Cluster.OldVersion(ctx, entry.Document))
	if options.replace && t.Phase < preDelete {
		request.Operation = ""
		request.ServerSide = false
		request.ForceConflicts = false
		request.Replace = true
		volume, _, _ := unstructured.NestedString(object.Object, "spec", "volumeName")
		request.LacksVolume = volume == "" && !a.keepsIgnoredFields()
		request.Recreate = request.Recreate || options.recreates(t.Key)
	}
	if t.IsHook && t.Phase < preDelete {
		a.prepareHook(t, object)
	}
	v, err := target.Cluster.SendEntry(ctx, entry, request)
	if err != nil {
		return nil, err
	}
	if target.Pass != nil && hasUnknownField(v) { // Argo CD applies it anyway, so an existing finding must not hide what follows
		request.FieldValidation = metav1.FieldValidationWarn
		applied, err := target.Cluster.SendEntry(ctx, entry, request)
		if err != nil {
			return nil, err
		}
		v.StandFor(applied)
		if applied.Decision == cluster.Denied && !applied.Excepted {
			v = applied
		}
	}
	if refused := v; recreatesAfter(refused, request, options) {
		request.Recreate = true
		if v, err = target.Cluster.SendEntry(ctx, entry, request); err != nil {
			return nil, err
		}
		v.MarkReplaced("Argo CD", refused)
	} else if request.Recreate && !t.IsHook {
		v.MarkRecreated("it has the sync options Replace=true and Force=true, in the manifest or in the cluster")
	}
	a.explain(v)
	return v, nil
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

// replacement has the sync options that Argo CD also reads from the object in the cluster.
type replacement struct{ replace, force bool }

// optionsOf mirrors Argo CD's applyObject. old is nil if the object does not exist.
func (a *application) optionsOf(object, old *unstructured.Unstructured) replacement {
	has := func(option string) bool {
		return hasOwnOption(object, option) || old != nil && hasOwnOption(old, option)
	}
	return replacement{replace: a.hasOption("Replace=true") || has("Replace=true"), force: has("Force=true")}
}

func (r replacement) recreates(key gitops.Key) bool {
	return r.replace && r.force && key.GroupKind != namespaceKind && key.Kind != deployment.DefinitionKind
}

// requestFor mirrors Argo CD's applyObject for an object that is not replaced.
func (a *application) requestFor(r cluster.Request, t *task, object *unstructured.Unstructured) cluster.Request {
	has := func(option string) bool { return a.hasOption(option) || hasOwnOption(object, option) }
	r = a.AsUser(r)
	r.Store = !t.IsImplied && t.Phase < syncFail
	r.Pending = a.pendingFor(t, object, r.Pending)
	r.Recreate = slices.Contains(t.DeletedWhen, beforeCreation)
	_, expires, _ := unstructured.NestedInt64(object.Object, "spec", "ttlSecondsAfterFinished")
	r.IsTransient = slices.Contains(t.DeletedWhen, afterSuccess) || t.IsHook && expires && !r.Recreate
	r.Operation = settings.Apply
	r.Options = kubeclient.Options{DryRun: r.DryRun, FieldManager: fieldManager, FieldValidation: a.validationOf(t)}
	if has("Validate=false") {
		r.FieldValidation = metav1.FieldValidationIgnore
	}
	switch {
	case t.Phase >= preDelete:
		r.Operation = ""
	case has("ServerSideApply=true") && !hasOwnOption(object, "ServerSideApply=false"):
		r.ServerSide = true
		r.ForceConflicts = true
	}
	return r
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
func recreatesAfter(v *cluster.Response, r cluster.Request, options replacement) bool {
	if v.Status == nil || v.Operation != settings.Update || r.ServerSide || r.Replace {
		return false
	}
	if v.GroupVersionKind().Group == rbacv1.GroupName &&
		slices.ContainsFunc(v.Causes(), func(c metav1.StatusCause) bool { return c.Field == "roleRef" }) {
		return true
	}
	return options.force && (v.Status.Reason == metav1.StatusReasonInvalid || v.Status.Reason == metav1.StatusReasonConflict)
}

func (a *application) keepsIgnoredFields() bool {
	return len(a.IgnoreDifferences) > 0 && a.hasOption("RespectIgnoreDifferences=true")
}

// explain replaces the advice about kubectl's flags.
func (a *application) explain(v *cluster.Response) {
	if v.Operation == settings.Update && a.keepsIgnoredFields() {
		v.Assume(apiserver.Assumption{
			Fact: "these Applications also update the fields in ignoreDifferences", Subject: a.key.Name, Advice: "celgate does not implement RespectIgnoreDifferences",
		})
	}
	switch object := v.Entry.Document.Object; {
	case v.Decision != cluster.Denied:
	case v.TooLarge:
		v.Advise("Argo CD keeps a copy of the object in an annotation. Add the sync option ServerSideApply=true")
	case v.Status == nil && object.GetName() == "":
		v.Advise("Argo CD supports generateName only for hooks")
	case hasUnknownField(v):
		v.Advise(strings.TrimSuffix("Argo CD would drop the field. `argoCD: {unknownFields: warn}` in celgate.yaml allows that. "+v.Hint, ". "))
	}
}
