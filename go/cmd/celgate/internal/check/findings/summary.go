// Package findings turns verdicts into what the user learns from them: results for a report, a summary, and the exit status.
package findings

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Summary counts verdicts, and collects what is not checked, warnings and assumptions. docs/output.schema.json describes its JSON.
type Summary struct {
	Unchecked []*Unchecked `json:"unchecked,omitempty"`

	Comparison Comparison `json:"comparison,omitzero"`

	Admitted  int `json:"admitted"`
	Warned    int `json:"warned"`
	Audited   int `json:"audited"`
	Denied    int `json:"denied"`
	Undecided int `json:"undecided"`
	// Unchanged objects are among the admitted ones.
	Unchanged int `json:"unchanged,omitempty"`
	// Excepted objects would be denied or undecided without an exception. They are in no other count.
	Excepted int `json:"excepted,omitempty"`
	// Existing objects are denied or undecided in the base, too. They are in no other count.
	Existing int `json:"existing,omitempty"`
	// Changed objects are admitted after MutatingAdmissionPolicies have changed them.
	Changed int       `json:"-"`
	Pods    PodCounts `json:"pods,omitzero"`
	// Causes counts the objects and Pods that are denied or undecided, and SkippedKinds the objects that are not sent.
	Causes       counts `json:"causes,omitempty"`
	SkippedKinds counts `json:"skippedKinds,omitempty"`
	// Webhooks are the webhooks that would be called.
	Webhooks []string `json:"webhooks,omitempty"`
	// Policies is the number of policies that have a binding.
	Policies int `json:"policies"`
	// SkippedFiles have no objects. Skipped has them with all other files that are not checked.
	SkippedFiles []string                 `json:"skippedFiles,omitempty"`
	Skipped      []repository.SkippedFile `json:"skipped,omitempty"`
	Files        FileCounts               `json:"files,omitzero"`
	// Warnings are about the inputs, and not about an object.
	Warnings    []string `json:"warnings,omitempty"`
	Assumptions []string `json:"assumptions,omitempty"`
	apiserver.VersionInfo
	// Clusters has the entry points of Flux and Argo CD.
	Clusters []settings.ManagedCluster `json:"-"`
	// Releases are those that Helm installs by itself.
	Releases []settings.Chart `json:"-"`
	// Routes lead to all their units, including those without objects.
	Routes []deployment.Route `json:"-"`

	settings *settings.Settings
	used     map[*settings.Exception]bool
	policies policyUse
	// stillWarned counts the excepted objects that have a warning without an exception.
	stillWarned int
	// awaitedPods counts the denied Pods that make their tool fail, so that they count without --pods.
	awaitedPods int
	facts       []apiserver.Assumption
	subjects    map[string]map[string]bool
	// places has the position of each object of the current deployment, and repeated the objects that occur more than once.
	places   map[string]occurrence
	repeated []string
}

// PodCounts counts the verdicts on the Pods of workloads.
type PodCounts struct {
	Checked   int `json:"checked"`
	Warned    int `json:"warned"`
	Denied    int `json:"denied"`
	Undecided int `json:"undecided"`
}

// FileCounts accounts for the files below the checked paths.
type FileCounts struct {
	Checked int `json:"checked"`
	Used    int `json:"used"`
	Skipped int `json:"skipped"`
	Others  int `json:"others"`
}

// NewSummary returns an empty summary.
func NewSummary(s *settings.Settings) *Summary {
	return &Summary{
		settings: s, used: map[*settings.Exception]bool{}, subjects: map[string]map[string]bool{}, places: map[string]occurrence{},
		Comparison: Comparison{Effects: map[deployment.EffectType]int{}},
		policies:   policyUse{inForce: map[policyName]bool{}, matched: map[policyName]bool{}, outside: map[schema.GroupResource]string{}},
	}
}

func count(counter *int, holds bool) {
	if holds {
		*counter++
	}
}

// Add counts a verdict.
func (s *Summary) Add(v *assessment.Verdict) {
	s.Comparison.add(v)
	if v.HasEffect(deployment.Orphaned) && !v.HasFinding() { // there is no request
		return
	}
	s.addUnchecked(v)
	s.policies.addVerdict(v)
	if v.Decision == cluster.Skipped {
		if v.Entry.Failure == nil {
			s.SkippedKinds.add(v.Kind + " of " + v.APIVersion)
		}
		return
	}
	admitted := v.Decision == cluster.Admitted
	count(&s.Admitted, admitted)
	count(&s.Warned, admitted && v.IsWarned() && !v.IsWaived())
	count(&s.Audited, admitted && v.IsAudited() && !v.IsWaived())
	count(&s.Changed, admitted && len(v.Evaluated.Changes) > 0)
	count(&s.Unchanged, v.Unchanged)
	count(&s.Excepted, !admitted && v.Excepted)
	count(&s.Existing, !admitted && !v.Excepted && v.Existing)
	count(&s.Denied, v.Decision == cluster.Denied && !v.IsWaived())
	count(&s.Undecided, v.Decision == cluster.Undecided && !v.IsWaived())
	count(&s.stillWarned, v.StillWarned && !v.Existing)
	s.addDetails(v, "")
	s.addPlace(v)
	if pod := v.Pod; pod != nil {
		s.Pods.Checked++
		count(&s.awaitedPods, failsByPod(v) && !pod.Existing)
		count(&s.stillWarned, v.AwaitsPod && pod.StillWarned && !pod.Existing)
		count(&s.Pods.Warned, len(pod.Causing(v1.Warn)) > 0 && !pod.Existing && (pod.Decision == cluster.Admitted && !pod.Excepted || pod.StillWarned))
		count(&s.Pods.Denied, pod.Decision == cluster.Denied && !pod.IsWaived())
		count(&s.Pods.Undecided, pod.Decision == cluster.Undecided && !pod.IsWaived())
		s.addDetails(pod, "Pods of workloads ")
	}
}

func (s *Summary) addDetails(v *assessment.Verdict, prefix string) {
	if v.Decision != cluster.Admitted && !v.IsWaived() {
		s.Causes.add(prefix + causeText(v.Response))
	}
	s.markUsed(v.Applied)
	s.Webhooks = lists.AppendNew(s.Webhooks, v.Webhooks...)
	s.Assume(v.Assumptions)
}

// Assume adds assumptions.
func (s *Summary) Assume(assumptions []apiserver.Assumption) {
	for _, a := range assumptions {
		if s.subjects[a.Fact] == nil {
			s.facts = append(s.facts, a)
			s.subjects[a.Fact] = map[string]bool{}
		}
		s.subjects[a.Fact][a.Subject] = true
	}
}

func (s *Summary) markUsed(exceptions settings.Exceptions) {
	for _, e := range exceptions {
		s.used[e] = true
	}
}

// occurrence is the position of an object. isNew is false if a base has the same object.
type occurrence struct {
	manifests.Place
	isNew bool
}

// addPlace records the position of a named object, to warn about objects that are deployed twice.
func (s *Summary) addPlace(v *assessment.Verdict) {
	if v.Entry.Document == nil || v.Entry.Document.Object.GetName() == "" || v.HasEffect(deployment.Deleted) {
		return
	}
	if v.Role == deployment.InstalledOnce && len(v.Chain) > 0 { // several releases may have the same file in crds/
		return
	}
	key := v.Phase + "/" + v.GroupVersionKind().Group + "/" + v.Object()
	if v.BuiltFrom == "" && s.isEntryPoint(filepath.Dir(v.File)) { // each is for another cluster
		key += filepath.Dir(v.File)
	}
	own := occurrence{v.Place, !v.HasEffect(deployment.NoEffect)}
	if first, ok := s.places[key]; !ok {
		s.places[key] = own
	} else if (first.Place != v.Place || v.BuiltFrom == "") && (first.isNew || own.isNew) {
		s.repeated = append(s.repeated, fmt.Sprintf("%s (%s and %s)", v.Object(), first.Place, v.Place))
	}
}

func (s *Summary) isEntryPoint(dir string) bool {
	return slices.ContainsFunc(s.Clusters, func(c settings.ManagedCluster) bool { return slices.Contains(c.EntryPoints, dir) })
}

// EndDeployment follows the verdicts on a deployment, with the policies and warnings of its cluster. The plain files come
// first, and have the name "".
func (s *Summary) EndDeployment(name string, policies *policyset.Set, warnings []string) {
	s.policies.addDeployment(name, policies, s.Total() > 0)
	s.Warnings = lists.AppendNew(s.Warnings, warnings...)
	clear(s.places)
}

// Finish completes the summary with the account of the checked paths, and with the skipped files among the existing objects.
func (s *Summary) Finish(account repository.Account, otherSkipped []repository.SkippedFile) {
	s.Policies = len(s.policies.inForce)
	s.VersionInfo = apiserver.DescribeVersion()
	s.SkippedKinds = s.SkippedKinds.sorted()
	s.Files = FileCounts{account.Checked, account.Used, len(account.Skipped), account.Others}
	s.Skipped = slices.Concat(otherSkipped, account.Skipped)
	slices.SortStableFunc(s.Skipped, func(a, b repository.SkippedFile) int { return cmp.Compare(a.File, b.File) })
	s.Skipped = slices.Compact(s.Skipped)
	for _, skipped := range s.Skipped {
		s.addSkipped(skipped)
		if skipped.Reason == repository.NoObjects {
			s.SkippedFiles = append(s.SkippedFiles, skipped.File)
		}
	}
	s.Assumptions = lists.Map(s.facts, s.assumptionText)
	hasUnseenObjects := slices.ContainsFunc(s.Unchecked, func(u *Unchecked) bool { return u.What == deployment.Contents })
	s.Warnings = lists.AppendNew(s.Warnings, s.policies.warnings(hasUnseenObjects && s.Comparison.IsZero())...)
	s.Warnings = lists.AppendNew(s.Warnings, account.Warnings...)
	s.warnAboutObjects(account)
	s.warnAboutExceptions()
}

// maxRepeated is the number of repeated objects that a warning names. Each takes a line.
const maxRepeated = 2

func (s *Summary) warnAboutObjects(account repository.Account) {
	if s.Total() == 0 && !s.Comparison.hasObjects() && len(account.Skipped)+len(s.SkippedKinds) > 0 {
		s.Warnings = append(s.Warnings, "nothing is checked, as everything is skipped")
	}
	if len(s.repeated) > 0 {
		s.Warnings = append(s.Warnings, "objects that occur twice would overwrite each other in one cluster: "+display.FirstNames(s.repeated, maxRepeated))
	}
}

// warnAboutExceptions names the unused exceptions, unless they may be for files that were not checked.
func (s *Summary) warnAboutExceptions() {
	var unused []string
	for _, e := range s.settings.Exceptions {
		coversAll := func(path string) bool {
			dir := files.Canonical(path)
			return files.Within(dir, s.settings.Scope) || e.Path != "" && e.Files.OnlyWithin(dir)
		}
		if e.IsVoid() {
			s.Warnings = append(s.Warnings, fmt.Sprintf("the exception at %s matches nothing, as it has no value for %s", e.Place, display.Names(e.Empty)))
		} else if !s.used[e] && s.Comparison.IsZero() && slices.ContainsFunc(s.settings.Paths, coversAll) {
			unused = append(unused, fmt.Sprintf("%s (%q)", e.Place, display.Shorten(e.Reason, 40)))
		}
	}
	if len(unused) > 0 {
		s.Warnings = append(s.Warnings, "these exceptions match nothing: "+display.Names(unused))
	}
}

// Total is the number of verdicts.
func (s *Summary) Total() int { return s.Admitted + s.Denied + s.Undecided + s.Excepted + s.Existing }

// NeedObjects fails if nothing was checked, unless the user has asked for that or deploys with helmfile.
func (s *Summary) NeedObjects() error {
	isDeliberate := func(skipped repository.SkippedFile) bool {
		return skipped.Reason == repository.Excluded || skipped.Reason == repository.Helmfile
	}
	if s.Total() > 0 || s.Comparison.hasObjects() || len(s.SkippedKinds) > 0 || slices.ContainsFunc(s.Skipped, isDeliberate) {
		return nil
	}
	text := "no objects in " + strings.Join(s.settings.Paths, ", ")
	if len(s.Skipped) > len(s.SkippedFiles) {
		text += s.skippedText()
	}
	for _, line := range s.UncheckedLines() {
		text += "\n" + notChecked + line
	}
	return errors.New(text)
}
