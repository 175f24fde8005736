package upgrade

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/celgate/celgate/go/cmd/celgate/internal/audit"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/suite"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

func (c *comparison) warnAboutUser(request *verdict.Request) {
	if readers := c.sides.from.checker.Server().ReadingUser(); len(readers) > 0 && request.User == "" && c.hasObjects {
		c.warn("objects are sent by an administrator, and these policies depend on the user. Select another with --as: " + display.Names(readers))
	}
}

// compareSuite sends the requests of a suite, and ignores its expectations. It adds the suite's files to used.
func (c *comparison) compareSuite(ctx context.Context, path string, cluster verdict.Cluster, used map[string]bool) error {
	s, err := suite.Load(path)
	if err != nil {
		return &callError{err.Error()}
	}
	if err := c.load(ctx, s.Cluster(cluster), nil); err != nil {
		return err
	}
	c.warnAboutInputs()
	use := func(documents []*manifests.Document) {
		for _, d := range documents {
			used[filepath.Clean(d.File)] = used[filepath.Clean(d.File)] || verdict.IsPolicyOrBinding(d.Object)
		}
	}
	use(c.documents)
	for i := range s.Tests {
		r, err := s.Requests(&s.Tests[i])
		use(slices.Concat(r.Objects, r.Old))
		if err != nil {
			err = &callError{err.Error()}
		} else {
			work := &call{Request: r.Request}
			for _, d := range r.Objects {
				work.Documents = append(work.Documents, &manifests.Document{Place: r.Place, Object: d.Object})
			}
			for _, d := range r.Old {
				work.Existing = append(work.Existing, d.Object)
			}
			_, err = c.send(ctx, work, false)
		}
		if broken := (*callError)(nil); errors.As(err, &broken) {
			c.add(&Change{Place: r.Place, Change: Unknown, Object: s.Tests[i].Name, Text: err.Error()})
		} else if err != nil {
			return err
		}
	}
	return c.compareTypical(ctx)
}

// compareCluster sends the objects of a cluster as audit does: as updates without a change, and as if they were created again.
func (c *comparison) compareCluster(ctx context.Context, o *Options) error {
	c.progress.Say("reading policies")
	if err := c.load(ctx, &o.Cluster, nil); err != nil {
		return err
	}
	c.warnAboutInputs()
	cluster := c.sides.from.checker.Live()
	known, err := cluster.Resources(ctx)
	if err != nil {
		return err
	}
	targets, _, err := audit.Targets(ctx, cluster, c.sides.from.checker.Server(), audit.Options{Namespace: o.Cluster.Namespace, Kinds: o.Kinds})
	if err != nil {
		return err
	}
	c.hasObjects = true
	c.warnAboutUser(&o.Request)
	for _, t := range targets {
		work := &call{SkipMutations: !t.Mutated}
		for _, resource := range known.Equivalent.EquivalentResourcesFor(t.GroupVersionResource, "") {
			work.Equivalents = append(work.Equivalents, equivalent{resource, known.Equivalent.KindFor(resource, "")})
		}
		for page, err := range cluster.Pages(ctx, t.Resource, live.Selection{Namespace: o.Cluster.Namespace}, false) {
			if live.IsTimeout(err) {
				return err
			} else if err != nil {
				cluster.Add(err)
				break
			}
			work.Admissions = admissionsOf(t, &page, &o.Request)
			if _, err := c.send(ctx, work, false); err != nil {
				return err
			}
		}
	}
	for _, problem := range cluster.Problems() {
		c.add(&Change{Place: manifests.Place{File: live.Path}, Change: Unknown, Object: cluster.Name, Text: problem})
	}
	return c.compareTypical(ctx)
}

func admissionsOf(t *audit.Target, page *live.Page, request *verdict.Request) (all []lint.Request) {
	var sender *user.DefaultInfo
	if request.User != "" {
		sender = &user.DefaultInfo{Name: request.User, Groups: append(slices.Clone(request.Groups), user.AllAuthenticated)}
	}
	for _, item := range page.Objects {
		object := item.(*unstructured.Unstructured)
		if t.Updates {
			all = append(all, lint.Request{Operation: admission.Update, Resource: t.GroupVersionResource, Object: object, OldObject: object, User: sender})
		}
		all = append(all, lint.Request{Operation: admission.Create, Resource: t.GroupVersionResource, Object: object, User: sender})
	}
	return all
}

// compareTypical tries the loaded policies on the linter's objects, which reach what the user's may not. It replaces the sides' cluster.
func (c *comparison) compareTypical(ctx context.Context) error {
	wanted := func(d *manifests.Document) bool {
		s := c.inForce[policyKey{d.Object.GetKind(), d.Object.GetName()}]
		return s != nil && s.Place == d.Place && !s.tried
	}
	if !slices.ContainsFunc(c.documents, wanted) {
		return nil
	}
	empty := &verdict.Cluster{Complete: true, Texts: manifests.Texts{}}
	for _, d := range c.documents {
		if name := d.Object.GetName(); d.Object.GetKind() == "CustomResourceDefinition" {
			text, err := d.Object.MarshalJSON()
			if err != nil {
				return err
			}
			empty.With, empty.Texts[name] = append(empty.With, name), text
		}
	}
	documents := c.documents
	if _, _, err := c.sides.do(ctx, &call{Cluster: empty}); err != nil {
		return err
	}
	applied, lacksParams := map[*subject]bool{}, map[*subject]bool{}
	err := lint.EachTypical(ctx, documents, wanted, func(t *lint.Typical) error {
		s := c.inForce[policyKey{t.Policy.Object.GetKind(), t.Policy.Object.GetName()}]
		c.progress.Say("trying " + s.policy.Name)
		observations, err := c.send(ctx, &call{Existing: t.Existing, Admissions: t.Requests}, true)
		lacksParams[s] = lacksParams[s] || !t.HasParams
		applied[s] = applied[s] || slices.ContainsFunc(observations, func(o *observation) bool {
			return slices.ContainsFunc(o.Evaluations, func(e *evaluation) bool { return e.Applied })
		})
		return err
	})
	for _, s := range c.inForce {
		if s.tried {
			continue
		}
		if s.tried = true; !applied[s] {
			s.gap = noObject
		} else if lacksParams[s] {
			s.gap = noParams
		}
	}
	return err
}

// gap is why typical objects say little about a policy.
type gap struct{ reason, fix string }

var (
	noObject = gap{"no typical object matches", "pass objects that match, with --operation or --subresource if needed, or the CRDs of their kinds"}
	noParams = gap{"the params are not known", "pass them with --with"}
)

// reportGaps reports the policies that were not really compared. If there are objects, the result is about these.
func (c *comparison) reportGaps() {
	for _, g := range []gap{noObject, noParams} {
		var policies []string
		for _, s := range c.subjects {
			if s.gap != g || s.reached {
				continue
			}
			if policies = append(policies, s.policy.Name); !c.hasObjects {
				c.cannotTell(s, g.reason, g.fix)
			}
		}
		if len(policies) > 0 && c.hasObjects {
			c.warn(fmt.Sprintf("none of the objects reaches these policies, and %s: %s", g.reason, display.Names(policies)))
		}
	}
}
