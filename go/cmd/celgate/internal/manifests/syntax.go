package manifests

import (
	"bytes"
	"errors"
	"regexp"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"
)

// CheckSyntax returns the first syntax error in the YAML documents of a normalized text, with its likely cause, or nil.
func CheckSyntax(file string, text []byte) *Error {
	for chunks, aliases := newSplitter(bytes.NewReader(text)), (&AliasLimit{}); ; {
		chunk, line, err := chunks.next()
		if err != nil {
			return nil
		}
		if err = aliases.Check(chunk); err == nil {
			_, err = yaml.YAMLToJSON(chunk)
		}
		if err != nil {
			return syntaxError(Place{file, line}, chunk, err)
		}
	}
}

var lineOfError = regexp.MustCompile(`^(?:error converting YAML to JSON: )?yaml: (?:line (\d+): )?`)

// syntaxError converts the parser's line number, which is relative to the document, to a line of the file. It adds
// likely causes that the parser does not name.
func syntaxError(place Place, chunk []byte, err error) *Error {
	text, near := err.Error(), chunk
	if found := lineOfError.FindStringSubmatch(text); found != nil {
		text = text[len(found[0]):]
		if line, err := strconv.Atoi(found[1]); err == nil {
			place.Line += line - 1
			lines := bytes.Split(chunk, []byte("\n"))
			near = bytes.Join(lines[max(min(line, len(lines))-2, 0):min(line+1, len(lines))], []byte("\n"))
		}
	}
	switch {
	case IsAliasLimit(err):
	case bytes.Contains(near, []byte("${")) && !bytes.Contains(near, []byte("{{")):
		text += ". Give a value for " + strings.Join(VariablesIn(string(near)), ", ") + " under `variables` in celgate.yaml"
	case strings.Contains(text, "UTF-8") || strings.Contains(text, "control characters"):
		text += ". Save the file as UTF-8"
	case bytes.Contains(near, []byte("\t")):
		text += ". Indent with spaces instead of tabs"
	case bytes.Contains(near, []byte("\u00a0")):
		text += ". There is a no-break space instead of a space"
	case bytes.Contains(near, []byte("```")):
		text += ". Remove the lines with ```"
	case bytes.Contains(near, []byte("{{")):
		text, _, _ = strings.Cut(text, ": map[interface {}]")
		text += ". This is a template: render it first, as with `helm template`"
	}
	if !textResemblesObject(chunk) && !IsAliasLimit(err) {
		return &Error{place, foreignError{errors.New(text)}}
	}
	return &Error{place, errors.New(text)}
}
