package manifests

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"

	yamlv3 "go.yaml.in/yaml/v3"
)

// maxAliased is the number of bytes that the aliases of one file may expand to. The parser limits only their count.
const maxAliased = 16 << 20

var errAliases = fmt.Errorf("the YAML aliases of this file expand to more than %d MiB, which is the limit", maxAliased>>20)

// IsAliasLimit reports whether Check has failed because of the limit, and not because of the syntax.
func IsAliasLimit(err error) bool { return errors.Is(err, errAliases) }

// AliasLimit sums the expanded size of the aliases in the documents of one file.
type AliasLimit struct{ used int }

// Check fails if a document takes the file over the limit. It expands nothing.
func (l *AliasLimit) Check(document []byte) error {
	if !bytes.Contains(document, []byte("*")) || !anchor.Match(document) {
		return nil
	}
	var root yamlv3.Node
	if err := yamlv3.Unmarshal(document, &root); err != nil {
		return err
	}
	sizes := map[*yamlv3.Node]int{}
	var measure func(node *yamlv3.Node) int
	measure = func(node *yamlv3.Node) int {
		if node.Kind == yamlv3.AliasNode {
			// An anchor precedes its aliases. An alias inside its own anchor counts as zero: the parser rejects it.
			l.used = min(l.used+sizes[node.Alias], maxAliased+1)
			return sizes[node.Alias]
		}
		size := nodeBytes + len(node.Value)
		for _, child := range node.Content {
			size = min(size+measure(child), maxAliased+1)
		}
		if node.Anchor != "" {
			sizes[node] = size
		}
		return size
	}
	if measure(&root); l.used > maxAliased && len(sizes) > 0 {
		return errAliases
	}
	return nil
}

// nodeBytes accounts for the quotes and separators of a JSON value.
const nodeBytes = 4

// anchor matches the beginning of each anchor, and not CEL's &&.
var anchor = regexp.MustCompile(`&[^&\s]`)
