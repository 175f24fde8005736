package audit

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// Options select what is audited.
type Options struct {
	// Namespace is empty for all namespaces.
	Namespace string
	// Kinds are resource names as kubectl accepts them. The default is all resources that policies match.
	Kinds []string
}

// Run checks all objects that policies can match. Only the findings and a few pages of objects stay in memory.
func Run(ctx context.Context, existing cluster.Description, o Options, progress *display.Progress) (*Result, error) {
	defer progress.End()
	connected := existing.Connected
	if _, err := connected.Resources(ctx); err != nil {
		return nil, err
	}
	progress.Say("reading policies")
	existing.PoliciesOnly = true
	c, err := cluster.New(ctx, existing)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	var ineffective policyset.Ineffective
	ineffective.Add(c.Server().Policies())
	result := &Result{
		Cluster: connected.Name, Time: time.Now().UTC().Truncate(time.Second), Namespace: o.Namespace, Policies: []*Policy{},
		Warnings: append(c.Warnings(), ineffective.Warnings()...),
	}
	a := newAuditor(connected, c.Server(), result)
	if readers := a.server.ReadingUser(); len(readers) > 0 {
		result.Warnings = append(result.Warnings, "the audit assumes that "+apiserver.DefaultUser+", and these policies depend on that: "+display.Names(readers))
	}
	targets, warnings, err := Targets(ctx, connected, a.server, o)
	if err != nil {
		return nil, err
	}
	result.Warnings = append(result.Warnings, warnings...)
	for _, t := range targets {
		if err := a.read(ctx, t, progress); err != nil {
			return nil, err
		}
	}
	result.Problems = connected.Problems()
	result.VersionInfo = apiserver.DescribeVersion()
	result.sort()
	return result, nil
}

// read checks the objects of a resource.
func (a *auditor) read(ctx context.Context, t *Target, progress *display.Progress) error {
	done := int64(0)
	progress.Objects(t.GroupResource().String(), 0, 0)
	return t.EachPage(ctx, a.cluster, a.result.Namespace, true, func(page live.Page) error {
		for _, object := range page.Objects {
			if err := a.check(ctx, t, object); err != nil {
				return err
			}
		}
		done += int64(len(page.Objects))
		progress.Objects(t.GroupResource().String(), done, done+page.Remaining)
		return nil
	})
}

// check evaluates the policies for an object: as a no-op UPDATE, and as a CREATE for policies that do not match updates.
func (a *auditor) check(ctx context.Context, t *Target, object runtime.Object) error {
	accessor, err := meta.Accessor(object)
	if err != nil {
		return fmt.Errorf("reading the metadata of a %s: %w", t.Kind.Kind, err)
	}
	request := &apiserver.Admission{
		Resource: t.GroupVersionResource, Kind: t.Kind, Namespace: accessor.GetNamespace(), Name: accessor.GetName(), Object: object,
		Equivalent: t.Equivalent, SkipMutations: !t.Mutated,
	}
	if isNamespace(t.Kind) {
		request.Namespace = request.Name // as in requests
	}
	var updated, created effect
	if t.Updates {
		request.Operation = admission.Update
		request.OldObject = object
		if updated, err = a.evaluate(ctx, request, func(*policyset.Policy) bool { return true }); err != nil {
			return err
		}
	}
	if len(t.Created) > 0 {
		request.Operation = admission.Create
		request.OldObject = nil
		if created, err = a.evaluate(ctx, request, func(p *policyset.Policy) bool { return t.Created[p] }); err != nil {
			return err
		}
	}
	a.result.Checked++
	updated.with(created).count(&a.result.Denied, &a.result.Others, &a.result.Changed)
	return nil
}

func (a *auditor) evaluate(ctx context.Context, request *apiserver.Admission, counts func(*policyset.Policy) bool) (effect, error) {
	evaluated, err := a.server.Evaluate(ctx, request)
	switch {
	case err == nil:
		return a.add(request, evaluated, counts)
	case apierrors.IsNotFound(err): // its namespace is new, or could not be read
		a.cluster.Add(fmt.Errorf("objects in namespace %s were not checked, as the namespace was unknown when the audit began", request.Namespace))
		return effect{}, nil
	}
	return effect{}, fmt.Errorf("%s %s: %w", request.Kind.Kind, request.Name, err)
}
