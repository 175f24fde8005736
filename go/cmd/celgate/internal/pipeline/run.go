package pipeline

import (
	"cmp"
	"context"
	"iter"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/findings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/parallel"
	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
)

// run is the state of Pipeline.Check.
type run struct {
	*Pipeline
	Observer
	content     *Content
	definitions *deployer.Definitions
	summary     *findings.Summary
}

func (r *run) target(c *cluster.Cluster, report func(*cluster.Verdict) error) *deployer.Target {
	request := cluster.Request{Request: r.Settings.Request, Pods: !r.SkipPods, Exceptions: r.Settings.Exceptions}
	return &deployer.Target{Cluster: c, Request: request, Definitions: r.definitions, Report: report}
}

func (r *run) report(d *deployment.Deployment, v *cluster.Verdict, server *apiserver.Server) error {
	if d.IsShared() {
		v.Entry.Followed = r.content.Followed[v.Place]
	}
	r.summary.Add(v)
	if err := r.Verdict(v, d.Deployer, server); err != nil {
		return err
	}
	r.Progress.Objects("checking "+cmp.Or(d.Name, "files"), int64(r.summary.Total()), 0)
	return nil
}

// deploy reports the verdicts on a deployment as they come. Its objects stay in the cluster.
func (r *run) deploy(ctx context.Context, c *cluster.Cluster, d *deployment.Deployment) error {
	report := func(v *cluster.Verdict) error { return r.report(d, v, c.Server()) }
	if err := Deploy(ctx, d, r.target(c, report)); err != nil {
		return err
	}
	r.summary.EndDeployment(d.Name, c.Server().Policies(), c.Warnings())
	return nil
}

// deployEach deploys each deployment into the cluster as it is now.
func (r *run) deployEach(ctx context.Context, c *cluster.Cluster, deployments iter.Seq[*deployment.Deployment]) error {
	if !r.NeedsServer && c.Live() == nil { // the connection to a real cluster is not for concurrent use
		return r.deployConcurrently(ctx, c, deployments)
	}
	for d := range deployments {
		rollback := c.Checkpoint()
		err := r.deploy(ctx, c, d)
		rollback()
		if err != nil {
			return err
		}
	}
	return nil
}

// outcome is what has become of a deployment.
type outcome struct {
	deployment *deployment.Deployment
	verdicts   []*cluster.Verdict
	policies   *policyset.Set
	warnings   []string
	err        error
}

func (r *run) deployConcurrently(ctx context.Context, original *cluster.Cluster, deployments iter.Seq[*deployment.Deployment]) error {
	clones := &clones{original: original, idle: make(chan *cluster.Cluster, width())}
	defer clones.close()
	deploy := func(ctx context.Context, d *deployment.Deployment) *outcome { return r.deployToClone(ctx, clones, d) }
	for o := range parallel.Map(ctx, deployments, width(), deploy) {
		for _, v := range o.verdicts {
			if err := r.report(o.deployment, v, nil); err != nil {
				return err
			}
		}
		if o.err != nil {
			return o.err
		}
		r.summary.EndDeployment(o.deployment.Name, o.policies, o.warnings)
	}
	return nil
}

func (r *run) deployToClone(ctx context.Context, clones *clones, d *deployment.Deployment) *outcome {
	c, err := clones.take()
	if err != nil {
		return &outcome{err: err}
	}
	defer clones.put(c)
	rollback := c.Checkpoint()
	defer rollback()
	o := &outcome{deployment: d}
	o.err = Deploy(ctx, d, r.target(c, func(v *cluster.Verdict) error {
		v.Compact()
		o.verdicts = append(o.verdicts, v)
		return ctx.Err()
	}))
	o.policies = c.Server().Policies()
	o.warnings = c.Warnings()
	return o
}

// clones has copies of a cluster, which are made when all others are busy. The original stays unchanged.
type clones struct {
	original *cluster.Cluster
	idle     chan *cluster.Cluster
	// lock is held while a server starts, which touches upstream's global state.
	lock sync.Mutex
}

func (c *clones) take() (*cluster.Cluster, error) {
	c.lock.Lock()
	defer c.lock.Unlock()
	select {
	case clone := <-c.idle:
		return clone, nil
	default:
		return c.original.Clone()
	}
}

func (c *clones) put(clone *cluster.Cluster) { c.idle <- clone }

func (c *clones) close() {
	for len(c.idle) > 0 {
		(<-c.idle).Close()
	}
}
