package findings

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Unchecked is something that may be deployed, but has no verdict.
type Unchecked struct {
	manifests.Place
	Cause cause.Cause `json:"cause"`
	// What is "object", "pod", "change", "policy", "document", "path", "kustomization" or "chart", or "contents" for what an object deploys.
	What       string `json:"what"`
	BuiltFrom  string `json:"builtFrom,omitempty"`
	APIVersion string `json:"apiVersion,omitempty"`
	Kind       string `json:"kind,omitempty"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name,omitempty"`
	deployment.Route
	// Message says more about the cause, or is "".
	Message    string   `json:"message,omitempty"`
	Exceptions []string `json:"exceptions,omitempty"`
	Excepted   bool     `json:"excepted,omitempty"`
	// Existing is true if it is not checked in the base either, and has not changed.
	Existing bool `json:"existing,omitempty"`

	// failsAnyway is true if it is also a finding that changes the exit status.
	failsAnyway bool
}

func (u *Unchecked) isWaived() bool { return u.Excepted || u.Existing }

// isUntouched reports whether an object is as in the base, and so are the findings on part, which is the object or its Pod.
func isUntouched(v, part *assessment.Verdict) bool {
	return part.Existing && v.HasEffect(deployment.NoEffect)
}

// addUnchecked records what a verdict leaves open.
func (s *Summary) addUnchecked(v *assessment.Verdict) {
	about := func(what string, why cause.Cause) *Unchecked {
		return &Unchecked{
			Place: v.Place, Cause: why, What: what, BuiltFrom: v.BuiltFrom, APIVersion: v.APIVersion, Kind: v.Kind, Namespace: v.Namespace, Name: v.Name,
			Route: v.Route, Existing: isUntouched(v, v),
		}
	}
	if v.Cause != "" {
		u := about("object", v.Cause)
		exceptions := v.Applied.OfCause(u.Cause)
		if v.Entry.Failure != nil {
			u.What = v.Entry.Failure.What
			u.Message = v.Secrets.Hide(v.Entry.Failure.Text)
			exceptions = v.Applied
		}
		u.failsAnyway = v.Decision == cluster.Undecided && !v.IsWaived()
		s.record(u, exceptions)
	}
	if v.Pod != nil && v.Pod.Cause != "" {
		u := about("pod", v.Pod.Cause)
		u.failsAnyway = s.settings.Pods && !v.Pod.Existing
		u.Existing = isUntouched(v, v.Pod)
		s.record(u, v.Pod.Applied.OfCause(u.Cause))
	}
	if v.HasEffect(deployment.UnknownEffect) && v.Entry.Failure == nil && !v.Entry.Excluded {
		u := about("change", cause.UnknownBase)
		u.Message = v.Secrets.Hide(v.Effect.Reason)
		s.record(u, s.settings.Exceptions.About(v.Subject()).OfCause(u.Cause))
	}
	if v.Race != "" {
		u := about("change", cause.Race)
		u.Message = v.Secrets.Hide(v.Race)
		s.record(u, s.settings.Exceptions.About(v.Subject()).OfCause(u.Cause))
	}
	if isUnfollowed(v) {
		u := about(deployment.Contents, cause.NotRendered)
		u.Existing = v.HasEffect(deployment.NoEffect)
		s.record(u, s.settings.Exceptions.About(v.Subject()).OfCause(cause.NotRendered))
	}
}

// isUnfollowed reports whether an object deploys others that no deployer has looked at.
func isUnfollowed(v *assessment.Verdict) bool {
	isRemoved := v.Release != "" && v.Operation == settings.Delete
	return v.Entry.Failure == nil && !v.IsFollowed && !v.Entry.Excluded && !isRemoved && deployment.IsUnit(v.GroupVersionKind().GroupKind())
}

// addSkipped records a skipped file if it may have objects.
func (s *Summary) addSkipped(skipped repository.SkippedFile) {
	u := &Unchecked{Place: manifests.Place{File: skipped.File}, Cause: skipped.Reason.Cause(), What: "path"}
	u.Existing = s.Comparison.skippedInBase[skipped.File] && !slices.Contains(s.Comparison.Unread, skipped.File)
	if u.Cause != "" {
		s.record(u, s.settings.Exceptions.About(settings.Subject{File: u.File}).OfCause(u.Cause))
	}
}

func (s *Summary) record(u *Unchecked, exceptions settings.Exceptions) {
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
	case "object", "policy":
		return object
	case "change":
		return "the change to " + object
	case "pod":
		return "the Pod of " + object
	case deployment.Contents:
		return "what " + object + " deploys"
	}
	return u.What
}

// StrictResults returns a result for each thing that fails only because of --strict. JSON output has them in its summary.
func (s *Summary) StrictResults() (results []redact.Safe[report.Result]) {
	for _, u := range s.failingStrictly() {
		d := describe(u.Cause)
		result := report.Result{
			Place: u.Place, Level: report.Error, Title: u.title(), Outcome: "not checked",
			Rule: string(u.Cause), RuleDescription: notChecked + d.Text,
			Text: report.Say(fmt.Sprintf("%s. %s, or add an exception with `cause: %s`", cmp.Or(u.Message, d.Text), d.Advice, u.Cause)),
		}
		if !s.settings.Verbose {
			result.Group = string(u.Cause)
		}
		results = append(results, redact.Hide(result, nil))
	}
	return results
}

// UncheckedLines returns a line for each cause, without the final period.
func (s *Summary) UncheckedLines() []string { return lists.Map(s.uncheckedGroups(), s.uncheckedLine) }

// uncheckedGroups returns the things with one cause and one value of What.
func (s *Summary) uncheckedGroups() (groups [][]*Unchecked) {
	for _, d := range cause.All {
		things := lists.Filter(s.Unchecked, func(u *Unchecked) bool { return u.Cause == d.Cause })
		groups = append(groups, lists.GroupBy(things, func(u *Unchecked) string { return u.What })...)
	}
	return groups
}

// The numbers of kinds and of files that a line names without --verbose.
const (
	maxKinds = 8
	maxFiles = 3
)

func (s *Summary) uncheckedLine(group []*Unchecked) string {
	d := describe(group[0].Cause)
	group = slices.CompactFunc(slices.Clone(group), func(a, b *Unchecked) bool { // a unit may have several reasons
		return a.What == deployment.Contents && a.Message != "" && b.Message != "" && reflect.DeepEqual(a.Route, b.Route)
	})
	var kinds counts
	var names []string
	var excepted, existing int
	for _, u := range group {
		if u.Kind == "" {
			names = lists.AppendNew(names, u.File)
		} else {
			kinds.add(u.Kind)
		}
		count(&excepted, u.Excepted)
		count(&existing, u.Existing && !u.Excepted)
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
	case "change":
		what = "the changes to " + display.Count(len(group), "object", "objects")
	case "policy":
		what = display.Count(len(group), "policy", "policies")
	case "pod":
		what = "the Pods of " + display.Count(len(group), "workload", "workloads")
	case deployment.Contents:
		what = "what " + display.Count(len(group), "object deploys", "objects deploy")
	}
	line := fmt.Sprintf("%s, as %s: %s", what, d.Text, display.FirstNames(names, limit))
	if excepted > 0 {
		line += fmt.Sprintf(" (%d excepted)", excepted)
	}
	if existing > 0 {
		line += fmt.Sprintf(" (%d existing)", existing)
	}
	if group[0].What == deployment.Contents && d.Cause == cause.NeedsDownload {
		line += ". " + d.Advice
	}
	return line
}

// maxReasons is the number of lines of reasonLines without --verbose.
const maxReasons = 10

// reasonLines names the units of a group, with one line for each reason.
func (s *Summary) reasonLines(group []*Unchecked) (lines []string) {
	var reasons []string
	units := map[string][]string{}
	for _, u := range group {
		hasReason := u.Message != "" && (u.What == deployment.Contents || u.Cause == cause.UnknownBase)
		if hasReason && !u.failsAnyway && (s.settings.Verbose || !u.isWaived() && u.Cause != cause.NeedsDownload) {
			reasons = lists.AppendNew(reasons, u.Message)
			units[u.Message] = lists.AppendNew(units[u.Message], fmt.Sprintf("%s %s (%s)", u.Kind, cache.NewObjectName(u.Namespace, u.Name), u.Place))
		}
	}
	for i, reason := range reasons {
		if i == maxReasons && !s.settings.Verbose {
			return append(lines, fmt.Sprintf("and %d more, which --verbose lists", len(reasons)-i))
		}
		lines = append(lines, display.FirstNames(units[reason], 2)+": "+strings.ReplaceAll(reason, "\n", ". "))
	}
	return lines
}
