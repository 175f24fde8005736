// Package pipeline connects the stages of the command. Data goes one way:
//
//	settings → repository → deployment → deployer → cluster → assessment → findings → redact → report
//
// Each stage is a package. The settings are listed in settings/settings.go, and the exit status is computed in findings/status.go.
package pipeline

import (
	"context"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/findings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/provenance"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/appset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/flux"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/parallel"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// deployers are those of one run.
type deployers []deployer.Deployer

// newDeployers lists them in the order in which they claim files. kubectl takes what is left. Add a new deployer here.
func newDeployers() deployers {
	return deployers{&gitops.Deployer{Controllers: controllers}, &helm.Deployer{}, &kubectl.Deployer{}}
}

func (all deployers) of(d *deployment.Deployment) deployer.Deployer {
	return all[slices.IndexFunc(all, func(candidate deployer.Deployer) bool { return candidate.Name() == d.Deployer })]
}

// controllers follow the objects that deploy others.
var controllers = []gitops.Controller{argocd.Applications, appset.Controller, flux.Kustomizations, flux.HelmReleases, flux.Instances}

// markers are the files that describe their directory to a deployer.
var markers = append([]string{helm.ChartFile}, kustomize.FileNames...)

// Pipeline has what all stages of a run share. It must be closed.
type Pipeline struct {
	Settings  *settings.Settings
	Progress  *display.Progress
	workers   *worker.Pool
	deployers deployers
	// inputs is set by Check.
	inputs *provenance.Inputs

	// These are for the pipeline of a base. openExisting, which may be nil, replaces openCluster.
	successor    *deployer.Workspace
	openExisting func(context.Context) (*cluster.Cluster, error)
}

// New returns the pipeline for resolved settings.
func New(s *settings.Settings, progress *display.Progress) *Pipeline {
	workers := worker.NewPool(parallel.Width(), s.Workers)
	return &Pipeline{Settings: s, Progress: progress, workers: workers, deployers: newDeployers()}
}

// Close ends the workers, and clears the line of progress.
func (p *Pipeline) Close() {
	p.Progress.End()
	p.workers.Close()
}

// Observer gets the verdicts of a run, one at a time and in the same order in each run.
type Observer struct {
	// Verdict gets the deployment, and the server that has decided.
	Verdict func(v *assessment.Verdict, d *deployment.Deployment, server *apiserver.Server) error
	// NeedsServer is true if Verdict uses the server, which then still has the deployment's objects. Otherwise deployments are
	// checked concurrently, and the server may be nil.
	NeedsServer bool
	// SkipPods is true if the Pods of workloads are not checked.
	SkipPods bool
}

// Check deploys the paths of the settings.
func (p *Pipeline) Check(ctx context.Context, observer Observer) (*findings.Summary, error) {
	p.Progress.Say("reading files and policies")
	goal := deployer.Deploying
	if !p.Settings.Request.AsDeployed || p.Settings.Request.DryRun { // no tool would send these requests
		goal = deployer.Listing
	}
	content, err := p.find(ctx, goal)
	if err != nil {
		return nil, err
	}
	p.inputs = provenance.New(p.Settings, content.Repository.Warn)
	r := &run{Pipeline: p, Observer: observer, content: content, summary: findings.NewSummary(p.Settings)}
	r.summary.Clusters = content.Clusters
	r.summary.Releases = content.Releases
	if p.Settings.Base != nil {
		if isDone, err := r.compare(ctx); isDone || err != nil {
			return r.summary, err
		}
	}
	return r.summary, r.check(ctx)
}

// Trace returns the lines to edit for a verdict on an object of a deployment.
func (p *Pipeline) Trace(v *assessment.Verdict, d *deployment.Deployment) provenance.Leads {
	return p.inputs.Trace(v, d)
}

// Deploy sends a deployment whose entries have all its objects.
func Deploy(ctx context.Context, d *deployment.Deployment, target *deployer.Target) error {
	return newDeployers().of(d).Deploy(ctx, d, target)
}
