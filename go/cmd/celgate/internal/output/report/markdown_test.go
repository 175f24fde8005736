package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
)

func markdownOf(t *testing.T, summary string, results ...Result) string {
	var out strings.Builder
	w := NewMarkdown(&out)
	for _, r := range results {
		if err := w.Add(redact.Hide(r, nil)); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(redact.Hide(Summary{Full: summary}, nil)); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestMarkdownFitsIntoAComment(t *testing.T) {
	for _, text := range []string{"a", strings.Repeat("<\x00 ", 100), strings.Repeat("\x00", 30_000), strings.Repeat("```\n", 2000)} {
		var results []Result
		for i := range min(5000, 1_000_000/len(text)) {
			change := &Change{Type: Effects[1+i%4], Object: fmt.Sprint(i, text), Fields: slices.Repeat([]string{"+ " + text}, 2)}
			results = append(results, Result{Level: Warning, Title: text, Text: Say(text), Change: change})
		}
		results = append(results, Result{Level: Error, Title: "the error", Change: &Change{Type: deployment.Deleted, Object: "the deletion"}})
		got := markdownOf(t, text, results...)
		if len(got) > 65_536 || strings.Count(got, "<details") != strings.Count(got, "</details>") {
			t.Errorf("%.9q: %d bytes, or a block is not closed", text, len(got))
		}
		for _, want := range []string{"the error", "the deletion", "Cut to fit"} {
			if !strings.Contains(got, want) {
				t.Errorf("%.9q: %q is missing", text, want)
			}
		}
	}
}

func TestMarkdownHasUserTextOnlyAsCode(t *testing.T) {
	const text = "</code><img>\n\n```\n@team | [a](b)\r```\r@team\n::error::"
	got := markdownOf(t, text, Result{Level: Error, Title: text, Text: Say(text),
		Change: &Change{Type: deployment.Updated, Object: text, Where: text, Fields: []string{"  ```", "+ " + text}}})
	inFence := false
	for line := range strings.Lines(got) {
		if at := strings.Index(line, "```"); at >= 0 && at < 4 {
			inFence = !inFence
		}
		outside := strings.ReplaceAll(line, code(text), "")
		if !inFence && (strings.Contains(line, "<img") || strings.Contains(outside, "@")) || strings.HasPrefix(line, "::") || strings.Contains(line, "\r") {
			t.Errorf("not escaped: %q", line)
		}
	}
}
