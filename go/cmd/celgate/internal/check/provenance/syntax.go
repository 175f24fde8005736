package provenance

import (
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

var (
	// vagueSyntax matches the errors for which the YAML parser tells the line of a neighbour, or of rendered text.
	vagueSyntax = regexp.MustCompile(`YAML parse error|unable to parse SM|allowed in this context|not find expected`)
	// withinQuotes matches the further errors that an unclosed quote can cause.
	withinQuotes = regexp.MustCompile(`found unexpected (end of stream|document indicator)|found unknown escape`)
	// trimmedIndent matches an action that removes the line break before its text.
	trimmedIndent = regexp.MustCompile(`^\{\{-.* indent `)
)

// syntaxErrorIn returns the likely lines of a syntax error whose message has no reliable line. They have no text, as
// that may be a part of a password.
func (t *tracer) syntaxErrorIn(documents []*node, message string) []*node {
	isVague := vagueSyntax.MatchString(message)
	if !isVague && !withinQuotes.MatchString(message) {
		return nil
	}
	for _, path := range filesOf(documents) {
		line := unclosedQuote(t.read(path).text)
		if line > 0 && slices.Contains(documents, t.read(path).documentAt(line)) {
			return []*node{{file: path, line: line}}
		}
	}
	for _, document := range documents {
		if wrong := malformed(document); isVague && wrong != nil {
			return lists.Map(wrong, func(n *node) *node { return &node{file: n.file, line: n.line} })
		}
	}
	return nil
}

var (
	// scalarStart captures what precedes the key of a line, the key, and the first character of a quoted scalar or
	// a block scalar.
	scalarStart = regexp.MustCompile(`^([ -]*)(?:([^\s"'#]*):[ \t]+)?(["'|>])`)
	// afterQuote matches what may follow a closing quote.
	afterQuote = regexp.MustCompile(`^[ \t\r]*(?:$|[\n#:,\]}])`)
)

// unclosedQuote returns the first line with a quote that is not closed, or 0. The parser takes the next opening quote
// for its end, so it blames the line of that quote.
func unclosedQuote(text string) int {
	text = replaceActions(text, func(action) (string, bool) { return "", true })
	// Lines are skipped while they are within quotes, or indented more than the key of a block scalar.
	quoteEnd := 0
	blockColumn := -1
	offset := 0
	for i, line := range strings.SplitAfter(text, "\n") {
		start := offset
		offset += len(line)
		column := len(line) - len(strings.TrimLeft(line, " "))
		isInBlock := blockColumn >= 0 && (column > blockColumn || strings.TrimSpace(line) == "")
		if start < quoteEnd || isInBlock {
			continue
		}
		blockColumn = -1
		switch match := scalarStart.FindStringSubmatch(line); {
		case match == nil:
		case match[3] == `"` || match[3] == "'":
			quoteEnd = endOfQuote(text, start+len(match[0])-1)
			if quoteEnd < 0 || !afterQuote.MatchString(text[quoteEnd:]) {
				return i + 1
			}
		case match[2] == "":
			blockColumn = column
		case !hasYAML(match[2]):
			blockColumn = len(match[1])
		}
	}
	return 0
}

// endOfQuote returns the offset after the quote that closes the one at an offset, or -1.
func endOfQuote(text string, start int) int {
	quote := text[start]
	for at := start + 1; at < len(text); at++ {
		isEscape := quote == '"' && text[at] == '\\' || quote == '\'' && strings.HasPrefix(text[at:], "''")
		if isEscape {
			at++
		} else if text[at] == quote {
			return at + 1
		}
	}
	return -1
}

// hasYAML reports whether a build parses the block scalar of a key.
func hasYAML(key string) bool { return key == "patch" || key == "values" }

// malformed returns the first line below a node that does not fit its neighbours, or the two of which one is wrong.
func malformed(n *node) []*node {
	children := lists.Filter(n.children, func(child *node) bool {
		return !child.isFlow && (!child.isAction() || indent.MatchString(child.written))
	})
	hasKey := func(n *node) bool { return n.key != "" && !n.isFlow }
	isCollection := slices.ContainsFunc(children, hasKey)
	for i, child := range children {
		before := children[max(i-1, 0)]
		lacksKey := isCollection && !hasKey(child) && !child.isAction()
		inner := slices.IndexFunc(child.children, hasKey)
		isScalarWithKeys := inner >= 0 && child.written != "" && !child.isBlockScalar()
		switch {
		case lacksKey, trimmedIndent.MatchString(child.written):
			return []*node{child}
		case !isAligned(before, child):
			return misaligned(n, children, i)
		case isScalarWithKeys && (i == 0 || before.written == ""): // the scalar may have moved out instead
			return []*node{child.children[inner], child}
		case isScalarWithKeys:
			return []*node{child.children[inner]}
		case !child.isBlockScalar() || hasYAML(child.key):
			if found := malformed(child); found != nil {
				return found
			}
		}
	}
	return nil
}

// isAligned reports whether two nodes can be siblings.
func isAligned(a, b *node) bool {
	isSameKind := a.key == "" || b.key == "" || (a.key == element) == (b.key == element)
	return a.column == b.column && isSameKind
}

// misaligned returns the lines to blame if the child at an index is not aligned with the one before it.
func misaligned(parent *node, children []*node, index int) []*node {
	before := children[index-1]
	child := children[index]
	usualColumn := parent.column + 2
	switch {
	case before.column > usualColumn: // the first child has moved in, or the parent has moved out
		return []*node{children[0], parent}
	case child.column == before.column:
		return []*node{child, parent}
	case index > 1 || child.column != usualColumn:
		return []*node{child}
	}
	return []*node{before}
}
