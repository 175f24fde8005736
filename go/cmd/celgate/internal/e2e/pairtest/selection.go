package pairtest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Pair is two commits of a repository.
type Pair struct {
	Theme, Remote string
	Old, New      Files
}

// Pad adds so many objects to both commits that celgate checks only those that the change can affect.
func (p Pair) Pad(file, namespace string) {
	var text strings.Builder
	for n := range 101 {
		fmt.Fprintf(&text, "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: filler-%d, namespace: %s}}\n", n, namespace)
	}
	p.Old[file] = text.String()
	p.New[file] = text.String()
}

// CompareSelections checks CELGATE_COMMITS pairs with and without --full. By default, each theme has one.
func CompareSelections(t *testing.T, themes int, generate func(seed uint64, number int) Pair) {
	Need(t, "test-selection", "CELGATE_COMMAND")
	counts := make([]map[string]int, Number(t, "CELGATE_COMMITS", themes))
	t.Cleanup(func() { LogSums(t, counts) })
	for n := range counts {
		p := generate(Seed(t), n)
		t.Run(fmt.Sprint(n, "-", p.Theme), func(t *testing.T) {
			t.Parallel()
			counts[n] = compareSelection(NewRepository(t, p.Remote, p.Old, p.New), fmt.Sprint("--strict=", n/themes%2 == 0))
		})
	}
}

func compareSelection(r *Repository, flag string) (counts map[string]int) {
	selective := r.outcome(flag)
	full := r.outcome(flag, "--full")
	if selective.status != full.status {
		r.Errorf("with %s, the exit status is %d, but %d with --full", flag, selective.status, full.status)
	}
	without := func(all, others []string) []string {
		return lists.Filter(all, func(text string) bool { return !slices.Contains(others, text) })
	}
	if !slices.Equal(selective.news, full.news) {
		r.Errorf("only the selective check has %.1000s, and only --full has %.1000s", without(selective.news, full.news), without(full.news, selective.news))
	}
	counts = map[string]int{
		"pairs": 1, fmt.Sprint("exit status ", full.status): 1,
		"results compared": len(full.news), "results that only --full has": full.total - selective.total,
	}
	if full.total > 100 {
		counts["pairs with more than 100 objects"]++
	}
	if r.Failed() {
		counts["pairs that differ"]++
	}
	return counts
}

// outcome is what a check reports. news has the results, except for unchanged objects without a new finding.
type outcome struct {
	status, total int
	news          []string
}

func (r *Repository) outcome(flags ...string) outcome {
	text, status := r.Check(append(flags, "--output=json")...)
	var output struct{ Results []json.RawMessage }
	if err := json.Unmarshal([]byte(text), &output); err != nil {
		r.Fatalf("celgate exits with %d, and has no JSON output: %s", status, err)
	}
	o := outcome{status: status, total: len(output.Results)}
	for _, text := range output.Results {
		var result struct {
			Decision string
			Existing bool
			Warnings []string
			Effect   struct{ Type string }
		}
		if err := json.Unmarshal(text, &result); err != nil {
			r.Fatal(err)
		}
		if result.Effect.Type != "unchanged" || !result.Existing && (result.Decision != "admitted" || len(result.Warnings) > 0) {
			o.news = append(o.news, strings.Join(strings.Fields(string(text)), " "))
		}
	}
	return o
}
