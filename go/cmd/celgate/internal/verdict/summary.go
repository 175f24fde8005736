package verdict

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
)

// Summary counts verdicts, and collects their warnings and assumptions.
type Summary struct {
	Admitted  int `json:"admitted"`
	Warned    int `json:"warned"`
	Audited   int `json:"audited"`
	Denied    int `json:"denied"`
	Undecided int `json:"undecided"`
	// Unchanged objects are among the admitted ones.
	Unchanged int `json:"unchanged,omitempty"`
	// Excepted objects would be denied or undecided without an exception. They are in no other count.
	Excepted int `json:"excepted,omitempty"`
	// Changed objects are admitted after MutatingAdmissionPolicies have changed them.
	Changed int       `json:"-"`
	Pods    PodCounts `json:"pods,omitzero"`
	// Causes counts the objects and Pods that are denied or undecided, and SkippedKinds the objects that are not checked.
	Causes       counts `json:"causes,omitempty"`
	SkippedKinds counts `json:"skippedKinds,omitempty"`
	// Webhooks are the webhooks that would be called.
	Webhooks []string `json:"webhooks,omitempty"`
	// Policies is the number of policies that have a binding.
	Policies int `json:"policies"`
	// SkippedFiles have no objects. Skipped has them with all other files that are not checked.
	SkippedFiles []string                 `json:"skippedFiles,omitempty"`
	Skipped      []repository.SkippedFile `json:"skipped,omitempty"`
	// Warnings are about the inputs, and not about an object.
	Warnings    []string `json:"warnings,omitempty"`
	Assumptions []string `json:"assumptions,omitempty"`
	apiserver.VersionInfo

	// PodsCount is true if Pods change the exit status. Verbose lists the skipped files.
	PodsCount bool `json:"-"`
	Verbose   bool `json:"-"`

	facts    []apiserver.Assumption
	subjects map[string]map[string]bool
	// places holds the position of each object of the current target, and repeated the objects that occur more than once.
	target   string
	places   map[string]manifests.Place
	repeated []string
}

// PodCounts counts the verdicts on the Pods of workloads.
type PodCounts struct {
	Checked   int `json:"checked"`
	Warned    int `json:"warned"`
	Denied    int `json:"denied"`
	Undecided int `json:"undecided"`
}

func count(counter *int, holds bool) {
	if holds {
		*counter++
	}
}

// Add counts a verdict.
func (s *Summary) Add(v *Verdict) {
	if v.Decision == Skipped {
		s.SkippedKinds.add(v.Kind + " of " + v.APIVersion)
		return
	}
	admitted := v.Decision == Admitted
	count(&s.Admitted, admitted)
	count(&s.Warned, admitted && v.IsWarned() && !v.Excepted)
	count(&s.Audited, admitted && v.IsAudited() && !v.Excepted)
	count(&s.Changed, admitted && len(v.Changes) > 0)
	count(&s.Unchanged, v.Unchanged)
	count(&s.Excepted, !admitted && v.Excepted)
	count(&s.Denied, v.Decision == Denied && !v.Excepted)
	count(&s.Undecided, v.Decision == Undecided && !v.Excepted)
	s.collect(v, "")
	if pod := v.Pod; pod != nil {
		s.Pods.Checked++
		count(&s.Pods.Warned, pod.Decision == Admitted && len(pod.Causing(v1.Warn)) > 0 && !pod.Excepted)
		count(&s.Pods.Denied, pod.Decision == Denied && !pod.Excepted)
		count(&s.Pods.Undecided, pod.Decision == Undecided && !pod.Excepted)
		s.collect(pod, "Pods of workloads ")
	}
}

// collect adds a verdict's cause, webhooks and assumptions.
func (s *Summary) collect(v *Verdict, prefix string) {
	if v.Decision != Admitted && !v.Excepted {
		s.Causes.add(prefix + string(causeOf(v)))
	}
	for _, webhook := range v.Webhooks {
		s.Webhooks = appendNew(s.Webhooks, webhook)
	}
	for _, a := range v.Assumptions {
		if s.subjects == nil {
			s.subjects = map[string]map[string]bool{}
		}
		if s.subjects[a.Fact] == nil {
			s.facts, s.subjects[a.Fact] = append(s.facts, a), map[string]bool{}
		}
		s.subjects[a.Fact][a.Subject] = true
	}
}

// NoteObject records the position of a named object, to warn about objects that kubectl would apply twice.
func (s *Summary) NoteObject(v *Verdict) {
	if v.manifest == nil || v.manifest.GetName() == "" || v.Decision == Skipped {
		return
	}
	if s.places == nil || s.target != v.Target {
		s.target, s.places = v.Target, map[string]manifests.Place{}
	}
	group, _ := path.Split(v.APIVersion)
	if first, ok := s.places[group+v.Object()]; !ok {
		s.places[group+v.Object()] = v.Place
	} else if first != v.Place || v.Target == "" {
		s.repeated = append(s.repeated, fmt.Sprintf("%s (%s and %s)", v.Object(), first, v.Place))
	}
}

func (s *Summary) textOf(a apiserver.Assumption) string {
	switch {
	case a.Subject != "":
		return fmt.Sprintf("%s: %s. %s", a.Fact, display.Names(slices.Sorted(maps.Keys(s.subjects[a.Fact]))), a.Advice)
	case a.Reader != "":
		return fmt.Sprintf("%s, and %s depends on that. %s", a.Fact, a.Reader, a.Advice)
	}
	return fmt.Sprintf("%s. %s", a.Fact, a.Advice)
}

// Finish adds what is known once all objects are checked. r may be nil.
func (s *Summary) Finish(c *Checker, r *repository.Repository) {
	s.Policies, s.Warnings, s.VersionInfo = len(c.server.Policies().InForce())+len(c.targets.inForce), c.Warnings(), apiserver.DescribeVersion()
	if s.Skipped = slices.Clone(c.skipped); r != nil {
		s.Skipped, s.Warnings = append(s.Skipped, r.Skipped()...), append(s.Warnings, r.Warnings()...)
	}
	if s.Total() == 0 && len(s.Skipped)+len(s.SkippedKinds) > 0 {
		s.Warnings = append(s.Warnings, "nothing is checked, as everything is skipped")
	}
	if len(s.repeated) > 0 {
		s.Warnings = append(s.Warnings,
			"objects that occur twice are checked independently, but kubectl would apply the second as an update: "+display.FirstNames(s.repeated, maxRepeated))
	}
	for _, fact := range s.facts {
		s.Assumptions = append(s.Assumptions, s.textOf(fact))
	}
	slices.SortStableFunc(s.Skipped, func(a, b repository.SkippedFile) int { return cmp.Compare(a.File, b.File) })
	s.Skipped = slices.Compact(s.Skipped)
	for _, skipped := range s.Skipped {
		if skipped.Reason == repository.NoObjects {
			s.SkippedFiles = append(s.SkippedFiles, skipped.File)
		}
	}
	slices.SortFunc(s.SkippedKinds, func(a, b Count) int { return cmp.Or(b.Count-a.Count, cmp.Compare(a.Name, b.Name)) })
}

// maxRepeated is the number of repeated objects that a warning names. Each takes a line.
const maxRepeated = 2

// Total is the number of verdicts.
func (s *Summary) Total() int { return s.Admitted + s.Denied + s.Undecided + s.Excepted }

// InputWarnings lets reports show the warnings prominently.
func (s *Summary) InputWarnings() []string { return s.Warnings }

// maxSkippedKinds is the number of lines for skipped kinds with which a summary fits a screen.
const maxSkippedKinds = 10

// Notes returns a line for each skipped kind, warning, assumption and note about the version.
func (s *Summary) Notes() string {
	var notes strings.Builder
	if s.Verbose {
		for _, skipped := range s.Skipped {
			fmt.Fprintf(&notes, "Skipped: %s (%s)\n", display.Printable(skipped.File), skipped.Reason)
		}
	}
	shown := s.SkippedKinds
	if len(shown) > maxSkippedKinds && !s.Verbose {
		shown = shown[:maxSkippedKinds-1]
	}
	for _, kind := range shown {
		fmt.Fprintf(&notes, "Skipped: %d %s\n", kind.Count, display.Printable(kind.Name))
	}
	if rest := s.SkippedKinds[len(shown):]; len(rest) > 0 {
		fmt.Fprintf(&notes, "Skipped: %d objects of %d other kinds, which --verbose lists\n", rest.total(), len(rest))
	}
	for _, warning := range s.Warnings {
		fmt.Fprintf(&notes, "Warning: %s.\n", display.Printable(warning))
	}
	for _, assumption := range s.Assumptions {
		fmt.Fprintf(&notes, "Assumed: %s.\n", display.Printable(assumption))
	}
	return notes.String() + s.VersionText()
}

// Causes are listed for more than fewFindings findings, in up to maxCauses lines.
const (
	fewFindings = 3
	maxCauses   = 8
)

func (s *Summary) String() string {
	var text strings.Builder
	optional := func(format string, n int) {
		if n > 0 {
			fmt.Fprintf(&text, format, n)
		}
	}
	if text.WriteString(s.Notes()); s.Causes.total() > fewFindings {
		text.WriteString("Findings by cause:\n" + s.Causes.table(maxCauses))
	}
	text.WriteString(s.podsLine())
	fmt.Fprintf(&text, "%s: %d admitted", display.Count(s.Total(), "object", "objects"), s.Admitted)
	optional(" (%d with warnings)", s.Warned)
	optional(" (%d audited)", s.Audited)
	optional(" (%d unchanged, so that kubectl sends no request)", s.Unchanged)
	optional(", %d denied", s.Denied)
	optional(", %d cannot be decided", s.Undecided)
	optional(", %d excepted", s.Excepted)
	fmt.Fprintf(&text, ". %s in force%s", display.Count(s.Policies, "policy", "policies"), s.SkippedText())
	if len(s.Webhooks) > 0 {
		return text.String() + ". Not simulated: the answers of the webhooks " + display.Printable(display.FirstNames(s.Webhooks, 3)) + "."
	}
	return text.String() + ". Not simulated: webhooks that are not in the files, and resource quotas."
}

// podsLine is empty if there is nothing to say about Pods that do not count.
func (s *Summary) podsLine() string {
	p := s.Pods
	if p.Checked == 0 || !s.PodsCount && p.Denied+p.Undecided == 0 {
		return ""
	}
	line := fmt.Sprintf("Pods of %s: %d denied", display.Count(p.Checked, "workload", "workloads"), p.Denied)
	if p.Undecided > 0 {
		line += fmt.Sprintf(", %d cannot be decided", p.Undecided)
	}
	if !s.PodsCount {
		line += ". With --pods they change the exit status"
	}
	return line + ".\n"
}

// skippedNouns has the singular and the plural for each reason.
var skippedNouns = map[repository.Reason][2]string{
	repository.NoObjects:  {"file without objects", "files without objects"},
	repository.Ignored:    {"git-ignored path", "git-ignored paths"},
	repository.Excluded:   {"excluded path", "excluded paths"},
	repository.Unlisted:   {"unlisted file", "unlisted files"},
	repository.Unused:     {"unused component or library chart", "unused components or library charts"},
	repository.BrokenLink: {"broken symlink", "broken symlinks"},
	repository.NoHelm:     {"chart", "charts"},
}

// SkippedText counts what is not checked, after a comma. It is empty if there is nothing.
func (s *Summary) SkippedText() string {
	var byReason counts
	for _, skipped := range s.Skipped {
		byReason.add(string(skipped.Reason))
	}
	var parts []string
	if n := s.SkippedKinds.total(); n > 0 {
		parts = append(parts, display.Count(n, "object", "objects"))
	}
	for _, reason := range byReason {
		nouns := skippedNouns[repository.Reason(reason.Name)]
		parts = append(parts, display.Count(reason.Count, nouns[0], nouns[1]))
	}
	if len(parts) == 0 {
		return ""
	}
	if len(parts) == 1 {
		return ", " + parts[0] + " skipped"
	}
	return ". Skipped: " + strings.Join(parts, ", ")
}
