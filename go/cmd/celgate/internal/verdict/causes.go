package verdict

import (
	"fmt"
	"slices"
	"strings"
)

// cause groups findings in a summary. It follows their number.
type cause string

// The causes for which objects cannot be decided.
const (
	unknownKinds    cause = "of kinds without a CRD: add the CRDs with --with or a snapshot, or use --skip-unknown"
	wrongKinds      cause = "of kinds or versions that the server does not have"
	unknownObjects  cause = "depending on unknown objects: add these with --with or a snapshot"
	unsetVariables  cause = "depending on variables: " + giveValues
	encryptedData   cause = "depending on encrypted data"
	unreadableFiles cause = "unreadable: correct the files, or use --exclude"
	failedBuilds    cause = "kustomizations or charts that cannot be built"
)

func deniedBy(policy string) cause { return cause("denied by policy " + policy) }

// causeOf returns the cause of a verdict that is not an admission.
func causeOf(v *Verdict) cause {
	denial, byPolicy := v.Denial()
	switch {
	case v.cause != "":
		return v.cause
	case v.Decision == Undecided:
		return "undecided for other reasons"
	case byPolicy:
		return deniedBy(denial.Policy)
	case v.Hint == TooLargeHint:
		return "too large for kubectl apply: use --server-side"
	case strings.Contains(v.Message, "violates PodSecurity"):
		return "denied by Pod Security"
	}
	return "rejected by the API server or kubectl"
}

// LacksDefinition reports whether a verdict is undecided for the lack of a CRD.
func (v *Verdict) LacksDefinition() bool { return v.cause == unknownKinds }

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
		at, *c = len(*c), append(*c, Count{Name: name})
	}
	(*c)[at].Count++
}

func (c counts) total() (total int) {
	for _, count := range c {
		total += count.Count
	}
	return total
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
		fmt.Fprintf(&text, "%6d  %s\n", count.Count, count.Name)
	}
	return text.String()
}
