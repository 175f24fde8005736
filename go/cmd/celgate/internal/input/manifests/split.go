package manifests

import (
	"bytes"
	"errors"
	"io"
	"iter"
)

// Chunk is the text between two separators of a YAML stream.
type Chunk struct {
	Text []byte
	// Line is where the text begins, and ContentLine its first line that is neither blank nor a comment.
	Line, ContentLine int
}

// Template returns the path in the line "# Source:" of Helm's output, or "".
func (c Chunk) Template() string {
	if source := helmSource.FindSubmatch(c.Text); source != nil {
		return string(source[1])
	}
	return ""
}

// Split is for a tool that decodes documents in another way than kubectl. It ends at the first error.
func Split(text []byte) iter.Seq2[Chunk, error] {
	return func(yield func(Chunk, error) bool) {
		chunks := newSplitter(bytes.NewReader(text))
		aliases := &AliasLimit{}
		for {
			chunk, line, err := chunks.next()
			if refusal := aliases.Check(chunk); IsAliasLimit(refusal) {
				err = refusal
			}
			skipped := bytes.Count(chunk[:startOf(chunk)], []byte("\n"))
			if errors.Is(err, io.EOF) || !yield(Chunk{chunk, line, line + skipped}, err) || err != nil {
				return
			}
		}
	}
}
