package findings

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

const notChecked = "Not checked: "

// annotations returns what a CI system should show even if the job passes.
func (s *Summary) annotations() (annotations []string) {
	if slices.ContainsFunc(s.Unchecked, func(u *Unchecked) bool { return !u.failsAnyway && !u.isWaived() }) {
		for _, line := range s.UncheckedLines() {
			annotations = append(annotations, notChecked+line)
		}
	}
	return append(annotations, s.Warnings...)
}

// Notes returns a line for each cause of unchecked things, and for each warning, assumption and note about the version.
func (s *Summary) Notes() string { return s.notes(s.allLines()) }

func (s *Summary) notes(shown lineCounts) string {
	var notes strings.Builder
	groups := s.uncheckedGroups()
	for _, group := range groups[:shown.unchecked] {
		fmt.Fprintf(&notes, "%s%s.\n", notChecked, display.Printable(s.uncheckedLine(group)))
		reasons := s.reasonLines(group)
		for _, line := range reasons[:min(len(reasons), shown.reasons)] {
			fmt.Fprintf(&notes, "  %s\n", display.Printable(line))
			shown.reasons--
		}
	}
	writeRest(&notes, notChecked, len(slices.Concat(groups[shown.unchecked:]...)), shown.unchecked, "things")
	if s.settings.Verbose {
		s.writeDetails(&notes)
	}
	for _, warning := range s.Warnings[:shown.warnings] {
		fmt.Fprintf(&notes, "Warning: %s.\n", display.Printable(warning))
	}
	writeRest(&notes, "Warning: ", len(s.Warnings)-shown.warnings, shown.warnings, "doubts about the input")
	for _, assumption := range s.Assumptions[:shown.assumptions] {
		fmt.Fprintf(&notes, "Assumed: %s.\n", display.Printable(assumption))
	}
	writeRest(&notes, "Assumed: ", len(s.Assumptions)-shown.assumptions, shown.assumptions, "facts about the cluster")
	return notes.String() + s.VersionText()
}

// writeRest counts what a brief summary leaves out, which is never a single line.
func writeRest(out io.Writer, label string, omitted, shown int, what string) {
	if shown > 0 {
		what = "more " + what
	}
	if omitted > 0 {
		fmt.Fprintf(out, "%s%d %s, which --verbose lists.\n", label, omitted, what)
	}
}

func (s *Summary) writeDetails(out io.Writer) {
	for _, kind := range s.SkippedKinds {
		fmt.Fprintf(out, "Skipped: %d %s\n", kind.Count, display.Printable(kind.Name))
	}
	for _, u := range s.Unchecked {
		if u.Kind != "" && !u.failsAnyway {
			fmt.Fprintf(out, "Skipped: %s (%s)\n", display.Printable(u.Place.String()+"  "+u.title()), u.Cause)
		}
	}
	for _, skipped := range s.Skipped {
		fmt.Fprintf(out, "Skipped: %s (%s)\n", display.Printable(skipped.File), skipped.Reason)
	}
	fmt.Fprintf(out, "Files: %d checked, %d used by builds, %d skipped, %d neither YAML nor JSON.\n", s.Files.Checked, s.Files.Used, s.Files.Skipped, s.Files.Others)
}

func (s *Summary) assumptionText(a apiserver.Assumption) string {
	switch {
	case a.Subject != "":
		return fmt.Sprintf("%s: %s. %s", a.Fact, display.Names(slices.Sorted(maps.Keys(s.subjects[a.Fact]))), a.Advice)
	case a.Reader != "":
		return fmt.Sprintf("%s, and %s depends on that. %s", a.Fact, a.Reader, a.Advice)
	}
	return fmt.Sprintf("%s. %s", a.Fact, a.Advice)
}

// Causes are listed for more than fewFindings findings, in up to maxCauses lines.
const (
	fewFindings = 3
	maxCauses   = 8
)

func (s *Summary) String() string { return s.text(s.allLines()) }

func (s *Summary) text(shown lineCounts) string {
	text := s.notes(shown)
	if shown.causes > 0 {
		text += "Findings by cause:\n" + s.Causes.table(shown.causes)
	}
	text += s.podsLine() + s.Comparison.line() + s.objectCounts()
	text += fmt.Sprintf(". %s in force%s", display.Count(s.Policies, "policy", "policies"), s.skippedText())
	if len(s.Webhooks) > 0 {
		return text + ". Not simulated: the answers of the webhooks " + display.Printable(display.FirstNames(s.Webhooks, 3)) + "."
	}
	return text + ". Not simulated: webhooks that are not in the files, and quota usage."
}

func (s *Summary) objectCounts() string {
	var text strings.Builder
	optional := func(format string, n int) {
		if n > 0 {
			fmt.Fprintf(&text, format, n)
		}
	}
	fmt.Fprintf(&text, "%s: %d admitted", display.Count(s.Total(), "object", "objects"), s.Admitted)
	optional(" (%d with warnings)", s.Warned)
	optional(" (%d audited)", s.Audited)
	optional(" (%d unchanged, so that no request is sent)", s.Unchanged)
	optional(", %d denied", s.Denied)
	optional(", %d cannot be decided", s.Undecided)
	optional(", %d excepted", s.Excepted)
	optional(", %d with existing findings", s.Existing)
	return text.String()
}

// podsLine is empty if there is nothing to say about Pods that do not count.
func (s *Summary) podsLine() string {
	p := s.Pods
	if p.Checked == 0 || !s.settings.Pods && p.Denied+p.Undecided == 0 {
		return ""
	}
	line := fmt.Sprintf("Pods of %s: %d denied", display.Count(p.Checked, "workload", "workloads"), p.Denied)
	if p.Undecided > 0 {
		line += fmt.Sprintf(", %d cannot be decided", p.Undecided)
	}
	if !s.settings.Pods && p.Denied+p.Undecided > s.awaitedPods {
		line += ". With --pods they change the exit status"
	}
	return line + ".\n"
}

// skippedNouns has the singular and the plural for each reason.
var skippedNouns = map[repository.Reason][2]string{
	repository.NoObjects:       {"file without objects", "files without objects"},
	repository.Ignored:         {"git-ignored path", "git-ignored paths"},
	repository.Excluded:        {"excluded path", "excluded paths"},
	repository.Unlisted:        {"unlisted file", "unlisted files"},
	repository.NotATemplate:    {"manifest beside a chart", "manifests beside charts"},
	repository.Undeployed:      {"undeployed file", "undeployed files"},
	repository.Unused:          {"unused component or library chart", "unused components or library charts"},
	repository.NotBuilt:        {"unbuilt file", "unbuilt files"},
	repository.BrokenLink:      {"broken symlink", "broken symlinks"},
	repository.LinkedDirectory: {"symlink to a directory", "symlinks to directories"},
	repository.Encrypted:       {"encrypted file", "encrypted files"},
	repository.Helmfile:        {"helmfile", "helmfiles"},
	repository.OtherSnapshot:   {"file of another snapshot", "files of other snapshots"},
}

// skippedText counts what is skipped, to continue a sentence. It is empty if there is nothing.
func (s *Summary) skippedText() string {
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
	switch len(parts) {
	case 0:
		return ""
	case 1:
		return ", " + parts[0] + " skipped"
	}
	return ". Skipped: " + strings.Join(parts, ", ")
}

// briefLines is the length of the summary in text output, without --verbose.
const briefLines = 10

// lineCounts has the number of lines of each kind that a summary writes out.
type lineCounts struct{ unchecked, reasons, warnings, assumptions, causes int }

func (s *Summary) allLines() lineCounts {
	all := lineCounts{warnings: len(s.Warnings), assumptions: len(s.Assumptions)}
	for _, group := range s.uncheckedGroups() {
		all.unchecked++
		all.reasons += len(s.reasonLines(group))
	}
	if s.Causes.total() > fewFindings {
		all.causes = min(len(s.Causes), maxCauses)
	}
	return all
}

// Brief is like String, but only counts what does not fit in briefLines.
func (s *Summary) Brief() string {
	shown := s.allLines()
	excess := strings.Count(s.text(shown), "\n") + 1 - briefLines
	if s.settings.Verbose {
		excess = 0
	}
	// The findings above the summary have their causes, so that table goes first.
	if excess > 0 && shown.causes > 0 {
		excess -= shown.causes + 1
		shown.causes = 0
	}
	// countRest replaces the last lines of a kind with one that counts them.
	countRest := func(lines *int) {
		if replaced := min(excess+1, *lines); replaced > 1 {
			*lines -= replaced
			excess -= replaced - 1
		}
	}
	countRest(&shown.assumptions)
	dropped := min(max(excess, 0), shown.reasons)
	shown.reasons -= dropped
	excess -= dropped
	countRest(&shown.warnings)
	countRest(&shown.unchecked)
	return s.text(shown)
}
