package manifests

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	yamlv3 "go.yaml.in/yaml/v3"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// maxDocument bounds the memory for a document. kube-apiserver accepts objects of 3 MiB.
const maxDocument = 64 << 20

var errTooLarge = fmt.Errorf("the document is larger than %d MiB", maxDocument>>20)

// splitter separates the documents of a stream.
type splitter struct {
	lines *bufio.Reader
	// line is the number of the next line.
	line int
	done bool
}

func newSplitter(stream io.Reader) *splitter {
	buffered := bufio.NewReader(stream)
	return &splitter{lines: bufio.NewReader(transform.NewReader(buffered, decoder(buffered))), line: 1}
}

// decoder returns the decoder to UTF-8. Windows writes UTF-16, mostly with a byte-order mark.
func decoder(stream *bufio.Reader) transform.Transformer {
	start, _ := stream.Peek(2)
	if len(start) == 2 {
		switch {
		case start[0] == 0 && start[1] != 0:
			return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder()
		case start[0] != 0 && start[1] == 0:
			return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewDecoder()
		}
	}
	return unicode.BOMOverride(transform.Nop)
}

// next returns the text up to the next separator, and the number of its first line. Lines end with \n.
func (s *splitter) next() (text []byte, first int, err error) {
	if s.done {
		return nil, s.line, io.EOF
	}
	first = s.line
	var chunk bytes.Buffer
	for {
		line, err := s.readLine(maxDocument - chunk.Len())
		if errors.Is(err, io.EOF) {
			s.done = true
		} else if err != nil {
			s.done = true
			return nil, s.line, err
		}
		s.line++
		if after, ok := bytes.CutPrefix(line, []byte("---")); ok {
			after = bytes.TrimSpace(after)
			if len(after) == 0 || after[0] == '#' {
				return chunk.Bytes(), first, nil
			}
			// kubectl rejects a document that begins on the separator's line.
			s.done = true
			return nil, s.line - 1, errors.New("invalid Yaml document separator: the line has text after ---")
		}
		chunk.Write(line)
		if s.done {
			return chunk.Bytes(), first, nil
		}
	}
}

// readLine reads a line that ends with \n, \r\n or \r, and returns it with \n. The last line may have no end.
func (s *splitter) readLine(limit int) ([]byte, error) {
	var line []byte
	for {
		c, err := s.lines.ReadByte()
		if err != nil {
			return line, err
		}
		if c == '\r' {
			if next, err := s.lines.Peek(1); err == nil && next[0] == '\n' {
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

// LinesOf returns the 1-based lines on which the items of the list in field begin, or nil if the text cannot be parsed.
func LinesOf(text []byte, field string) []int {
	var root yamlv3.Node
	if yamlv3.Unmarshal(text, &root) != nil || len(root.Content) == 0 {
		return nil
	}
	list := root.Content[0].Content
	for i := 0; i+1 < len(list); i += 2 {
		if list[i].Value != field {
			continue
		}
		lines := make([]int, len(list[i+1].Content))
		for item, node := range list[i+1].Content {
			lines[item] = node.Line
		}
		return lines
	}
	return nil
}

// Normalize returns text in UTF-8 whose lines end with \n.
func Normalize(text []byte) ([]byte, error) {
	if utf8.Valid(text) && bytes.IndexByte(text, '\r') < 0 && bytes.IndexByte(text, 0) < 0 {
		return bytes.TrimPrefix(text, []byte("\ufeff")), nil
	}
	lines := newSplitter(bytes.NewReader(text))
	var normal []byte
	for {
		line, err := lines.readLine(maxDocument)
		normal = append(normal, line...)
		if errors.Is(err, io.EOF) {
			return normal, nil
		}
		if err != nil {
			return nil, err
		}
	}
}
