package findings

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/jsontree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

const failedBuilds = "kustomizations or charts that cannot be built"

// undecidedTexts follow the number of objects that cannot be decided. They are the names in the JSON field causes.
var undecidedTexts = map[cause.Cause]string{
	cause.NoCRD:           "of kinds without a CRD: add the CRDs with --with or a snapshot, or use --skip-unknown",
	cause.UnknownKind:     "of kinds or versions that the server does not have",
	cause.UnknownObject:   "depending on unknown objects: add these with --with or a snapshot",
	cause.UnknownVariable: "depending on variables: give values under `variables` in celgate.yaml",
	cause.Encrypted:       "depending on encrypted data",
	cause.Unreadable:      "unreadable: correct the files, or use --exclude",
	cause.BuildFailed:     failedBuilds,
	cause.NeedsDownload:   failedBuilds,
	cause.NeedsPlugin:     failedBuilds,
}

// causeText returns the cause of a verdict that is not an admission.
func causeText(v *cluster.Response) string {
	v = cmp.Or(v.Remaining, v)
	denial, byPolicy := v.Denial()
	switch {
	case v.Decision == cluster.Undecided:
		return cmp.Or(undecidedTexts[v.Cause], "undecided for other reasons")
	case byPolicy:
		return "denied by policy " + denial.Policy
	case v.TooLarge:
		return "too large for kubectl apply: use --server-side"
	case v.Evaluated.DeniedByPodSecurity:
		return "denied by Pod Security"
	}
	return "rejected by the API server or kubectl"
}

// groupOf returns a text that is the same for verdicts with one cause, so that one correction is likely to apply to all.
func groupOf(v *assessment.Verdict, all bool) string {
	parts := []any{v.Decision, v.Excepted, v.Existing, v.Cause, v.Phase, v.Exceptions, v.Risks}
	parts = append(parts, reasonOf(v.Response), v.ServerWarnings())
	if v.Remaining != nil {
		parts = append(parts, groupOf(assessment.OfResponse(v.Remaining), all))
	}
	for violation := range v.Evaluated.Trace.Violations() {
		if all || !violation.Causes(v1.Deny) {
			parts = append(parts, violation.Policy, violation.Index, withoutObject(v.Response, violation.Message))
		}
	}
	if showsPod(v) {
		parts = append(parts, groupOf(v.Pod, all))
	}
	return fmt.Sprintln(parts...)
}

// reasonOf returns why a verdict is no admission, without the object's name.
func reasonOf(v *cluster.Response) any {
	denial, byPolicy := v.Denial()
	switch {
	case v.Cause == cause.NoCRD:
		return nil
	case v.Cause == cause.UnknownVariable:
		return v.Variables
	case v.Entry.Failure != nil:
		return cmp.Or(v.Entry.Failure.Needs, v.Message)
	case byPolicy:
		return []any{denial.Policy, denial.Index, withoutObject(v, denial.Message)}
	case v.Decision != cluster.Denied:
		return v.Message
	case len(v.Findings) > 0 && v.Findings[0].Field != "":
		return lists.Map(v.Findings, func(f diagnosis.Finding) string { return f.Message })
	}
	return withoutObject(v, v.Message)
}

var word = regexp.MustCompile(`[\pL\pN]([\pL\pN_.-]*[\pL\pN])?`)

// withoutObject removes numbers, and the object's own values such as its name and images, from a message. One expression can
// report several causes, and only the rest of its message tells them apart.
func withoutObject(v *cluster.Response, message string) string {
	own := map[string]bool{v.Name: true, v.Namespace: true}
	if v.Entry.Document != nil {
		addWords(own, v.Entry.Document.Object.Object)
	}
	rest := slices.DeleteFunc(word.FindAllString(message, -1), func(found string) bool {
		_, notNumber := strconv.Atoi(found)
		isGenerated := strings.HasSuffix(v.Name, "-") && strings.HasPrefix(found, v.Name)
		return own[found] || notNumber == nil || isGenerated
	})
	return strings.Join(rest, " ")
}

// addWords adds the words in the strings of a decoded JSON value, except for sentences.
func addWords(words map[string]bool, tree any) {
	jsontree.Walk(tree, func(value any) {
		if text, ok := value.(string); ok && !strings.ContainsAny(text, " \n") {
			for _, found := range word.FindAllString(text, -1) {
				words[found] = true
			}
		}
	})
}

// Count is the number of objects or files that have something in common.
type Count struct {
	Name  string `json:"name"`
	Count int    `json:"count"`
}

// counts are in the order of their first occurrence.
type counts []Count

func (c *counts) add(name string) {
	at := slices.IndexFunc(*c, func(count Count) bool { return count.Name == name })
	if at < 0 {
		at = len(*c)
		*c = append(*c, Count{Name: name})
	}
	(*c)[at].Count++
}

func (c counts) total() (total int) {
	for _, count := range c {
		total += count.Count
	}
	return total
}

// sorted returns the largest counts first.
func (c counts) sorted() counts {
	return slices.SortedFunc(slices.Values(c), func(a, b Count) int { return cmp.Or(b.Count-a.Count, cmp.Compare(a.Name, b.Name)) })
}

// table returns a line for each of the largest counts, and one for the rest.
func (c counts) table(limit int) string {
	sorted := slices.SortedStableFunc(slices.Values(c), func(a, b Count) int { return b.Count - a.Count })
	if len(sorted) > limit {
		rest := counts(sorted[limit-1:])
		sorted = append(sorted[:limit-1], Count{fmt.Sprintf("with %d other causes", len(rest)), rest.total()})
	}
	var text strings.Builder
	for _, count := range sorted {
		fmt.Fprintf(&text, "%6d  %s\n", count.Count, display.Printable(count.Name))
	}
	return text.String()
}
