package manifests

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"

	yamlv3 "go.yaml.in/yaml/v3"
)

// maxAliased is the number of bytes that the aliases of one file may expand to. The parser limits only their count.
const maxAliased = 16 << 20

var errAliases = fmt.Errorf("the YAML aliases of this file expand to more than %d MiB, which is the limit", maxAliased>>20)

var errRecursive = errors.New("a YAML anchor contains itself")

// CheckInline is for texts that kustomize has decoded from strings, and parses as YAML.
func CheckInline(texts ...string) error {
	for _, text := range texts {
		if err := new(AliasLimit).CheckEach([]byte(text)); err != nil {
			return err
		}
	}
	return nil
}

// IsRecursive reports whether Check has found an alias inside its own anchor.
func IsRecursive(err error) bool { return errors.Is(err, errRecursive) }

// IsAliasLimit reports whether Check has failed because of the aliases, and not because of the syntax.
func IsAliasLimit(err error) bool { return errors.Is(err, errAliases) || errors.Is(err, errRecursive) }

// AliasLimit sums the expanded size of the aliases in the documents of one file.
type AliasLimit struct {
	// Inline also counts the aliases in strings. Kustomize parses inline patches as YAML.
	Inline bool
	used   int
	// isRecursive is true once the current text has an alias inside its own anchor. Kustomize would expand that forever.
	isRecursive bool
}

// Check fails if the documents of a text take the file over the limit. It expands nothing.
func (l *AliasLimit) Check(text []byte) error {
	if !bytes.Contains(text, []byte("*")) || !anchor.Match(text) {
		return nil
	}
	decoder := yamlv3.NewDecoder(bytes.NewReader(text))
	sizes := map[*yamlv3.Node]int{}
	l.isRecursive = false
	for {
		var root yamlv3.Node
		if err := decoder.Decode(&root); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		l.measure(&root, sizes)
		if l.used > maxAliased && (len(sizes) > 0 || l.Inline) {
			return errAliases
		}
		if l.isRecursive {
			return errRecursive
		}
	}
}

// CheckEach is like Check, but leaves syntax errors to the tool that reads the text, and goes on after them.
// A caller may accept recursion, so the limit takes precedence.
func (l *AliasLimit) CheckEach(text []byte) (recursion error) {
	for document := range bytes.SplitSeq(text, []byte("\n---")) {
		if err := l.Check(document); IsRecursive(err) {
			recursion = err
		} else if IsAliasLimit(err) {
			return err
		}
	}
	return recursion
}

// measure returns the expanded size of a node. sizes has those of the anchors so far.
func (l *AliasLimit) measure(node *yamlv3.Node, sizes map[*yamlv3.Node]int) int {
	if node.Kind == yamlv3.AliasNode {
		l.isRecursive = l.isRecursive || sizes[node.Alias] == 0 // an anchor precedes its aliases, so it has not ended yet
		l.used = min(l.used+sizes[node.Alias], maxAliased+1)
		return sizes[node.Alias]
	}
	if l.Inline {
		inner := AliasLimit{used: l.used}
		_ = inner.Check([]byte(node.Value)) // most strings are no YAML
		l.used = inner.used
	}
	size := nodeBytes + len(node.Value)
	for _, child := range node.Content {
		size = min(size+l.measure(child, sizes), maxAliased+1)
	}
	if node.Anchor != "" {
		sizes[node] = size
	}
	return size
}

// nodeBytes accounts for the quotes and separators of a JSON value.
const nodeBytes = 4

// anchor matches the beginning of each anchor, and not CEL's &&.
var anchor = regexp.MustCompile(`&[^&\s]`)
