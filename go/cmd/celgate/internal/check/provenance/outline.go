package provenance

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// node is a document, an entry of a map, an element of a list, or a line without a key.
type node struct {
	file                string
	line, column, depth int
	// lead is the line up to the value, and written is the value with its quotes.
	key, value, lead, written string
	parent                    *node
	children                  []*node
	// namedBy is set for a key that is part of a path, as in a JSON patch.
	namedBy *node
	isFlow  bool
}

// element is the key of a list's elements.
const element = "-"

func (n *node) add(child node) *node {
	child.parent = n
	child.depth = n.depth + 1
	if child.depth < 200 { // this bounds recursion
		n.children = append(n.children, &child)
	}
	return &child
}

// get returns an empty node if the key is missing.
func (n *node) get(key string) *node {
	if at := slices.IndexFunc(n.children, func(child *node) bool { return child.key == key }); at >= 0 {
		return n.children[at]
	}
	return &node{}
}

// all returns a node and its descendants, without those that are skipped. skips may be nil.
func (n *node) all(skips func(*node) bool) []*node {
	found := []*node{n}
	for _, child := range n.children {
		if skips == nil || !skips(child) {
			found = append(found, child.all(skips)...)
		}
	}
	return found
}

func (n *node) isAction() bool { return n.key == "" && strings.HasPrefix(n.written, "{{") }

var (
	// silent matches the actions of a template that have no output.
	silent = regexp.MustCompile(`(?s)\{\{-?\s*(/\*.*?\*/|(if|else|with|range|end|define)\b|\$\w+ *:?=).*?\}\}`)
	indent = regexp.MustCompile(`^\{\{[^}]*indent +(\d{1,3})`)
	// A word is a key or a scalar.
	blockWord = regexp.MustCompile(quotedOr + `.)+?)\s*(?::\s|:$|\s#|$))`)
	flowWord  = regexp.MustCompile(quotedOr + `\$\{[^}]*\}|.)+?)\s*(?::\s|:$|\s#|[,}\]]|$))`)
)

const quotedOr = `^(?:("(?:\{\{[^}]*\}\}|[^"\\]|\\.)*"|'(?:[^']|'')*')|((?:\{\{[^}]*\}\}|`

// outline returns the documents of a text, of which each named template is one. Unlike a YAML parser it accepts anything:
// it reads templates and files with syntax errors, and takes block scalars for YAML, as inline patches and values are.
func outline(file, text string) (documents []*node) {
	text = silent.ReplaceAllStringFunc(text, func(action string) string {
		return strings.Repeat("---", strings.Count(action, `define "`)) + strings.Repeat("\n", strings.Count(action, "\n"))
	})
	var s scanner
	for i, line := range strings.Split(text, "\n") {
		if i == 0 || strings.HasPrefix(line, "---") {
			s = scanner{current: &node{file: file, line: i + 1, column: -2}}
			documents = append(documents, s.current)
		}
		for at := 0; at < len(line) && !strings.HasPrefix(line, "---"); {
			at += s.scan(node{file: file, line: i + 1, column: at, isFlow: len(s.flows) > 0}, line[:at], line[at:])
		}
	}
	for _, document := range documents {
		for _, n := range document.all(nil) {
			n.expandPath()
		}
	}
	return documents
}

type scanner struct {
	current *node
	// flows are the nodes with an open bracket.
	flows []*node
}

// scan reads the first token in the rest of a line, and returns its length. The token may become the node.
func (s *scanner) scan(n node, before, rest string) int {
	last := len(s.flows) - 1
	switch {
	case strings.Contains(" \t:", rest[:1]):
	case rest[0] == '#':
		return len(rest)
	case rest[0] == '&':
		return strings.Index(rest+" ", " ")
	case n.isFlow && strings.Contains(",}]", rest[:1]):
		s.current = s.flows[last]
		s.flows = s.flows[:last+strings.Count(rest[:1], ",")]
	case n.isFlow && n.column <= s.flows[0].column: // the bracket was in a script or a text
		s.flows = nil
		return 0
	case n.isFlow && s.current == s.flows[last] && s.current.written == "[":
		s.open(n, element, "…")
		return 0
	case rest[0] == '[' || rest[0] == '{' && !strings.HasPrefix(rest, "{{"):
		s.current.written = rest[:1]
		s.flows = append(s.flows, s.current)
	case rest == element || strings.HasPrefix(rest, "- "):
		s.open(n, element, element)
	case n.isFlow:
		return s.scanWord(n, before, rest, flowWord)
	default:
		return s.scanWord(n, before, rest, blockWord)
	}
	return 1
}

func (s *scanner) scanWord(n node, before, rest string, pattern *regexp.Regexp) int {
	word := cmp.Or(pattern.FindStringSubmatch(rest)[1:]...)
	if strings.HasPrefix(strings.TrimLeft(rest[len(word):], " "), ":") {
		if strings.TrimLeft(before, " -") != "" {
			before = "… "
		}
		s.open(n, strings.Trim(word, `"'`), strings.TrimLeft(before, " ")+word+":")
		return len(word)
	}
	owner := s.current
	if argument := indent.FindStringSubmatch(word); argument != nil {
		n.column, _ = strconv.Atoi(argument[1]) // it has only digits
		before = ""
	}
	if !n.isFlow && strings.TrimSpace(before) == "" {
		owner = owner.holder(n.column, strings.HasPrefix(word, "{{")).add(n)
	}
	owner.value = strings.Trim(word, `"'`)
	owner.written = word
	return len(word)
}

// open adds a key or an element.
func (s *scanner) open(n node, key, lead string) {
	n.key = key
	n.lead = lead
	if !n.isFlow {
		s.current = s.current.holder(n.column, key == element)
	}
	s.current = s.current.add(n)
}

// holder returns the node or ancestor to which a column belongs. A list may be in the column of its key.
func (n *node) holder(column int, isList bool) *node {
	for n.column > column || n.column == column && (!isList || n.key == element || n.written != "") {
		n = n.parent
	}
	return n
}

// expandPath gives an operation of a JSON patch, or a Helm parameter of Argo CD, the keys that its path stands for.
func (n *node) expandPath() {
	path := n.get("path")
	keys := strings.Split(path.value, "/")[1:]
	if n.key == element && n.parent.key == "parameters" {
		path = n.get("name")
		keys = strings.FieldsFunc(path.value, func(r rune) bool { return strings.ContainsRune(".[]", r) })
	} else if n.get("op").value == "" || len(keys) == 0 {
		return
	}
	value := n.get("value")
	for _, key := range keys {
		if strings.Trim(key, "0123456789-") == "" {
			key = element
		}
		n = n.add(node{file: path.file, line: path.line, key: strings.ReplaceAll(key, "~1", "/"), namedBy: path, isFlow: true})
	}
	value.key = n.key // the value takes the place of the last key
	value.parent = n.parent
	value.namedBy = path
	n.key = ""
}
