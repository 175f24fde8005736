package provenance

import (
	"regexp"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// maxExcerpt is the number of bytes above which a line is not shown.
const maxExcerpt = 80

var (
	// wordStart matches what an excerpt has before its word: the dashes of lists, and a key. Anything else could be another value.
	wordStart = regexp.MustCompile(`(?:^|[{\[,] *)((?:- +)*(?:["']?[\w./-]+["']?: +)?["']?)$`)
	// wordEnd matches what follows a whole word. An excerpt keeps the first group.
	wordEnd = regexp.MustCompile(`^(?:(["']?:)|(["']?)(?:[\s,}\]]|$))`)
)

// mark sets the excerpt of a source to a word of its line, with the word's key. It does nothing if a line has the word twice.
func mark(source *diagnosis.Source, line, word string, hidden *secrets.Values) {
	line = strings.TrimSpace(line)
	var excerpts []string
	for end := 0; word != "" && len(excerpts) < 2; {
		found := strings.Index(line[end:], word)
		if found < 0 {
			break
		}
		start := end + found
		end = start + len(word)
		window := max(start-maxExcerpt, 0)
		before := wordStart.FindStringSubmatch(line[window:start])
		after := wordEnd.FindStringSubmatch(line[end:])
		if before == nil || after == nil {
			continue
		}
		excerpt := before[1] + word + after[1] + after[2]
		if len(before[1]) < start {
			excerpt = "… " + excerpt
		}
		excerpts = append(excerpts, excerpt)
	}
	if len(excerpts) != 1 || len(excerpts[0]) > maxExcerpt {
		return
	}
	if excerpt := excerpts[0]; display.Printable(secrets.HideInURLs(hidden.Hide(excerpt))) == excerpt {
		source.Excerpt = excerpt
		source.Marked = word
	}
}
