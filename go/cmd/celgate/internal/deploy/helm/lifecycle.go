package helm

import (
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
)

// roles has the phases whose objects are not part of a release's manifest.
var roles = map[string]deployment.Role{
	helmclient.PhaseCRDs:      deployment.InstalledOnce,
	helmclient.PhaseNamespace: deployment.Prerequisite,
	helmclient.PhaseRecord:    deployment.Record,
}

func (r *release) lifecycleOf(v *cluster.Verdict, phase helmclient.Phase) deployment.Lifecycle {
	lifecycle := deployment.Lifecycle{
		Role:           roles[phase.Name],
		IsFirstInstall: phase.Name == helmclient.PhaseInstall,
		IsDormant:      phase.IsDormant,
		AwaitsPod:      phase.IsHook && v.Kind == "Job",
	}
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

// Traits implements deployer.Deployer.
func (Deployer) Traits(d *deployment.Deployment) deployer.Traits {
	traits := deployer.Traits{Scope: deployer.Release}
	if r, ok := d.Spec.(*release); ok {
		traits.IsNamed = r.Release != defaultName
		traits.IsClientSide = r.ClientSide
	}
	return traits
}

// Transition implements deployer.Deployer.
func (Deployer) Transition(_, _ *deployment.Deployment) deployer.Transition { return nil }
