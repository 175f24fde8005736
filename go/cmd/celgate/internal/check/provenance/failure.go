package provenance

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Pod Security and builds have fields and values only in their texts. Each pattern captures a path and then a value, and
// either may be empty.
var (
	ofPodSecurity = []string{`(privileged|host[A-Z]\w+|runAsUser)=(\w+)`, `\b(hostPath|hostPort)()`, `must not include ()("\w+")`}
	ofBuild       = []string{
		`(?:additional properties '|unknown field "|Go struct field \S*\.)([\w.-]+)()`,
		`at '/([^']*[^/'\d])(?:/\d+)*': (?:got|value must|minimum|maximum|minLength|maxLength|')()`,
		`^(\S+) has a \w+ where it needs()`,
		`[^\[](path):? (?:not found: )?("[^"]+"|\S+:)`,
		`(?:there is no file|not a valid directory:|Unexpected kind:|variable not set [^"]*) ()("[^"]+"|\S+)`,
		`()'([^']+)': .*: no such file`,
		`(chart) cannot be loaded: (\S+:)`,
		`it waits for \w+ [^/\s]+/()([^,\s]+)`,
		`with (name) (\S+) does not match a config`,
		`no matches for Id \S+/()([\w-]+)\.`,
	}
	// namedFile captures the end of a file's path and its line, and namedValue the values at which a template has failed.
	namedFile  = regexp.MustCompile(`((?:[\w.-]+/)?[\w.-]+\.(?:ya?ml|tpl|txt))(?::(\d+)|: cannot unmarshal .*? line (\d+)|: error converting|"\])`)
	namedValue = regexp.MustCompile(`\.Values\.([\w.]+)>:\s+(?:nil pointer|wrong type)`)
	// vagueSyntax matches the errors for which the YAML parser tells the line of a neighbour, or a line of rendered text.
	vagueSyntax = regexp.MustCompile(`YAML parse error|unable to parse SM|are not allowed in this context|not find expected`)
	// trimmedIndent matches an action that removes the line break before its text.
	trimmedIndent = regexp.MustCompile(`^\{\{-.* indent `)
)

// followText mentions the lines for a response whose message is all that tells its cause.
func (t *tracer) followText(v *cluster.Response) {
	patterns := ofPodSecurity
	if v.Entry.Failure != nil {
		patterns = ofBuild
		t.followFailure(v.Message)
	} else if !v.Evaluated.DeniedByPodSecurity {
		return
	}
	for _, pattern := range patterns {
		for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(strings.ReplaceAll(v.Message, `\"`, `"`), maxMentions) {
			c := clue{Finding: diagnosis.Finding{Path: pathOf(match[1]), Value: match[2]}, value: strings.Trim(strings.TrimSuffix(match[2], ":"), `"`)}
			if len(match[0]) <= maxClue && t.hidden.IsPublic(match[1]+" "+c.value) {
				t.mention(t.marked(t.search(c, 0), c)...)
			}
		}
	}
}

// followFailure mentions the line that an error names last, which for Helm is in the innermost template.
func (t *tracer) followFailure(message string) {
	var lines []*node
	documents := slices.Concat(t.inputs, t.above)
	for _, match := range namedFile.FindAllStringSubmatch(message, -1) {
		if paths := lists.Filter(t.built, func(path string) bool { return strings.HasSuffix(path, "/"+match[1]) }); len(paths) == 1 {
			line, _ := strconv.Atoi(match[2] + match[3]) // it is 0 if there is none
			lines = []*node{{file: paths[0], line: line}}[:min(line, 1)]
			documents = t.documents(append(paths, t.templates("_*")...)...)
		}
	}
	if at := slices.IndexFunc(documents, func(n *node) bool { return malformed(n) != nil }); at >= 0 && vagueSyntax.MatchString(message) {
		lines = nil
		for _, n := range malformed(documents[at]) {
			lines = append(lines, &node{file: n.file, line: n.line}) // its text may be a part of a password
		}
	}
	if match := namedValue.FindStringSubmatch(message); match != nil {
		lines = append(lines, t.innermostValues(pathOf(match[1]))...)
	}
	t.mention(t.marked(lines, clue{})...)
}

// malformed returns the first line below a node that does not fit its neighbours, or the two of which one is wrong.
func malformed(n *node) []*node {
	children := lists.Filter(n.children, func(child *node) bool {
		return !child.isFlow && (!child.isAction() || indent.MatchString(child.written))
	})
	hasKey := func(n *node) bool { return n.key != "" && !n.isFlow }
	for i, child := range children {
		before := children[max(i-1, 0)]
		isText := strings.IndexAny(child.written, "|>") == 0
		isAligned := child.column == before.column && (child.key == "" || before.key == "" || (child.key == element) == (before.key == element))
		switch inner := slices.IndexFunc(child.children, hasKey); {
		case !hasKey(child) && !child.isAction() && slices.ContainsFunc(children, hasKey), trimmedIndent.MatchString(child.written):
			return []*node{child}
		case !isAligned && before.column > n.column+2: // the first child has moved in, or the parent has moved out
			return []*node{children[0], n}
		case !isAligned && child.column == before.column:
			return []*node{child, n}
		case !isAligned && (i > 1 || child.column != n.column+2):
			return []*node{child}
		case !isAligned:
			return []*node{before}
		case inner >= 0 && child.written != "" && !isText:
			return []*node{child.children[inner], child}[:1+rankOf(i == 0 || before.written == "")]
		case !isText || child.key == "patch" || child.key == "values":
			if found := malformed(child); found != nil {
				return found
			}
		}
	}
	return nil
}
