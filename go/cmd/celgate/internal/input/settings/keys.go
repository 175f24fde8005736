package settings

import (
	"cmp"
	"slices"
)

// Key is a key of celgate.yaml. docs/celgate.schema.json describes each for editors and for the reference.
type Key struct {
	Name string
	// Flag replaces the key, or is "".
	Flag  string
	apply func(*Settings, *file)
}

// Keys are applied in this order.
var Keys = []Key{
	{"kubernetes", "kubernetes", applyVersion},
	{"policies", "policies", func(s *Settings, f *file) { s.Policies = f.existing(f.Policies) }},
	{"with", "with", func(s *Settings, f *file) { s.With = f.existing(f.With) }},
	{"snapshot", "snapshot", applySnapshot},
	{"crds", "", func(s *Settings, f *file) { s.CRDs = f.definitions }},
	{"complete", "complete", func(s *Settings, f *file) { s.Complete = f.Complete }},
	{"namespace", "namespace", func(s *Settings, f *file) { s.Namespace = f.Namespace }},
	{"serverSide", "server-side", func(s *Settings, f *file) { s.Request.ServerSide = f.ServerSide && s.Request.Operation == Apply }},
	{"forceConflicts", "force-conflicts", applyForceConflicts},
	{"pods", "pods", func(s *Settings, f *file) { s.Pods = f.Pods }},
	{"failOn", "fail-on", func(s *Settings, f *file) { s.FailOn = cmp.Or(f.FailOn, FailOnDeny) }},
	{"strict", "strict", func(s *Settings, f *file) { s.Strict = f.Strict }},
	{"skipUnknown", "skip-unknown", func(s *Settings, f *file) { s.SkipUnknown = f.SkipUnknown }},
	{"skipKinds", "skip-kind", func(s *Settings, f *file) { s.SkipKinds = f.SkipKinds }},
	{"exclude", "exclude", func(s *Settings, f *file) { s.Exclude = f.excluded }},
	{"loadRestrictor", "", func(s *Settings, f *file) { s.Kustomize.LoadAnywhere = f.LoadRestrictor == "none" }},
	{"variables", "", func(s *Settings, f *file) { s.Variables = f.variables }},
	{"flux", "", func(s *Settings, f *file) { s.Flux = f.Flux }},
	{"charts", "", func(s *Settings, f *file) { s.Charts = f.Charts }},
	{"clusters", "", func(s *Settings, f *file) { s.Clusters = f.Clusters }},
	{"checkout", "", func(s *Settings, f *file) { s.Checkout = f.Checkout }},
	{"helmClientSide", "helm-client-side", func(s *Settings, f *file) { s.HelmClientSide = f.HelmClientSide }},
	{"argoCD", "", func(s *Settings, f *file) { s.ArgoCD = f.ArgoCD }},
	{"exceptions", "", func(s *Settings, f *file) { s.Exceptions = f.Exceptions }},
}

// BuildKeys are the keys that say how directories are built.
var BuildKeys = []string{"loadRestrictor", "variables", "charts"}

// KeysExcept returns the names of all other keys.
func KeysExcept(names ...string) (others []string) {
	for _, key := range Keys {
		if !slices.Contains(names, key.Name) {
			others = append(others, key.Name)
		}
	}
	return others
}

func applyVersion(s *Settings, f *file) {
	if s.Kubernetes == 0 {
		s.Kubernetes = f.version
		s.KubernetesText = f.versionText
	}
}

// applySnapshot lets `-p cluster` replace the snapshot.
func applySnapshot(s *Settings, f *file) {
	if f.Snapshot != "" && !s.IsLive() {
		s.Snapshot = f.path(f.Snapshot)
	}
}

func applyForceConflicts(s *Settings, f *file) {
	s.Request.ForceConflicts = f.ForceConflicts && s.Request.ServerSide && s.Request.Operation == Apply
}
