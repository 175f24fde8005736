package gitops

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/startup"
)

// memoryBudget is the memory in which a typical cluster fits.
const memoryBudget = 320 << 20

// Deploy implements deployer.Deployer.
func (g *Deployer) Deploy(ctx context.Context, d *deployment.Deployment, outer *deployer.Target) error {
	target := *outer
	if slices.ContainsFunc(d.Entries, func(entry deployment.Entry) bool { return entry.Failure != nil }) {
		defer target.AllowForUnknown()() // what is not built may have the namespaces of other objects
	}
	r := g.byDeployment.Of(d)
	if r == nil {
		return sendEntries(ctx, d, &target)
	}
	startup.Economize(memoryBudget)
	target.Definitions = outer.Definitions.WithOwn(append(r.definitions(), r.keptDefinitions(target.Pass)...), r.states.byDestination[r.destination].toolKinds())
	r.useOldDefinitions(&target, "Flux updates the CRDs in crds/ only with `upgrade: {crds: CreateReplace}`, and none with `ssa: IfNotPresent`",
		r.isNeverUpdated)
	explainMissingAPIs(&target)
	if err := r.sendFailures(ctx, &target); err != nil {
		return err
	}
	if err := r.inherit(&target); err != nil {
		return err
	}
	if err := r.declare(ctx, &target); err != nil {
		return err
	}
	for _, s := range r.stages(target) {
		if err := r.deployStage(ctx, s, target); err != nil {
			return err
		}
	}
	return nil
}

// sendEntries sends the objects of a deployment that was built for another goal than deploying.
func sendEntries(ctx context.Context, d *deployment.Deployment, target *deployer.Target) error {
	request := ServerSide(target.Request, "")
	if err := target.Cluster.Declare(ctx, d, request); err != nil {
		return err
	}
	for _, entry := range d.Entries {
		if err := target.Send(ctx, entry, deployer.ForHook(entry, request)); err != nil {
			return err
		}
	}
	return nil
}

func (r *rollout) sendFailures(ctx context.Context, target *deployer.Target) error {
	for _, u := range r.selected {
		for _, entry := range append(r.failuresOf(u), r.timeoutsOf(u, target.Cluster)...) {
			if err := target.DeployPart(r.partOf(u), func(target *deployer.Target) error { return target.Send(ctx, entry, target.Request) }); err != nil {
				return err
			}
		}
	}
	return nil
}

// declare puts the namespaces, policies and the like of all units in force. The controllers retry, and apply each object again
// and again, so it does not matter which unit comes first.
func (r *rollout) declare(ctx context.Context, target *deployer.Target) error {
	d := &deployment.Deployment{Name: r.name}
	for o, u := range r.all {
		isOrdered := u != nil && u.controller.IsLate && o.Key.Kind == "ServiceAccount" // a hook may run before it exists
		isReplaced := (o.IsImplied || u == nil) && r.objectAt(o.Key) != o
		if !AffectsOthers(o.Key.GroupKind) || o.Key.Kind == deployment.DefinitionKind && !updatesDefinition(o, u, target.Cluster) || isOrdered || isReplaced {
			continue
		}
		document := o.Document()
		if param, _, _ := unstructured.NestedStringMap(document.Object.Object, "spec", "paramKind"); param != nil {
			target.Borrow(schema.FromAPIVersionAndKind(param["apiVersion"], param["kind"]), document.File)
		}
		if !o.IsImplied || !target.Cluster.Has(document.Object) {
			d.Entries = append(d.Entries, deployment.Entry{Document: document})
		}
	}
	if target.Pass.IsUpdate() && r.before != nil {
		for o := range r.before.all { // no tool deletes an implied namespace
			if o.IsImplied && r.objectAt(o.Key) == nil && r.before.objectAt(o.Key) == o && !target.Cluster.Has(o.Document().Object) {
				d.Entries = append(d.Entries, deployment.Entry{Document: o.Document()})
			}
		}
	}
	return target.Cluster.Declare(ctx, d, ServerSide(target.Request, ""))
}

// updatesDefinition reports whether a unit, which may be nil, applies a CRD that the cluster has. New CRDs are borrowed
// instead. Helm decides by itself whether it updates one.
func updatesDefinition(crd *Object, u *unit, c *cluster.Cluster) bool {
	return len(crd.Defines) > 0 && !crd.IsInstalledOnce && (u == nil || !u.controller.IsLate) && !c.NeedsDefinition(crd.Defines[0])
}

// redeclare replaces some of the changed CRDs that declare has updated with those of a version.
func (r *rollout) redeclare(ctx context.Context, target *deployer.Target, version *rollout, isSelected func(*Object, *unit) bool) error {
	d := &deployment.Deployment{Name: r.name}
	for o, owner := range r.all {
		if !updatesDefinition(o, owner, target.Cluster) || r.objectAt(o.Key) != o || !isSelected(o, owner) {
			continue
		}
		if old := r.before.objectAt(o.Key); old != nil && old.JSON != o.JSON {
			d.Entries = append(d.Entries, deployment.Entry{Document: version.objectAt(o.Key).Document()})
		}
	}
	if d.Entries == nil {
		return nil
	}
	return target.Cluster.Declare(ctx, d, ServerSide(target.Request, ""))
}

// withOldDefinitions calls a function while some CRDs are those of the base.
func (r *rollout) withOldDefinitions(ctx context.Context, target deployer.Target, isOld func(*Object, *unit) bool, do func(*deployer.Target) error) error {
	if r.before == nil {
		return do(&target)
	}
	r.useOldDefinitions(&target, "Flux tries this object before it applies what updates the CRD. Change the object later", isOld)
	if err := r.redeclare(ctx, &target, r.before, isOld); err != nil {
		return err
	}
	return cmp.Or(do(&target), r.redeclare(ctx, &target, r, isOld))
}

func (r *rollout) deploy(ctx context.Context, u *unit, target deployer.Target) (err error) {
	target.Request.Inherited = u.secrets()
	if err := target.Inherit(r.partIDs(u, target)...); err != nil {
		return fmt.Errorf("the old version of %s: %w", u.Key, err)
	}
	target.PartPrefix = r.prefixOf(u)
	target.Route = r.routeOf(u)
	report := target.Report
	target.Report = func(v *deployer.Delivery) error {
		r.warnIfShared(u, v)
		v.Secrets.AddAll(target.Request.Inherited)
		v.HideInNames(u.secretValues(), v.Chain)
		return report(v)
	}
	target.Request.Pending = slices.Concat(r.skipped, r.pendingOf(u, target.Cluster))
	own := map[string]bool{}
	for _, o := range u.Objects {
		own[o.Key.String()] = u.controller.IsLate || target.Pass.Sends(o.Part(&target))
	}
	target.Cluster.MarkSentExcept(own) // a later or unselected unit may give this one its permissions
	deploy := func(target *deployer.Target) error { return u.Deploy(ctx, target) }
	target.WithOldDefinitions = func(do func(*deployer.Target) error) error {
		return r.withOldDefinitions(ctx, target, func(_ *Object, owner *unit) bool { return owner == u }, do)
	}
	switch {
	case u.controller.IsLate: // a release is one part, and other units make a part of each object
		err = target.DeployPart(r.partOf(u), deploy)
	case u.controller.TriesFirst:
		err = r.withOldDefinitions(ctx, target, func(crd *Object, owner *unit) bool { return r.awaitsParent(u, crd, owner) }, deploy)
	default:
		err = deploy(&target)
	}
	if err != nil {
		return fmt.Errorf("%s: %s: %w", u.Origin.Place, u.Key, err)
	}
	return nil
}

// namedAPI captures the API group in a chart's own error message. Helm does not tell why a template calls fail.
var namedAPI = regexp.MustCompile(`execution error at \(.*?\): .*?\b((?:[a-z0-9-]+\.)+[a-z]+)/v\d`)

// explainMissingAPIs adds a hint to the failures of charts that ask for an API whose CRDs are not known.
func explainMissingAPIs(target *deployer.Target) {
	report := target.Report
	target.Report = func(v *deployer.Delivery) error {
		if match := namedAPI.FindStringSubmatch(v.Message); match != nil && v.Entry.Failure != nil && !serves(target, match[1]) {
			v.Advise(fmt.Sprintf("No CRD of %s is known. Download the chart that has these CRDs, or list them under `crds` in celgate.yaml", match[1]))
		}
		return report(v)
	}
}

func serves(target *deployer.Target, group string) bool {
	isInGroup := func(kind schema.GroupVersionKind) bool { return kind.Group == group }
	return apiserver.IsBuiltIn(group) || len(target.Cluster.Server().CustomKinds(group)) > 0 || slices.ContainsFunc(target.Definitions.Kinds(), isInGroup)
}
