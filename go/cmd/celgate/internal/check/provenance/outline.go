package provenance

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// A word is a key or a scalar. It has quotes, or ends at the first delimiter outside an action or a variable.
const (
	actionPattern   = `\{\{[^{}]*\}\}`
	variablePattern = `\$\{[^{}]*\}`
	quotedPattern   = `"(?:` + actionPattern + `|[^"\\]|\\.)*"|'(?:[^']|'')*'`
	blockPattern    = `((?:` + actionPattern + `|.)+?)\s*(?::\s|:$|\s#|$)`
	flowPattern     = `((?:` + actionPattern + `|` + variablePattern + `|.)+?)\s*(?::\s|:$|\s#|[,}\]]|$)`
)

var (
	blockWord = regexp.MustCompile(`^(?:(` + quotedPattern + `)|` + blockPattern + `)`)
	flowWord  = regexp.MustCompile(`^(?:(` + quotedPattern + `)|` + flowPattern + `)`)
	// indent captures the column at which an action inserts its text.
	indent = regexp.MustCompile(`^\{\{[^}]*indent +(\d{1,3})`)
)

// maxTokens limits the time and memory for one file. It is enough for about 10 MB of ordinary manifests.
const maxTokens = 2_000_000

// outline returns the documents of a text, of which each named template is one. Unlike a YAML parser it accepts
// anything: it reads templates and files with syntax errors, and takes block scalars for YAML, as inline patches and
// values are. A text that is too large has one empty document.
func outline(file, text string) (documents []*node) {
	var s scanner
	tokens := 0
	for i, line := range strings.Split(withoutSilentActions(text), "\n") {
		isSeparator := strings.HasPrefix(line, "---")
		isNextJSON := i > 0 && len(s.flows) == 0 && s.current.written == "{" && s.current.parent == nil &&
			strings.HasPrefix(line, "{")
		if i == 0 || isSeparator || isNextJSON {
			s = scanner{current: &node{file: file, line: i + 1, column: -2}}
			documents = append(documents, s.current)
			tokens++
		}
		for at := 0; at < len(line) && !isSeparator && tokens <= maxTokens; tokens++ {
			at += s.scan(node{file: file, line: i + 1, column: at, isFlow: len(s.flows) > 0}, line[:at], line[at:])
		}
		if tokens > maxTokens {
			return outline(file, "")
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
		return len(rest) - len(strings.TrimLeft(rest, " \t:"))
	case rest[0] == '#':
		return len(rest)
	case rest[0] == '&':
		anchor, _, _ := strings.Cut(rest, " ")
		return len(anchor)
	case n.isFlow && rest[0] == ',':
		s.current = s.flows[last]
	case n.isFlow && (rest[0] == '}' || rest[0] == ']'):
		s.current = s.flows[last]
		s.flows = s.flows[:last]
	case n.isFlow && n.column <= s.flows[0].column: // the bracket was in a script or a text
		s.flows = nil
		return 0
	case n.isFlow && s.current == s.flows[last] && s.current.written == "[" && s.current.depth < maxDepth:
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
		if strings.TrimRight(before, " -") != "" {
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
	if !n.isFlow && strings.TrimRight(before, " \t\r") == "" {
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
	if child := s.current.add(n); child.depth <= maxDepth {
		s.current = child
	}
}

// holder returns the node or ancestor to which a column belongs. A list may be in the column of its key.
func (n *node) holder(column int, isList bool) *node {
	for n.column > column || n.column == column && (!isList || n.key == element || n.written != "") {
		n = n.parent
	}
	return n
}

// parameterKey matches a key in the name of a Helm parameter, in which a backslash escapes a dot.
var parameterKey = regexp.MustCompile(`(?:\\+.|[^.\[\]\\])+`)

// expandPath gives an operation of a JSON patch, or a Helm parameter of Argo CD, the keys that its path stands for.
func (n *node) expandPath() {
	switch {
	case n.isParameter() && n.has("name") && n.has("value"):
		name := n.get("name")
		value := n.get("value")
		keys := parameterKey.FindAllString(strings.ReplaceAll(name.value, `\\`, `\`), maxDepth)
		if len(keys) == 0 {
			return
		}
		// The parameter keeps its own fields, as they can be wrong, too.
		last := n.addPath(lists.Map(keys, func(key string) string { return strings.ReplaceAll(key, `\`, "") }), name)
		last.line = value.line
		last.lead = value.lead
		last.value = value.value
		last.written = value.written
	case n.get("op").value != "" && strings.Contains(n.get("path").value, "/"):
		path := n.get("path")
		value := n.get("value")
		last := n.addPath(strings.SplitN(path.value, "/", maxDepth)[1:], path)
		value.key = last.key // the value takes the place of the last key
		value.parent = last.parent
		value.namedBy = path
		last.key = ""
	}
}

// addPath adds nested keys, and returns the innermost.
func (n *node) addPath(keys []string, path *node) *node {
	for _, key := range keys {
		if strings.Trim(key, "0123456789-") == "" {
			key = element
		}
		key = strings.ReplaceAll(key, "~1", "/")
		n = n.add(node{file: path.file, line: path.line, key: key, namedBy: path, isFlow: true})
	}
	return n
}
