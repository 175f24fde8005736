package helm

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/workload"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// result is a response that is not reported yet.
type result struct {
	*cluster.Response
	entry    deployment.Entry
	template string
	phase    helmclient.Phase
}

func (in *installation) done(outcome helmclient.Outcome) error {
	o := in.object(outcome.Subject)
	v := in.responseTo(o, outcome)
	o.last = nil
	if v == nil {
		return nil
	}
	switch {
	case outcome.IsRemoval, outcome.IsConflict:
	case cluster.IsPolicyOrBinding(o.Document.Object):
		in.policies = append(in.policies, o.Entry)
	case !v.TookEffect():
		if err := in.declare(o.Entry); err != nil {
			return err
		}
	}
	step := fmt.Sprintln(outcome.Phase.Name, o.template, v.Object())
	if in.failed[step] && (outcome.Phase.IsHook || outcome.Subject == helmclient.Record) {
		return nil
	}
	in.noteAdoption(v, outcome.Phase)
	in.failed[step] = v.Decision != cluster.Admitted && !v.Excepted
	r := result{v, o.Entry, o.template, outcome.Phase}
	if len(in.pending) == 0 && workload.User(v.GroupVersionKind()) == "" {
		return in.report(r)
	}
	in.pending = append(in.pending, r)
	return nil
}

// noteAdoption sets isAdopting if an install updates an object that it has not created itself:
// as its namespace, from crds/, as a hook, or from another template.
func (in *installation) noteAdoption(v *cluster.Response, phase helmclient.Phase) {
	id := v.GroupVersionKind().Group + " " + v.Object()
	switch {
	case v.Operation == settings.Create:
		in.created[id] = true
	case in.managed != nil && (v.Kind == "Namespace" || v.Kind == deployment.DefinitionKind): // other units often have them, too
	case v.Operation == settings.Update && phase.Name == helmclient.PhaseInstall && !in.created[id]:
		in.isAdopting = true
	}
}

// responseTo returns the response to a step, or nil if there is nothing to say.
func (in *installation) responseTo(o *object, outcome helmclient.Outcome) *cluster.Response {
	v := o.last
	isRejected := v != nil && o.code >= http.StatusBadRequest
	switch {
	case outcome.IsKept, outcome.Error == "" && o.code == http.StatusConflict: // Helm leaves an existing CRD or namespace alone
		return cluster.Unchanged(o.Document)
	case outcome.Error == "" && (v == nil || o.code == http.StatusNotFound):
		return nil
	case v != nil && v.Decision == cluster.Undecided:
	case outcome.Error != "" && (!isRejected || v.Status == nil):
		refused := cluster.Refused(o.Document, outcome.Error, in.request)
		if v != nil {
			refused.Secrets.AddAll(v.Secrets)
		}
		if outcome.IsConflict && v != nil && in.managed == nil {
			refused.Advise("If the object belongs to this release, set `release` and `namespace` under `charts` in celgate.yaml")
		}
		return refused
	case outcome.Error != "" && v.Remaining == nil:
		v.Restate(outcome.Error)
	case outcome.IsRemoval && v.Operation != settings.Delete: // Helm keeps it
		return nil
	}
	isBookkeeping := outcome.Subject == helmclient.Record || outcome.IsRemoval && outcome.Phase.IsHook
	if isBookkeeping && v.Decision == cluster.Admitted && !v.IsWarned() && !v.IsAudited() {
		return nil
	}
	if isBookkeeping || outcome.IsRemoval {
		v.DropStored()
	}
	return v
}

// declare lets other objects see some that are not stored. So a denied ServiceAccount does not hide the findings on a Pod.
func (in *installation) declare(entries ...deployment.Entry) error {
	return in.target.Cluster.Declare(in.ctx, &deployment.Deployment{Name: in.title(), Entries: entries}, in.request)
}

// wait lets new policies take effect and controllers create Pods, as they do while Helm waits.
func (in *installation) wait(phase helmclient.Phase) error {
	if len(in.policies) > 0 {
		if err := in.declare(in.policies...); err != nil {
			return err
		}
		in.policies = nil
	}
	for _, r := range in.pending {
		if err := in.report(r); err != nil {
			return err
		}
	}
	in.pending = nil
	if phase.IsDormant && !in.isOver {
		in.isOver = true
		in.cleanups = append(in.cleanups, in.target.Cluster.Checkpoint())
	}
	return nil
}

// refuse keeps a refusal. What it means is known only at the end, when the release's CRDs exist.
func (in *installation) refuse(refusal helmclient.Refusal) error {
	isSame := func(other helmclient.Refusal) bool { return other.Manifest == refusal.Manifest && other.Phase.IsHook }
	if !slices.ContainsFunc(in.refusals, isSame) {
		in.refusals = append(in.refusals, refusal)
	}
	return nil
}

// finish reports what is left. failure is Helm's error about the whole release, or nil.
func (in *installation) finish(failure error) error {
	if err := in.wait(helmclient.Phase{}); err != nil {
		return err
	}
	for _, refusal := range in.refusals {
		if err := in.reportRefusal(refusal); err != nil {
			return err
		}
	}
	message := ""
	if failure != nil {
		message = failure.Error()
	} else {
		in.markUsed(in.start.Inputs)
	}
	phase := helmclient.Phase{Name: helmclient.PhaseInstall}
	if in.start.IsUpgrade {
		phase.Name = helmclient.PhaseUpgrade
	}
	if whole := in.failure(in.start.Missing, message); whole != nil {
		return in.reportEntry(deployment.Entry{Failure: whole}, "", phase)
	}
	return nil
}

func (in *installation) reportRefusal(refusal helmclient.Refusal) error {
	c := in.target.Cluster
	text := deployment.Text{Place: in.placeOf(refusal.Template), Content: refusal.Text}
	isExplained := false
	for _, entry := range in.parse(text) {
		if entry.Document == nil || !slices.Contains(refusal.UnknownKinds, entry.Document.Object.GroupVersionKind()) {
			continue
		}
		isExplained = true
		kind := entry.Document.Object.GroupVersionKind()
		_, stillUnknown := c.Server().Find(kind)
		denied := cluster.Refused(entry.Document, refusal.Error, in.request)
		var err error
		switch {
		case refusal.IsPrevious && !apiserver.IsBuiltIn(kind.Group): // the cluster has a CRD that is not known here
		case refusal.IsPrevious:
			denied.Advise("The object is in the installed release, which Helm must be able to read")
			err = in.report(result{denied, entry, refusal.Template, refusal.Phase})
		case stillUnknown == nil || in.lacksOwnDefinition(kind):
			denied.Advise("Helm needs a CRD before it reads the templates. It installs those in crds/ first, but not in an upgrade")
			err = in.report(result{denied, entry, refusal.Template, refusal.Phase})
		default:
			err = in.reportEntry(entry, refusal.Template, refusal.Phase)
		}
		if err != nil {
			return err
		}
	}
	if isExplained || in.excludes(text.File) || refusal.IsPrevious && in.knowsPast {
		return nil
	}
	// The decoder's error for a missing kind quotes the document, which may be a Secret.
	message, _, _ := strings.Cut(manifests.WithoutValues(refusal.Error), " in '")
	failure := &deployment.Failure{Place: text.Place, What: "document", Cause: cause.Unreadable, Text: "helm: " + message}
	return in.reportEntry(deployment.Entry{Failure: failure}, refusal.Template, refusal.Phase)
}

// reportEntry reports a failure, or an object that Helm cannot send.
func (in *installation) reportEntry(entry deployment.Entry, template string, phase helmclient.Phase) error {
	request := in.request
	request.ForceConflicts = false
	v, err := in.target.Cluster.SendEntry(in.ctx, entry, request)
	if err != nil {
		return err
	}
	return in.report(result{v, entry, template, phase})
}

func (in *installation) report(r result) (err error) {
	c := in.target.Cluster
	v := r.Response
	v.Secrets.AddAll(&in.reader.Secrets)
	if c.Skips(r.entry) && r.phase.Name != helmclient.PhaseRecord {
		v, err = c.SendEntry(in.ctx, r.entry, in.request)
	} else {
		err = c.CheckPod(in.ctx, v, in.request)
	}
	if err != nil {
		return err
	}
	in.describe(v, r)
	return in.target.Deliver(v, deployer.Origin{
		BuiltFrom: in.title(), Release: in.Release, Phase: r.phase.Name, Template: r.template,
		Lifecycle: in.lifecycleOf(v, r.phase),
	})
}

// describe adds what the response means for the release.
func (in *installation) describe(v *cluster.Response, r result) {
	v.Assume(in.reader.Assumptions...)
	in.reader.Assumptions = nil
	if in.isAdopting {
		v.Assume(apiserver.Assumption{
			Fact: "these releases are installed over their existing objects, and not upgraded", Subject: in.Release,
			Advice: "To check an upgrade, pass the old chart with --old, or the release's Secret with --with",
		})
	}
	if len(in.workspace.Settings.Old) > 0 && in.target.Pass == nil && !in.start.IsUpgrade {
		v.Assume(apiserver.Assumption{
			Fact: "these charts are installed for the first time", Subject: in.title(), Advice: "--old has no matching release",
		})
	}
	if in.managed == nil && r.phase.Name == helmclient.PhaseRecord && v.Status != nil && v.Status.Code == http.StatusNotFound {
		v.Advise("If you pass --create-namespace to Helm, set `createNamespace: true` under `charts` in celgate.yaml")
	}
	if len(in.start.Missing) > 0 && v.Decision == cluster.Denied && v.Hint == "" {
		v.Advise("The chart is rendered without the values of its missing dependencies")
	}
	if in.managed != nil {
		in.managed.Review(v)
	}
	if r.phase.IsDormant {
		v.DropStored()
	}
	wouldRun := in.isAdopting && strings.HasSuffix(r.phase.Name, helmclient.PhaseUpgrade)
	if r.phase.IsDormant && !wouldRun && !in.workspace.Settings.Strict {
		v.ReduceToWarning("Helm does not send this object now, but only in the phase " + r.phase.Name)
	}
}

// roles has the phases whose objects are not part of a release's manifest.
var roles = map[string]deployment.Role{
	helmclient.PhaseCRDs:      deployment.InstalledOnce,
	helmclient.PhaseNamespace: deployment.Prerequisite,
	helmclient.PhaseRecord:    deployment.Record,
}

func (r *release) lifecycleOf(v *cluster.Response, phase helmclient.Phase) deployment.Lifecycle {
	lifecycle := deployment.Lifecycle{
		Role:           roles[phase.Name],
		IsFirstInstall: phase.Name == helmclient.PhaseInstall,
		IsDormant:      phase.IsDormant,
		AwaitsPod:      phase.IsHook && v.Kind == "Job",
	}
	// A cluster may have a release with a beta version that has since been removed, but no stable version ever is.
	kind := v.GroupVersionKind()
	isNeverServed := v.Cause == cause.UnknownKind && apiserver.IsBuiltIn(kind.Group) && !apiserver.HasType(kind) &&
		!strings.ContainsAny(kind.Version, "ab")
	isInvalidCRD := phase.Name == helmclient.PhaseCRDs && v.Reason == string(metav1.StatusReasonInvalid) && !v.Evaluated.DeniedByPolicy
	lifecycle.PreventsInstall = isNeverServed && lifecycle.IsFirstInstall || isInvalidCRD
	switch document := v.Entry.Document; {
	case document == nil:
	case phase.IsHook:
		lifecycle.Role = deployment.Hook
		lifecycle.Stays = r.managed == nil // a controller's deployer does not report its old hooks
	default:
		lifecycle.Stays = document.Object.GetAnnotations()["helm.sh/resource-policy"] == "keep"
	}
	return lifecycle
}
