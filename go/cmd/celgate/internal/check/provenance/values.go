package provenance

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/jsontree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// valuesKeys are the fields of units and kustomizations that have a chart's values.
var valuesKeys = []string{"values", "valuesObject", "valuesInline"}

// isValues reports whether the paths of a chart's values begin at a node.
func (n *node) isValues() bool {
	isFile := n.parent == nil && !isTemplate(n.file) && !n.has("apiVersion")
	isInConfigMap := strings.HasSuffix(n.key, ".yaml") || strings.HasSuffix(n.key, ".yml")
	return isFile || isInConfigMap || n.isParameter() || slices.Contains(valuesKeys, n.key)
}

// isValues also accepts the key of a subchart.
func (t *tracer) isValues(n *node) bool { return n.isValues() || n.key == filepath.Base(t.chart) }

func (t *tracer) isInValues(n *node) bool {
	return !isTemplate(n.file) && n.parent != nil && (t.isValues(n.parent) || t.isInValues(n.parent))
}

// readsOf returns the paths of the values that a node prints.
func (t *tracer) readsOf(n *node) []diagnosis.Path {
	if !strings.Contains(n.key, "{{") && !strings.Contains(n.value, "{{") {
		return nil
	}
	return t.read(n.file).template().reads[n.line]
}

// readsOfIncluded returns the paths of the values that a node prints through named templates. It leaves out the values
// below keys of those templates, to which the field's own path leads.
func (t *tracer) readsOfIncluded(n *node) (paths []diagnosis.Path) {
	if !strings.Contains(n.value, "{{") {
		return nil
	}
	for _, name := range t.read(n.file).template().includes[n.line] {
		for _, helper := range t.helpers() {
			line, isDefined := t.read(helper).template().defines[name]
			if !isDefined {
				continue
			}
			for _, child := range t.read(helper).documentAt(line).fields() {
				if child.key == "" {
					paths = append(paths, t.readsOf(child)...)
				}
			}
		}
	}
	return paths
}

// valuesAt returns the lines of the values at a path that may have caused a finding. In a list or a range, these are
// the lines of the entry from which the rejected element is made.
func (t *tracer) valuesAt(path diagnosis.Path, c clue) []*node {
	lines := t.at(path, nil, t.isValues, c.hasPart)
	last := lastEntry(path)
	if last < 0 {
		return lines
	}
	resemblance := c.resemblance()
	return best(lines, func(n *node) int {
		if n.key == "" {
			n = n.parent
		}
		_, _, entry := fit(n, path[last+1:], nil)
		return resemblance(entry)
	})
}

// lastEntry returns the position of the last step that stands for one of several entries, or -1.
func lastEntry(path diagnosis.Path) int {
	for i, step := range slices.Backward(path) {
		if _, isKey := step.(string); !isKey {
			return i
		}
	}
	return -1
}

// resemblance returns a function that scores how likely an entry of the values is the origin of the finding's field.
// The score is at least 1. Most important is a key on the field's path, then what the entry shares with the object's
// name and with the innermost element on that path, and then that element's index.
func (c clue) resemblance() func(entry *node) int {
	name, _ := diagnosis.Path{"metadata", "name"}.In(c.object).(string)
	scalars := map[string]bool{name: true}
	last := lastEntry(c.Path)
	if last >= 0 {
		jsontree.Walk(c.Path[:last+1].In(c.object), func(value any) {
			if value == nil || diagnosis.Scalar(value) != nil {
				scalars[fmt.Sprint(value)] = true
			}
		})
	}
	scores := map[*node]int{} // each line of an entry asks
	return func(entry *node) int {
		if scores[entry] > 0 {
			return scores[entry]
		}
		shared := rankOf(scalars[entry.key] || manifests.MayBecome(entry.key, name))
		for _, n := range entry.all(nil) {
			shared += rankOf(n.value != "" && scalars[n.value])
		}
		hasIndex := last >= 0 && entry.key == element && entry.isAt(c.Path[last].(int))
		scores[entry] = 1 + rankOf(slices.Contains(c.Path, any(entry.key)))*stepWeight + 2*shared + rankOf(hasIndex)
		return scores[entry]
	}
}

// emptyValues returns the lines to blame if a template has printed nothing for a path of values. In a range, that is
// the entry without the next key, or its misspelt key.
func (t *tracer) emptyValues(path diagnosis.Path, c clue) []*node {
	last := lastEntry(path)
	if last < 0 || last == len(path)-1 {
		if lines := t.valuesAt(path, c); len(lines) > 0 || last >= 0 {
			return lines
		}
		return t.innermostValues(path)
	}
	lacksValue := func(entry *node) bool {
		n, missing := entry.descend(path[last+1:])
		return missing != "" || n.value == "" && len(n.children) == 0
	}
	entries := best(t.at(path[:last+1], nil, t.isValues, lacksValue), c.resemblance())
	return lists.Map(entries, func(entry *node) *node {
		n, missing := entry.descend(path[last+1:])
		return cmp.Or(lists.Find(n.fields(), func(field *node) bool { return isMisspelt(field.key, missing) }), n)
	})
}

// descend follows keys as far as a node has them. It also returns the first key that is missing, or "".
func (n *node) descend(keys diagnosis.Path) (closest *node, missing string) {
	for _, key := range keys.Keys() {
		if !n.has(key) {
			return n, key
		}
		n = n.get(key)
	}
	return n, ""
}

// omittedValues returns the entry of a range for which a template has left out a missing field, although it has a line
// for that field below a node.
func (t *tracer) omittedValues(n *node, c clue) (found []*node) {
	if !c.IsMissing {
		return nil
	}
	key := c.Field[strings.LastIndex(c.Field, ".")+1:]
	for _, path := range t.readsOf(n.get(key)) {
		if lastEntry(path) >= 0 {
			found = append(found, t.emptyValues(path, c)...)
		}
	}
	return found
}

// innermostValues returns the line of a path of values. If the values lack a key on the path, that is the line of a
// similar key, or of the map.
func (t *tracer) innermostValues(path diagnosis.Path) []*node {
	for end := len(path); end > 0; end-- {
		key, _ := path[end-1].(string)
		found := best(t.visit(), func(n *node) int {
			if n.parent == nil || n.key != key && !isMisspelt(n.key, key) {
				return 0
			}
			if steps, _, top := fit(n.parent, path[:end-1], nil); steps < end-1 || !t.isValues(top) {
				return 0
			}
			return 1 + rankOf(n.key == key)
		})
		if len(found) > 0 {
			return found[:1]
		}
	}
	return nil
}

// isMisspelt reports whether a written key is about as long as the wanted one, and differs only in its second half or
// in two adjacent letters.
func isMisspelt(written, wanted string) bool {
	if len(wanted) < 3 || len(written) < len(wanted)-1 || len(written) > len(wanted)+1 {
		return false
	}
	shorter := min(len(written), len(wanted))
	prefix := 0
	for prefix < shorter && written[prefix] == wanted[prefix] {
		prefix++
	}
	suffix := 0
	for prefix+suffix < shorter && written[len(written)-1-suffix] == wanted[len(wanted)-1-suffix] {
		suffix++
	}
	return prefix > len(wanted)/2 || prefix+suffix >= max(len(written)-2, len(wanted)-2, 2)
}

// withSwitches puts the value that turns on a literal of a template before that literal. It is for policies, which
// object to a feature, and not to how the template spells it.
func (t *tracer) withSwitches(lines []*node) []*node {
	if len(lines) != 1 || !isTemplate(lines[0].file) || isComputed(lines[0].value) {
		return lines
	}
	literal := lines[0]
	around := t.read(literal.file).template().blockAround(literal.line)
	kind := t.read(literal.file).documentAt(literal.line).get("kind")
	if around.first < kind.line { // it turns on the whole object
		return lines
	}
	var switches []*node
	for _, path := range around.conditions {
		switches = append(switches, t.at(path, nil, t.isValues, func(n *node) bool { return n.value != "" })...)
	}
	if len(switches) >= maxMentions {
		return lines
	}
	return append(switches, literal)
}
