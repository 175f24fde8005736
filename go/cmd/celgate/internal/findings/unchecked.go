package findings

import (
	"fmt"
	"slices"

	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
)

// Unchecked is something that may be deployed, but has no verdict.
type Unchecked struct {
	manifests.Place
	Cause cause.Cause `json:"cause"`
	// What is "object", "pod", "document", "path", "kustomization" or "chart", or "contents" for what an object deploys.
	What       string   `json:"what"`
	BuiltFrom  string   `json:"builtFrom,omitempty"`
	APIVersion string   `json:"apiVersion,omitempty"`
	Kind       string   `json:"kind,omitempty"`
	Namespace  string   `json:"namespace,omitempty"`
	Name       string   `json:"name,omitempty"`
	Exceptions []string `json:"exceptions,omitempty"`
	Excepted   bool     `json:"excepted,omitempty"`

	// failsAnyway is true if it is also a finding that changes the exit status.
	failsAnyway bool
}

// deploying are the kinds whose objects make a controller deploy manifests. Admitting one says nothing about those.
var deploying = []string{
	"HelmRelease.helm.toolkit.fluxcd.io", "Kustomization.kustomize.toolkit.fluxcd.io", "HelmRelease.helm.fluxcd.io",
	"ResourceSet.fluxcd.controlplane.io", "FluxInstance.fluxcd.controlplane.io",
	"Application.argoproj.io", "ApplicationSet.argoproj.io",
	"HelmChart.helm.cattle.io", "GitRepo.fleet.cattle.io", "Release.helm.crossplane.io",
	"App.kappctrl.k14s.io", "PackageInstall.packaging.carvel.dev", "RootSync.configsync.gke.io", "RepoSync.configsync.gke.io",
}

// addUnchecked records what a verdict leaves open.
func (s *Summary) addUnchecked(v *cluster.Verdict) {
	about := func(what string, why cause.Cause) *Unchecked {
		return &Unchecked{
			Place: v.Place, Cause: why, What: what, BuiltFrom: v.BuiltFrom, APIVersion: v.APIVersion, Kind: v.Kind, Namespace: v.Namespace, Name: v.Name,
		}
	}
	if v.Cause != "" {
		u := about("object", v.Cause)
		if v.Entry.Failure != nil {
			u.What = v.Entry.Failure.What
		}
		u.failsAnyway = v.Decision == cluster.Undecided && !v.Excepted
		s.record(u, v.Applied)
	}
	if v.Pod != nil && v.Pod.Cause != "" {
		u := about("pod", v.Pod.Cause)
		u.failsAnyway = s.settings.Pods
		s.record(u, v.Pod.Applied)
	}
	if !v.Entry.Followed && !v.Entry.Excluded && (v.Release == "" || v.Operation != settings.Delete) && slices.Contains(deploying, v.GroupVersionKind().GroupKind().String()) {
		s.record(about("contents", cause.NotRendered), s.settings.Exceptions.About(v.Subject()))
	}
}

// addSkipped records a skipped file if it may have objects.
func (s *Summary) addSkipped(skipped repository.SkippedFile) {
	u := &Unchecked{Place: manifests.Place{File: skipped.File}, Cause: skipped.Reason.Cause(), What: "path"}
	if u.Cause != "" {
		s.record(u, s.settings.Exceptions.About(settings.Subject{File: u.File}))
	}
}

func (s *Summary) record(u *Unchecked, exceptions settings.Exceptions) {
	exceptions = exceptions.OfCause(u.Cause)
	s.markUsed(exceptions)
	u.Exceptions = exceptions.Reasons()
	u.Excepted = len(exceptions) > 0
	s.Unchecked = append(s.Unchecked, u)
}

func describe(c cause.Cause) cause.Description {
	return cause.All[slices.IndexFunc(cause.All, func(d cause.Description) bool { return d.Cause == c })]
}

// title names what is not checked.
func (u *Unchecked) title() string {
	object := u.Kind + " " + cache.NewObjectName(u.Namespace, u.Name).String()
	switch u.What {
	case "object":
		return object
	case "pod":
		return "the Pod of " + object
	case "contents":
		return "what " + object + " deploys"
	}
	return u.What
}

// StrictResults returns a result for each thing that fails only because of --strict. JSON output has them in its summary.
func (s *Summary) StrictResults() (results []report.Result) {
	for _, u := range s.failingStrictly() {
		d := describe(u.Cause)
		result := report.Result{
			Place: u.Place, Level: report.Error, Title: u.title(), Outcome: "not checked", Rule: string(u.Cause), RuleDescription: "Not checked: " + d.Text,
			Text: fmt.Sprintf("%s. %s, or add an exception with `cause: %s`", d.Text, d.Advice, u.Cause),
		}
		if !s.settings.Verbose {
			result.Group = string(u.Cause)
		}
		results = append(results, result)
	}
	return results
}

// UncheckedLines returns a line for each cause, without the final period.
func (s *Summary) UncheckedLines() (lines []string) {
	for _, d := range cause.All {
		var whats []string
		byWhat := map[string][]*Unchecked{}
		for _, u := range s.Unchecked {
			if u.Cause == d.Cause {
				whats = appendNew(whats, u.What)
				byWhat[u.What] = append(byWhat[u.What], u)
			}
		}
		for _, what := range whats {
			lines = append(lines, s.uncheckedLine(byWhat[what], d))
		}
	}
	return lines
}

// The numbers of kinds and of files that a line names without --verbose.
const (
	maxKinds = 8
	maxFiles = 3
)

func (s *Summary) uncheckedLine(group []*Unchecked, d cause.Description) string {
	var kinds counts
	var names []string
	excepted := 0
	for _, u := range group {
		if u.Kind == "" {
			names = appendNew(names, u.File)
		} else {
			kinds.add(u.Kind)
		}
		count(&excepted, u.Excepted)
	}
	limit := maxFiles
	for _, kind := range kinds.sorted() {
		names = append(names, fmt.Sprintf("%d %s", kind.Count, kind.Name))
		limit = maxKinds
	}
	if s.settings.Verbose {
		limit = len(names)
	}
	what := display.Count(len(group), group[0].What, group[0].What+"s")
	switch group[0].What {
	case "pod":
		what = "the Pods of " + display.Count(len(group), "workload", "workloads")
	case "contents":
		what = "what " + display.Count(len(group), "object deploys", "objects deploy")
	}
	line := fmt.Sprintf("%s, as %s: %s", what, d.Text, display.FirstNames(names, limit))
	if excepted > 0 {
		line += fmt.Sprintf(" (%d excepted)", excepted)
	}
	return line
}
