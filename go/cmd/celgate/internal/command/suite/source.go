package suite

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	yamlv3 "go.yaml.in/yaml/v3"
)

// source maps YAML nodes to byte offsets. The parser reports only the line and column where a node starts.
type source struct {
	text       string
	lineStarts []int
	isJSON     bool
	// documents is a sequence of the documents that are not empty.
	documents *yamlv3.Node
}

var (
	yamlLineBreak  = regexp.MustCompile(`\r\n|[\r\n\x{85}\x{2028}\x{2029}]`)
	anchorAndTag   = regexp.MustCompile(`^([&!][^\s,\]}]*(\s|#[^\r\n]*)*)*`)
	quotedScalar   = regexp.MustCompile(`^(?s:"(\\.|[^"\\])*"|'(''|[^'])*')`)
	closingBracket = regexp.MustCompile(`^([\s,]|#[^\r\n]*[\r\n])*[\]}]`)
	blockHeader    = regexp.MustCompile(`^[|>][-+0-9]*`)
	restOfLine     = regexp.MustCompile(`^[^\r\n]*`)
	colon          = regexp.MustCompile(`^\s*:`)
	comma          = regexp.MustCompile(`^\s*, *`)
	whitespace     = regexp.MustCompile(`^\s*`)
)

func parseSource(text string) (*source, error) {
	s := &source{text: text, lineStarts: []int{0}, documents: &yamlv3.Node{Kind: yamlv3.SequenceNode}}
	s.isJSON = json.Valid([]byte(text))
	for _, match := range yamlLineBreak.FindAllStringIndex(text, -1) {
		s.lineStarts = append(s.lineStarts, match[1])
	}
	s.lineStarts = append(s.lineStarts, len(text)) // the parser ends the stream on a new line
	decoder := yamlv3.NewDecoder(strings.NewReader(text))
	for {
		var document yamlv3.Node
		err := decoder.Decode(&document)
		if errors.Is(err, io.EOF) {
			return s, nil
		}
		if err != nil {
			return nil, fmt.Errorf("the edited file would be invalid: %w", err)
		}
		if root := document.Content[0]; root.Tag != "!!null" {
			s.documents.Content = append(s.documents.Content, root)
		}
	}
}

// skip returns the offset after a pattern, or the same offset if the pattern does not match there.
func (s *source) skip(pattern *regexp.Regexp, offset int) int {
	return offset + len(pattern.FindString(s.text[offset:]))
}

// start returns the offset of a node, including its anchor and tag.
func (s *source) start(node *yamlv3.Node) int {
	offset := s.lineStarts[node.Line-1]
	for range node.Column - 1 {
		_, size := utf8.DecodeRuneInString(s.text[offset:])
		offset += size
	}
	return offset
}

// end returns the offset after the last character of a node.
func (s *source) end(node *yamlv3.Node) int {
	offset := s.skip(anchorAndTag, s.start(node))
	switch {
	case node.Kind == yamlv3.AliasNode:
		return offset + len("*") + len(node.Value)
	case isFlow(node) && len(node.Content) == 0:
		return s.skip(closingBracket, offset+1)
	case isFlow(node):
		return s.skip(closingBracket, s.end(lastChild(node)))
	case len(node.Content) > 0:
		return s.end(lastChild(node))
	case node.Style&(yamlv3.SingleQuotedStyle|yamlv3.DoubleQuotedStyle) != 0:
		return s.skip(quotedScalar, offset)
	case isBlockScalar(node):
		return s.skip(restOfLine, s.skipWords(node.Value, s.skip(restOfLine, offset)))
	}
	return s.skipWords(node.Value, offset)
}

// skipWords returns the end of an unquoted scalar, whose text differs from its value only in white space.
func (s *source) skipWords(value string, offset int) int {
	rest := s.text[offset:]
	for word := range strings.FieldsSeq(value) {
		rest = strings.TrimPrefix(strings.TrimLeftFunc(rest, unicode.IsSpace), word)
	}
	return len(s.text) - len(rest)
}

func isFlow(node *yamlv3.Node) bool { return node.Style&yamlv3.FlowStyle != 0 }

func isBlockScalar(node *yamlv3.Node) bool {
	return node.Style&(yamlv3.LiteralStyle|yamlv3.FoldedStyle) != 0
}

func lastChild(node *yamlv3.Node) *yamlv3.Node { return node.Content[len(node.Content)-1] }

// childIndex returns the index in Content of a list element or of a field's value, or -1. It does not follow aliases
// or merge keys, because their targets are shared.
func childIndex(node *yamlv3.Node, step any) int {
	if index, ok := step.(int); ok && node.Kind == yamlv3.SequenceNode && index < len(node.Content) {
		return index
	}
	for i := 0; node.Kind == yamlv3.MappingNode && i < len(node.Content); i += 2 {
		if node.Content[i].Value == step {
			return i + 1
		}
	}
	return -1
}
