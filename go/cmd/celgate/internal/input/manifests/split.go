package manifests

import (
	"bytes"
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
		aliases := &AliasLimit{}
		for chunk, err := range chunksOf(bytes.NewReader(text)) {
			if refusal := aliases.Check(chunk.Text); IsAliasLimit(refusal) {
				err = refusal
			}
			chunk.ContentLine = chunk.Line + bytes.Count(chunk.Text[:startOf(chunk.Text)], []byte("\n"))
			if !yield(chunk, err) || err != nil {
				return
			}
		}
	}
}
