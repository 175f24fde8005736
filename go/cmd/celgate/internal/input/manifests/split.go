package manifests

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"iter"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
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

// maxDocument bounds the memory for a document. kube-apiserver accepts objects of 3 MiB.
const maxDocument = 64 << 20

var errTooLarge = fmt.Errorf("the document is larger than %d MiB", maxDocument>>20)

// errSeparator is for a document that begins on the separator's line, which kubectl rejects.
var errSeparator = errors.New("invalid Yaml document separator: the line has text after ---")

// inUTF8 returns a reader that converts a stream to UTF-8. Windows writes UTF-16, mostly with a byte-order mark.
func inUTF8(stream io.Reader) *bufio.Reader {
	buffered := bufio.NewReader(stream)
	decoder := unicode.BOMOverride(transform.Nop)
	switch start, _ := buffered.Peek(2); {
	case len(start) < 2:
	case start[0] == 0 && start[1] != 0:
		decoder = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder()
	case start[0] != 0 && start[1] == 0:
		decoder = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewDecoder()
	}
	return bufio.NewReader(transform.NewReader(buffered, decoder))
}

// chunksOf returns the texts between the separators of a stream, without ContentLine. Lines end with \n. It ends at the
// first error, which comes with its Line.
func chunksOf(stream io.Reader) iter.Seq2[Chunk, error] {
	return func(yield func(Chunk, error) bool) {
		lines := inUTF8(stream)
		chunk := Chunk{Line: 1}
		for number := 1; ; number++ {
			line, err := readLine(lines, maxDocument-len(chunk.Text))
			isLast := errors.Is(err, io.EOF)
			if err != nil && !isLast {
				yield(Chunk{Line: number}, err)
				return
			}
			after, isSeparator := bytes.CutPrefix(line, []byte("---"))
			if !isSeparator {
				chunk.Text = append(chunk.Text, line...)
			} else if rest := bytes.TrimSpace(after); len(rest) > 0 && rest[0] != '#' {
				yield(Chunk{Line: number}, errSeparator)
				return
			}
			if isSeparator || isLast {
				if !yield(chunk, nil) || isLast {
					return
				}
				chunk = Chunk{Line: number + 1}
			}
		}
	}
}

// readLine reads a line that ends with \n, \r\n or \r, and returns it with \n. The last line may have no end.
func readLine(r *bufio.Reader, limit int) ([]byte, error) {
	var line []byte
	for {
		c, err := r.ReadByte()
		if err != nil {
			return line, err
		}
		if c == '\r' {
			if next, err := r.Peek(1); err == nil && next[0] == '\n' {
				continue
			}
			c = '\n'
		}
		line = append(line, c)
		if c == '\n' {
			return line, nil
		}
		if len(line) > limit {
			return nil, errTooLarge
		}
	}
}

// Normalize returns text in UTF-8 whose lines end with \n.
func Normalize(text []byte) ([]byte, error) {
	if utf8.Valid(text) && bytes.IndexByte(text, '\r') < 0 && bytes.IndexByte(text, 0) < 0 {
		return bytes.TrimPrefix(text, []byte("\ufeff")), nil
	}
	lines := inUTF8(bytes.NewReader(text))
	var normal []byte
	for {
		line, err := readLine(lines, maxDocument)
		normal = append(normal, line...)
		if errors.Is(err, io.EOF) {
			return normal, nil
		}
		if err != nil {
			return nil, err
		}
	}
}
