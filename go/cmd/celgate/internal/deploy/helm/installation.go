package helm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/startup"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// installation is the cluster's side of one install or upgrade. This file answers Helm's requests, and outcomes.go
// turns the results into verdicts.
type installation struct {
	*release
	ctx     context.Context
	target  *deployer.Target
	request cluster.Request
	// knowsPast is true if the release began with that of the base.
	knowsPast bool

	start   helmclient.Start
	reader  *cluster.Reader
	objects []*object
	record  *object
	// serving is the time that Helm's requests have taken.
	serving time.Duration
	// pending and policies are for the next wait. pending begins with a workload, whose Pod may need the objects after it.
	pending  []result
	policies []deployment.Entry
	refusals []helmclient.Refusal
	// failed has the steps that have a finding. A hook that cannot be deleted cannot be created either.
	failed map[string]bool
	// created has the objects that did not exist before the release.
	created map[string]bool
	// ownPolicies tells for each policy and binding whether the release has introduced it.
	ownPolicies map[string]bool
	// isAdopting is true if an install finds objects of the release, so that it stands for an upgrade.
	isAdopting bool
	// isRecorded is true once Helm has read the manifest, and isOver once only dormant phases follow.
	isRecorded, isOver bool
	// cleanups undo the changes to the cluster that must not outlast the release.
	cleanups []func()
}

// object is an object that Helm may send.
type object struct {
	deployment.Entry
	template string
	// last, which may be nil, is the verdict on its latest request. code is the status of the response.
	last *cluster.Response
	code int
}

// install installs the release, or upgrades it if the cluster has it.
func (r *release) install(ctx context.Context, target *deployer.Target) error {
	in := &installation{
		release: r, ctx: ctx, target: target,
		failed: map[string]bool{}, created: map[string]bool{}, ownPolicies: map[string]bool{},
	}
	arguments := in.arguments()
	in.prepare(arguments.StorageNamespace())
	arguments.FieldManager = in.request.FieldManager
	arguments.ForceConflicts = in.request.ForceConflicts
	arguments.IsOld = in.target.Pass != nil && in.target.Pass.Records
	failure := in.runHelm(&arguments)
	for _, cleanup := range in.cleanups {
		defer cleanup()
	}
	if own, ok := errors.AsType[*worker.HandlerError](failure); ok && !errors.Is(failure, errTooSlow) {
		return fmt.Errorf("%s: %w", in.title(), own.Err)
	}
	return in.finish(failure)
}

func (in *installation) runHelm(arguments *helmclient.Release) error {
	startup.Economize(helmclient.ParentBudget)
	handlers := []worker.Handler{
		helmclient.Begin.Handle(in.begin), helmclient.Find.Handle(in.find), helmclient.Add.Handle(in.add),
		helmclient.Capabilities.Handle(in.capabilities), helmclient.HasPolicyFor.Handle(in.hasPolicyFor),
		helmclient.Serve.Handle(in.serve), helmclient.Done.Handle(in.done), helmclient.Refuse.Handle(in.refuse),
		helmclient.Warn.Handle(in.warn), helmclient.Wait.Handle(in.wait),
	}
	if in.managed == nil {
		in.ctx = debuglog.For(in.ctx, in.title())
		_, err := helmclient.DeployTask.Run(in.ctx, in.workspace.Workers, arguments, handlers...)
		return err
	}
	in.reader.Secrets.AddAll(in.target.Request.Inherited)
	in.ctx = debuglog.For(in.ctx, in.reader.Secrets.Hide(in.title()))
	return in.managed.Run(in.ctx, arguments, handlers)
}

func (in *installation) prepare(storageNamespace string) {
	in.request = in.target.Request
	in.request.Operation = ""
	in.request.ServerSide = !in.ClientSide
	in.request.FieldManager = cmp.Or(in.target.Request.FieldManager, Name)
	in.reader = &cluster.Reader{Cluster: in.target.Cluster, Request: in.request, Namespace: in.Namespace}
	in.request.Inherited = &in.reader.Secrets
	in.record = in.newObject("", map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"namespace": storageNamespace, "name": "sh.helm.release.v1." + in.Release},
	})
}

func (in *installation) newObject(template string, content map[string]any) *object {
	document := &manifests.Document{Place: in.placeOf(template), Object: &unstructured.Unstructured{Object: content}}
	return &object{Entry: in.entry(document), template: template}
}

func (in *installation) object(subject int) *object {
	if subject == helmclient.Record {
		return in.record
	}
	return in.objects[subject]
}

func (in *installation) begin(start helmclient.Start) error {
	in.start = start
	in.knowsPast = in.target.Pass.IsUpdate() && in.target.Cluster.Live() == nil
	if len(start.Missing) > 0 {
		in.cleanups = append(in.cleanups, in.target.AllowForUnknown())
	}
	return nil
}

func (in *installation) add(added helmclient.Object) error {
	var content map[string]any
	if err := utiljson.Unmarshal(added.JSON, &content); err != nil {
		return fmt.Errorf("decoding an object of %s: %w", added.Template, err)
	}
	in.objects = append(in.objects, in.newObject(added.Template, content))
	return nil
}

func (in *installation) find(kind schema.GroupVersionKind) ([]metav1.APIResource, error) {
	server := in.target.Cluster.Server()
	if in.lacksOwnDefinition(kind) {
		return nil, nil
	}
	in.target.Borrow(kind, in.placeOf("").File)
	return server.Resources(kind.GroupVersion()), nil
}

func (in *installation) hasPolicyFor(resource schema.GroupResource) (bool, error) {
	return in.target.Cluster.Server().Policies().MayMatch(resource), nil
}

// lacksOwnDefinition reports whether the cluster lacks a CRD that only this release is to install.
func (in *installation) lacksOwnDefinition(kind schema.GroupVersionKind) bool {
	c := in.target.Cluster
	isAbsent := c.NeedsDefinition(kind)
	// A copy among the plain files does not help a CRD in templates/, which would conflict with it.
	hasOnlySchema := !in.isRecorded && c.HasOnlySchema(kind)
	mayHaveMore := in.start.IsUpgrade && !in.knowsPast && !c.Server().Complete
	if mayHaveMore || !isAbsent && !hasOnlySchema {
		return false
	}
	if in.managed != nil {
		return in.templatesDefine(kind) || in.isNeverCreated(kind)
	}
	return slices.ContainsFunc(in.target.Definitions.Of(kind.GroupKind()), func(d deployer.Definition) bool {
		return d.DeploymentID == in.id() && (!d.IsSeparate || isAbsent && !in.SkipCRDs)
	})
}

func (in *installation) warn(warning string) error {
	in.target.Cluster.Warnf("%s: %s", in.title(), in.reader.Secrets.Hide(warning))
	return nil
}

var errTooSlow = errors.New("the chart's requests take longer than the limit. --worker-timeout raises it")

func (in *installation) serve(r helmclient.Request) (response kubeclient.RawResponse, err error) {
	if in.serving > in.workspace.Settings.Workers.Time {
		return response, errTooSlow
	}
	started := time.Now()
	defer func() { in.serving += time.Since(started) }()
	if r.Subject != helmclient.Record && r.Method == http.MethodGet {
		in.target.NoteRequest(r.URI)
	}
	switch {
	case r.Subject == helmclient.Lookup:
		in.borrowForLookup(r.URI)
		return in.reader.Lookup(in.ctx, r.RawRequest)
	case r.Subject == helmclient.Record && r.Method == http.MethodGet:
		return in.reader.Read(in.ctx, r.RawRequest)
	case r.Subject == helmclient.Record:
		var content map[string]any
		if err := utiljson.Unmarshal(r.Body, &content); err != nil {
			return response, fmt.Errorf("decoding the record of the release: %w", err)
		}
		in.record = in.newObject("", content)
		in.isRecorded = true
	}
	return in.forward(r)
}

func (in *installation) forward(r helmclient.Request) (response kubeclient.RawResponse, err error) {
	o := in.object(r.Subject)
	request := in.request
	request.Store = in.storesAtOnce(o.Document, r.Method) && !in.keepsOldDefinition(o.Document)
	if in.isOver || o == in.record && r.Method == http.MethodPost { // the user may not be allowed to read Secrets
		request.Operation = settings.Create
	}
	isNamespace := o.template == "" && o != in.record
	forwarded := cluster.Forwarded{RawRequest: r.RawRequest, IsShared: isNamespace && !in.hasBareNamespace(), Mark: in.addOwnership}
	o.last, response, err = in.target.Cluster.Forward(in.ctx, o.Document, forwarded, request)
	o.code = response.Code
	return r.Shorten(response), err
}

// keepsOldDefinition is true for an existing CRD in crds/ if the install stands for an upgrade, which would not replace it.
func (in *installation) keepsOldDefinition(d *manifests.Document) bool {
	c := in.target.Cluster
	isInCRDs := d.Object.GetKind() == deployment.DefinitionKind && !in.isRecorded
	return isInCRDs && in.managed == nil && c.Has(d.Object) && c.HasAnnotated(ownerAnnotations(in.Release, in.Namespace))
}

// storesAtOnce is false for the policies that wait puts in force, and for those that were in force before the release. A chart
// must not loosen the policies that check it.
func (in *installation) storesAtOnce(d *manifests.Document, method string) bool {
	if !cluster.IsPolicyOrBinding(d.Object) {
		return true
	}
	key := d.Object.GetKind() + " " + d.Object.GetName()
	if _, isKnown := in.ownPolicies[key]; !isKnown {
		in.ownPolicies[key] = !in.target.Cluster.Has(d.Object) || in.target.Cluster.IsInherited(d.Object)
	}
	return in.ownPolicies[key] && (isHook(d) || method == http.MethodDelete)
}
