// Package settings resolves flags and celgate.yaml into the one value that all subcommands use.
//
// This file lists the settings, and names the package in which each takes effect. flags.go binds them to flags, file.go
// to the keys of celgate.yaml, and resolve.go combines both.
package settings

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// Settings are all settings of a run. Paths are relative to the working directory, or absolute.
type Settings struct {
	// File is the celgate.yaml in use, or "". Scope is the canonical directory of the repository that it describes.
	File, Scope string
	// Root is the repository's canonical root. Files gives access to it, and to the other paths that settings name.
	Root  string
	Files *files.FS

	// Which files are read: repository/scan.go.
	Paths    []string
	Exclude  files.Patterns
	NoIgnore bool

	// How they are built: manifests/variables.go, deploy/helm, kustomize/build.go, worker.
	Variables      manifests.Variables
	Flux           Flux
	Charts         []Chart
	HelmClientSide bool
	Kustomize      Kustomize
	Workers        worker.Limits
	// Where Flux and Argo CD start: deploy/gitops.
	Clusters []ManagedCluster
	Checkout Checkout
	ArgoCD   ArgoCD
	// LockFile need not exist. Downloads has its entries: charts/load.go and kustomize/remote.go.
	LockFile  string
	Downloads pulled.Store

	// What exists before anything is deployed: pipeline/existing.go. The paths may be live.Path for the real cluster.
	Policies, With, Old []string
	Snapshot            string
	CRDs                []Definitions
	// BaseRef is a revision of git, and Base the result of OpenBase. Full also checks what the change cannot affect: pipeline/compare.go.
	BaseRef string
	Base    *Base
	Full    bool
	// NeedsCluster is true if the subcommand always reads the real cluster, so that live.Path cannot mean a directory.
	NeedsCluster bool
	// Kubernetes is 0 unless it is chosen: kubeversion. KubernetesText is that choice as it is written, which charts see.
	Kubernetes     kubeversion.Minor
	KubernetesText string
	Cluster
	// How objects are sent: the packages in deploy, and cluster/request.go.
	Request Request

	// What counts: cluster/exceptions.go and findings/status.go.
	Exceptions Exceptions
	Pods       bool
	Strict     bool
	FailOn     string

	// What is printed: findings/result.go and report.
	Output       string
	All, Verbose bool
	// Report is a file to which check appends Markdown.
	Report string

	arguments arguments
	// fromFile has the keys whose values come from File.
	fromFile map[string]bool
	// A base applies its own file to fromFlags, and compares what is written in both files.
	invocation Invocation
	fromFlags  *Settings
	written    map[string]any
	// owner is the base that has these settings, or nil.
	owner *Base
}

// IsFromFile reports whether a key of celgate.yaml has set its setting.
func (s *Settings) IsFromFile(key string) bool { return s.fromFile[key] }

// UsesConfig is false if the user has asked to ignore celgate.yaml.
func (s *Settings) UsesConfig() bool { return !s.arguments.noConfig }

// HasNamedConfig reports whether --config names the file.
func (s *Settings) HasNamedConfig() bool { return s.arguments.config != "" }

// IsSnapshot reports whether a canonical directory is the snapshot in use, or this checkout's copy of a protected one.
func (s *Settings) IsSnapshot(dir string) bool {
	if s.Snapshot == "" {
		return false
	}
	inUse := files.Canonical(s.Snapshot)
	return dir == inUse || s.IsFromFile("snapshot") && dir == filepath.Join(s.Scope, files.Relative(files.Canonical(filepath.Dir(s.File)), inUse))
}

// NameOf returns the user's name for a canonical path: as below a checked path, or else relative to the working directory.
func (s *Settings) NameOf(path string) string {
	for _, named := range s.Paths {
		if dir := files.Canonical(named); files.Within(dir, path) {
			return filepath.Join(named, files.Relative(dir, path))
		}
	}
	if s.CurrentDir(path) != path {
		return path // for Base.Rename
	}
	return files.Relative(files.Canonical("."), path)
}

// IsLive reports whether a real cluster is read.
func (s *Settings) IsLive() bool {
	return slices.Contains(s.Policies, live.Path) || slices.Contains(s.With, live.Path)
}

// UseCluster adds the real cluster's objects in place of the snapshot of celgate.yaml, and its policies unless others are given.
func (s *Settings) UseCluster() {
	s.NeedsCluster = true
	s.With = append(s.With, live.Path)
	if len(s.Policies) == 0 {
		s.Policies = []string{live.Path}
	}
	if s.IsFromFile("snapshot") {
		s.Snapshot = ""
	}
}

// Cluster has the settings that take effect in cluster/load.go, and for skipping in cluster/kinds.go.
type Cluster struct {
	Connection live.Options
	// Complete is true if the cluster has no other objects than the known ones.
	Complete bool
	// Namespace is for objects that specify none. It defaults to the namespace of the cluster's context, or "default".
	Namespace string
	// SkipUnknown skips the objects whose CRD is unknown. SkipKinds are further kinds to skip.
	SkipUnknown bool
	SkipKinds   []string
}

// Kustomize allows what builds may not do by default.
type Kustomize struct {
	Remote, Plugins, Helm bool
	// LoadAnywhere lets a kustomization read files outside its directory, but within the repository.
	LoadAnywhere bool
}

// The values of FailOn.
const (
	FailOnDeny = "deny"
	FailOnWarn = "warn"
)

// New returns the defaults.
func New() *Settings {
	return &Settings{
		Workers:  worker.Limits{Memory: 1 << 30, Time: 2 * time.Minute},
		Request:  Request{Operation: Apply, Extra: map[string][]string{}},
		FailOn:   FailOnDeny,
		fromFile: map[string]bool{},
	}
}
