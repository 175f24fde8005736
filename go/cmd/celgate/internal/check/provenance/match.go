package provenance

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// maxClue is the length of the longest value that is searched for.
const maxClue = 512

// clue is a field, and what a line must have to be the cause of its finding.
type clue struct {
	diagnosis.Finding
	object any
	// value is "" if the field has no scalar, if only its key is wrong, or if it is secret: naming the line of a secret
	// would confirm a guess.
	value string
}

func pathOf(text string) (path diagnosis.Path) {
	for key := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '/' || r == '.' }) {
		path = append(path, key)
	}
	return path
}

// placeholder matches what a template or Flux replaces, and captures the name of a variable.
var placeholder = regexp.MustCompile(`\{\{.*?\}\}|\$\{(\w+)[^}]*\}`)

// hasPart reports whether the value may be made from a written one.
func (c clue) hasPart(n *node) bool {
	if c.value == "" {
		return true
	}
	if n.value == "" || len(n.value) > 2*maxClue {
		return false
	}
	isAbsent := func(literal string) bool { return !strings.Contains(c.value, literal) }
	return !slices.ContainsFunc(placeholder.Split(strings.TrimPrefix(n.value, "./"), -1), isAbsent)
}

// isEmpty reports whether the field is null or an empty string.
func (c clue) isEmpty() bool {
	value := c.Path.In(c.object)
	return value == nil || value == ""
}

// isString is false for a number or a boolean, and for a field without a known value.
func (c clue) isString() bool { return c.Path.In(c.object) == c.value }

// differsInType reports whether a template has a quoted literal where the field has a number or a boolean.
func (c clue) differsInType(n *node) bool {
	isOtherType := c.value != "" && c.object != nil && !c.isString()
	return isOtherType && n.isQuoted() && !isComputed(n.value) && isTemplate(n.file)
}

// fit returns the number of a path's last steps that lead to a node, and the ancestor at which they begin. Patches and
// conditions move the elements of lists, so elements are known by their names. likeness counts their other scalars and
// their indexes. The object may be nil.
func fit(n *node, path diagnosis.Path, object any) (steps, likeness int, top *node) {
	for i, step := range slices.Backward(path) {
		if n.parent == nil || !n.isStep(step) {
			break
		}
		if index, isIndex := step.(int); isIndex && object != nil {
			fields, _ := path[:i+1].In(object).(map[string]any)
			if name := n.get("name").value; name != "" && !isComputed(name) && name != fmt.Sprint(fields["name"]) {
				return 0, 0, n
			}
			isEqual := func(field *node) bool { return field.value == fmt.Sprint(diagnosis.Scalar(fields[field.key])) }
			likeness += 2 * len(lists.Filter(n.fields(), isEqual))
			likeness += rankOf(n.isAt(index) && !isTemplate(n.file))
		}
		steps++
		n = n.parent
	}
	return steps, likeness, n
}

// isStep reports whether a step of a path may lead from a node's parent to the node.
func (n *node) isStep(step any) bool {
	switch step.(type) {
	case anyEntry:
		return n.key != ""
	case int:
		return n.key == element
	}
	return n.key != element && (n.key == step || isComputed(n.key))
}

// rankOf orders lines by their merits, of which the first counts most.
func rankOf(merits ...bool) (rank int) {
	for _, holds := range merits {
		rank *= 2
		if holds {
			rank++
		}
	}
	return rank
}

// best returns the nodes with the highest score, unless that is 0.
func best(nodes []*node, score func(*node) int) (found []*node) {
	highest := 1
	for _, n := range nodes {
		if own := score(n); own > highest {
			found = []*node{n}
			highest = own
		} else if own == highest {
			found = append(found, n)
		}
	}
	return found
}

// stepWeight makes one more step of a path count more than any likeness.
const stepWeight = 1 << 16

// at returns the accepted nodes at a path below a root, in the first file that has any. A line without a key counts as
// its parent. A named template may be included anywhere on the path of an object.
func (t *tracer) at(path diagnosis.Path, object any, isRoot, accepts func(*node) bool) []*node {
	found := best(t.visit(), func(n *node) int {
		if n.parent == nil {
			return 0
		}
		place := n
		if n.key == "" {
			place = n.parent
		}
		steps, likeness, top := fit(place, path, object)
		isIncluded := object != nil && steps > 0 && top.parent == nil && isHelper(n.file)
		isReached := isIncluded || steps == len(path) && isRoot(top)
		if !isReached || !accepts(n) {
			return 0
		}
		return 1 + steps*stepWeight + likeness
	})
	return lists.Filter(found, func(n *node) bool { return n.file == found[0].file })
}

// suspicious matches what names must not have, and the tag that policies object to.
var suspicious = regexp.MustCompile(`[^a-z0-9./:@-]|latest`)

// innermost chooses among the lines that contribute to a field: those with its whole value, or else with a suspicious
// part of it, or else those that are more than a way to the others.
func innermost(lines []*node, c clue) []*node {
	return best(lists.Distinct(lines), func(n *node) int {
		if c.value == "" {
			return 1 + rankOf(!n.isRoute())
		}
		literal := placeholder.ReplaceAllString(n.value, "")
		isWhole := n.value == c.value || c.Rule == diagnosis.WrongType
		hasText := strings.Trim(literal, "./:@-") != ""
		return 1 + rankOf(isWhole, isWhole || suspicious.MatchString(literal), isWhole || hasText)
	})
}
