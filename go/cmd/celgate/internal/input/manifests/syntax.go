package manifests

import (
	"bytes"
	"cmp"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/yaml"
)

// CheckSyntax returns the first syntax error in the YAML documents of a normalized text, with its likely cause, or nil.
func CheckSyntax(file string, text []byte) *Error {
	aliases := &AliasLimit{}
	for chunk, err := range chunksOf(bytes.NewReader(text)) {
		if err != nil || checkLarge(chunk.Text) != nil {
			continue
		}
		if _, wrong := toJSON(Place{file, chunk.Line}, chunk.Text, aliases); wrong != nil {
			return wrong
		}
	}
	return nil
}

// toJSON converts the YAML document at a place, unless its aliases exceed the limit.
func toJSON(place Place, text []byte, aliases *AliasLimit) ([]byte, *Error) {
	if err := aliases.Check(text); err != nil {
		return nil, syntaxError(place, text, err)
	}
	value, err := yaml.YAMLToJSON(text)
	if err != nil {
		return nil, syntaxError(place, text, err)
	}
	return value, nil
}

var lineOfError = regexp.MustCompile(`^(?:error converting YAML to JSON: )?yaml: (?:line (\d+): )?`)

// syntaxError converts the parser's line number, which is relative to the document, to a line of the file. It adds
// likely causes that the parser does not name.
func syntaxError(place Place, chunk []byte, err error) *Error {
	text := err.Error()
	near := chunk
	if strings.HasSuffix(text, "found unexpected end of stream") { // only the newer parser tells where the quote opens
		text = cmp.Or(yamlv3.Unmarshal(chunk, &yamlv3.Node{}), err).Error()
	}
	if found := lineOfError.FindStringSubmatch(text); found != nil {
		text = text[len(found[0]):]
		if line, err := strconv.Atoi(found[1]); err == nil {
			place.Line += line - 1
			lines := bytes.Split(chunk, []byte("\n"))
			near = bytes.Join(lines[max(min(line, len(lines))-2, 0):min(line+1, len(lines))], []byte("\n"))
		}
	}
	if mayBeSecret(chunk) || bytes.Contains(near, []byte("{{")) {
		text = WithoutValues(text)
	}
	if hint := hintFor(chunk, near); hint != "" && !IsAliasLimit(err) {
		text += ". " + hint
	}
	if !textResemblesObject(chunk) && !IsAliasLimit(err) {
		return &Error{place, foreignError{errors.New(text)}}
	}
	return &Error{place, errors.New(text)}
}

// quotedInput matches the parser's errors that quote a value, which it offers only as text.
var quotedInput = regexp.MustCompile(`(?s)(invalid document separator|invalid map key|unsupported map key|unknown anchor|cannot decode|cannot unmarshal !!\w+).*`)

// WithoutValues cuts a message where the YAML parser begins to quote a value, which may be secret.
func WithoutValues(message string) string { return quotedInput.ReplaceAllString(message, "$1") }

func mayBeSecret(text []byte) bool {
	return bytes.Contains(text, []byte("Secret")) || bytes.Contains(text, []byte("secretGenerator")) || bytes.Contains(text, []byte("stringData"))
}

var (
	indentedWithTab = regexp.MustCompile(`(?m)^[ -]*\t`)
	conflictMarker  = regexp.MustCompile(`(?m)^(<{7}|={7}|>{7})( |$)`)
)

// hintFor returns the likely cause of a syntax error in a document, or "". near has the lines around the error.
func hintFor(chunk, near []byte) string {
	switch {
	case !utf8.Valid(chunk) || bytes.IndexByte(chunk, 0) >= 0:
		return "Save the file as UTF-8"
	case conflictMarker.Match(chunk):
		return "Resolve the merge conflict, whose markers are still in the file"
	case indentedWithTab.Match(near):
		return "Indent with spaces instead of tabs"
	case bytes.Contains(near, []byte("\u00a0")):
		return "There is a no-break space instead of a space"
	case bytes.Contains(near, []byte("```")):
		return "Remove the lines with ```"
	case bytes.Contains(near, []byte("{{")):
		return "This is a template: render it first, as with `helm template`"
	case len(VariablesIn(string(near))) > 0 && isValid(reference.ReplaceAll(chunk, []byte("value"))):
		return "Give a value for " + strings.Join(VariablesIn(string(near)), ", ") + " under `variables` in celgate.yaml"
	}
	return ""
}

func isValid(chunk []byte) bool { return yamlv3.Unmarshal(chunk, &yamlv3.Node{}) == nil }
