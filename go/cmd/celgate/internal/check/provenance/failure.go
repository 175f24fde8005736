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

// Pod Security and builds have fields and values only in their texts. Each pattern captures a path and then a value,
// and either may be empty.
var (
	ofPodSecurity = compileAll(
		`(privileged|host[A-Z]\w+|runAsUser)=(\w+)`,
		`\b(hostPath|hostPort)()`,
		`must not include ()("\w+")`,
	)
	ofBuild = compileAll(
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
		`doc is missing key: ()(\S+:)`,
		`unable to find field ()("[^"]+")`,
		"fieldPath ()`([^`]+)` is missing",
		`nothing selected by \S+/()([\w-]+)\.`,
	)
)

func compileAll(patterns ...string) []*regexp.Regexp { return lists.Map(patterns, regexp.MustCompile) }

var (
	// namedFile captures the end of a file's path, and its line.
	namedFile = regexp.MustCompile(`((?:[\w.-]+/)?[\w.-]+\.(?:ya?ml|tpl|txt))` +
		`(?::(\d+)|: cannot unmarshal .*? line (\d+)|: error converting|"\])`)
	// namedValue captures the fields at which a template has failed, and the cause if the last field is missing.
	namedValue = regexp.MustCompile(`(\.[\w.]+)>:\s+` +
		`(?:(nil pointer|can't evaluate field|invalid value)|wrong type|range can't iterate)`)
)

// followText mentions the lines for a response whose message is all that tells its cause.
func (t *tracer) followText(v *cluster.Response) {
	switch {
	case v.Entry.Failure != nil:
		t.followFailure(v.Message)
		for _, c := range t.cluesIn(v.Message, ofBuild) {
			t.mention(t.marked(t.search(c, 0), c)...)
		}
	case v.Evaluated.DeniedByPodSecurity:
		for _, c := range t.cluesIn(v.Message, ofPodSecurity) {
			t.mention(t.marked(t.withSwitches(t.search(c, 0)), c)...)
		}
	}
}

func (t *tracer) cluesIn(message string, patterns []*regexp.Regexp) (clues []clue) {
	message = strings.ReplaceAll(message, `\"`, `"`)
	for _, pattern := range patterns {
		for _, match := range pattern.FindAllStringSubmatch(message, maxMentions) {
			value := strings.Trim(strings.TrimSuffix(match[2], ":"), `"`)
			if len(match[0]) <= maxClue && t.hidden.IsPublic(match[1]+" "+value) {
				f := diagnosis.Finding{Path: pathOf(match[1]), Value: match[2]}
				clues = append(clues, clue{Finding: f, value: value})
			}
		}
	}
	return clues
}

// followFailure mentions the line that an error names last, which for Helm is in the innermost template.
func (t *tracer) followFailure(message string) {
	var lines []*node
	documents := slices.Concat(t.inputs, t.above)
	for _, match := range namedFile.FindAllStringSubmatch(message, -1) {
		paths := lists.Filter(t.built, func(path string) bool { return strings.HasSuffix(path, "/"+match[1]) })
		if len(paths) != 1 {
			continue
		}
		lines = nil
		if line, err := strconv.Atoi(match[2] + match[3]); err == nil && line > 0 {
			lines = []*node{{file: paths[0], line: line}}
		}
		documents = t.documents(append(paths, t.helpers()...)...)
	}
	if wrong := t.syntaxErrorIn(documents, message); len(wrong) > 0 {
		lines = wrong
	}
	if values := t.failedValues(message, lines); len(lines)+len(values) <= maxMentions {
		lines = append(lines, values...)
	}
	t.mention(t.marked(lines, clue{})...)
}

// failedValues returns the values that a template could not use. failed has the template's line, if that is known.
func (t *tracer) failedValues(message string, failed []*node) (found []*node) {
	match := namedValue.FindStringSubmatch(message)
	if match == nil {
		return nil
	}
	fields := pathOf(match[1])
	if root := slices.Index(fields, "Values"); root >= 0 {
		return t.innermostValues(fields[root+1:])
	}
	isMissing := match[2] != ""
	for _, n := range failed {
		for _, path := range t.read(n.file).template().uses[n.line] {
			switch {
			case path.LastKey() != fields.LastKey():
			case isMissing:
				found = append(found, t.emptyValues(path, clue{})...)
			default:
				found = append(found, t.at(path, nil, t.isValues, func(n *node) bool { return n.value != "" })...)
			}
		}
	}
	return found
}
