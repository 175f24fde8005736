package provenance

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// clue is a field, and what a line must have to be the cause of its finding.
type clue struct {
	diagnosis.Finding
	object any
	// value is "" if the field has no scalar, if only its key is wrong, or if it is secret: its line would confirm a guess.
	value string
}

func pathOf(text string) (path diagnosis.Path) {
	for key := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '/' || r == '.' }) {
		path = append(path, key)
	}
	return path
}

var (
	// placeholder matches what a template or Flux replaces, and captures the name of a variable.
	placeholder = regexp.MustCompile(`\{\{.*?\}\}|\$\{(\w+)[^}]*\}`)
	// valuesPath captures what an action reads. indirect matches a dot, or captures a variable.
	valuesPath = regexp.MustCompile(`\.Values\.([\w.]+)`)
	indirect   = regexp.MustCompile(`\s\.\s|(\$\w+ )`)
	// suspicious matches what names must not have, and the tag that policies object to.
	suspicious = regexp.MustCompile(`[^a-z0-9./:@-]|latest`)
	notString  = regexp.MustCompile(`^(-?[\d.]+|true|false)$`)
)

func isComputed(text string) bool { return strings.Contains(text, "{") }

// hasPart reports whether the value may be made from a written one.
func (c clue) hasPart(n *node) bool {
	isAbsent := func(literal string) bool { return !strings.Contains(c.value, literal) }
	return c.value == "" || n.value != "" && !slices.ContainsFunc(placeholder.Split(strings.TrimPrefix(n.value, "./"), -1), isAbsent)
}

// fit returns the number of a path's last steps that lead to a node, and the ancestor at which they begin. Patches and
// conditions move the elements of lists, so these are known by their names. likeness counts their other scalars and indexes.
func fit(n *node, path diagnosis.Path, object any) (steps, likeness int, top *node) {
	for i, step := range slices.Backward(path) {
		index, isIndex := step.(int)
		if n.parent == nil || isIndex != (n.key == element) || !isIndex && n.key != step && !isComputed(n.key) {
			break
		}
		if fields, _ := path[:i+1].In(object).(map[string]any); isIndex && object != nil {
			if name := n.get("name").value; name != "" && !isComputed(name) && name != fmt.Sprint(fields["name"]) {
				return 0, 0, n
			}
			likeness += 2 * len(lists.Filter(n.children, func(field *node) bool { return field.value == fmt.Sprint(fields[field.key]) }))
			likeness += rankOf(index < len(n.parent.children) && n.parent.children[index] == n && !isTemplate(n.file))
		}
		steps++
		n = n.parent
	}
	return steps, likeness, n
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

// at returns the accepted nodes at a path below a root, in the first file that has any. A line without a key counts as
// its parent. A named template may be included anywhere on the path.
func (t *tracer) at(path diagnosis.Path, object any, isRoot, accepts func(*node) bool) []*node {
	found := best(t.nodes, func(n *node) int {
		place := n
		if n.key == "" && n.parent != nil {
			place = n.parent
		}
		steps, likeness, top := fit(place, path, object)
		isIncluded := steps > 0 && top.parent == nil && strings.HasPrefix(filepath.Base(n.file), "_") && object != nil
		return rankOf(n.parent != nil && (steps == len(path) && isRoot(top) || isIncluded) && accepts(n)) * (1 + steps<<16 + likeness)
	})
	return lists.Filter(found, func(n *node) bool { return n.file == found[0].file })
}

// isObject reports whether the paths of the object begin at a node, and isValues whether those of values do.
func (t *tracer) isObject(n *node) bool {
	kind := n.get("kind").value
	return kind == t.Kind || n.file == t.own && n.parent == nil && (kind == "" || isComputed(kind)) || n.get("op").value != ""
}

func (t *tracer) isValues(n *node) bool {
	isFile := n.parent == nil && !isTemplate(n.file) && n.get("apiVersion").line == 0
	return isFile || n.key == element && n.parent.key == "parameters" || strings.HasSuffix(n.key, ".yaml") ||
		slices.Contains([]string{"values", "valuesObject", "valuesInline", filepath.Base(t.chart)}, n.key)
}

// follow returns the lines that write a field: in the object, in a patch, or in the values that a template inserts on the
// way. isSure is false for a line that only has the field's key.
func (t *tracer) follow(c clue) (lines []*node, isSure bool) {
	if unindented := t.unindented(c); len(unindented) > 0 {
		return unindented, true
	}
	isLiteral := func(n *node) bool { return c.value == "" || strings.EqualFold(n.value, c.value) || t.isPlain() }
	reached := t.at(c.Path, c.object, t.isObject, func(n *node) bool {
		isSpeltOtherwise := c.value != c.Path.In(c.object) || strings.IndexAny(n.written, "|>*") == 0
		return (n.key != "" || n.parent.children[0] == n) && (isLiteral(n) || isComputed(n.value) && c.hasPart(n) || isSpeltOtherwise)
	})
	if own := t.at(c.Path, c.object, t.isObject, func(n *node) bool { return n.file == t.own }); c.IsMissing && len(own) > 0 {
		reached = own // it is rather the object that lacks a field, and not a patch
	}
	for _, n := range reached {
		if c.Rule == diagnosis.UnknownField && n.key == c.Path.LastKey() {
			return []*node{n}, true
		}
		lines = append(lines, t.sourcesOf(n, nil, c)...)
		if isLiteral(n) && !isComputed(n.key+n.value) {
			lines = append(lines, n)
		}
	}
	for end := len(c.Path) - 1; end >= 0 && len(lines) == 0; end-- {
		for _, n := range t.at(c.Path[:end], c.object, t.isObject, func(n *node) bool { return strings.Contains(n.value, "{{") }) {
			lines = append(lines, t.sourcesOf(n, c.Path[end:], c)...)
		}
	}
	if !slices.ContainsFunc(lines, func(n *node) bool { return !n.isRoute() }) {
		return reached, false
	}
	return innermost(lines, c), true
}

// isRoute reports whether a node is a key whose content a template inserts.
func (n *node) isRoute() bool { return len(n.children) > 0 && n.children[0].isAction() }

// unindented returns the action that has put an unknown field beside its key, which has stayed empty, and not below it.
func (t *tracer) unindented(c clue) []*node {
	parent := c.Path[:len(c.Path)-1]
	return lists.Filter(t.nodes, func(n *node) bool {
		if c.Rule != diagnosis.UnknownField || !n.isAction() || n.column != n.parent.column {
			return false
		}
		steps, _, top := fit(n.parent.parent, parent, c.object)
		fields, _ := parent.In(c.object).(map[string]any)
		value, exists := fields[n.parent.key]
		return exists && value == nil && (steps == len(parent) || top.parent == nil)
	})
}

// sourcesOf returns the values and variables that a node inserts, with the node itself if it may be to blame. The rest
// of the path is within the values.
func (t *tracer) sourcesOf(n *node, rest diagnosis.Path, c clue) (found []*node) {
	pipeline := n.written
	if match := indirect.FindStringSubmatch(n.written); match != nil {
		before := strings.Join(strings.SplitN(t.read(n.file).text, "\n", n.line+1)[:n.line-1], "\n")
		assignment, _, _ := strings.Cut(before[strings.LastIndex(before, cmp.Or(strings.ReplaceAll(match[1], " ", " :="), "with "))+1:], "}}")
		pipeline += assignment
	}
	isEmpty := len(rest) == 0 && slices.Contains([]any{nil, ""}, c.Path.In(c.object))
	for _, match := range valuesPath.FindAllStringSubmatch(pipeline, maxMentions) {
		lines := t.at(append(pathOf(match[1]), rest...), nil, t.isValues, c.hasPart)
		if isEmpty && len(lines) == 0 {
			lines = t.innermostValues(pathOf(match[1]))
		}
		found = append(found, lines...)
	}
	if last := len(c.Path) - 1; isEmpty && len(found) == 0 && last > 1 && c.Path[:last].EndsWithIndex() && isComputed(n.value) { // as in a range
		found = t.at(c.Path[last-2:last], nil, func(*node) bool { return true }, func(n *node) bool { return !isTemplate(n.file) && n.get(c.Path.LastKey()).line == 0 })
	}
	for _, user := range append(slices.Clone(found), n) {
		for _, match := range placeholder.FindAllStringSubmatch(user.value, maxMentions) {
			definitions := lists.Filter(t.nodes, func(n *node) bool { return n.key == match[1] && n.key != "" && c.value != "" })
			found = append(found, lists.Filter(definitions, c.hasPart)...)
		}
	}
	// Quotes can be wrong on either side.
	mayBeWrong := len(rest) == 0 && (isEmpty || c.value != "" && (c.Rule != diagnosis.WrongType || notString.MatchString(c.value)))
	if len(found) > 0 && (mayBeWrong || t.isEdit(n)) {
		return append(found, n)
	}
	return found
}

// innermostValues returns the line of a path of values. If it ends too early, that is a key like the next one, or the map.
func (t *tracer) innermostValues(path diagnosis.Path) (found []*node) {
	for end := len(path); end > 0 && len(found) == 0; end-- {
		key := path[end-1].(string)
		found = best(t.nodes, func(n *node) int {
			steps, _, top := fit(cmp.Or(n.parent, n), path[:end-1], nil)
			isSimilar := len(n.key) >= len(key)-1 && len(n.key) <= len(key)+1 && strings.HasPrefix(n.key, key[:len(key)/2+1])
			return rankOf(n.key == key, true) * rankOf(isSimilar && steps == end-1 && t.isValues(top))
		})
	}
	return found[:min(len(found), 1)]
}

// innermost chooses among the lines that contribute to a field: those with its whole value, or else with a suspicious
// part of it, or else those that are more than a way to the others.
func innermost(lines []*node, c clue) []*node {
	return best(lists.AppendNew(nil, lines...), func(n *node) int {
		if c.value == "" {
			return 1 + rankOf(!n.isRoute())
		}
		literal := placeholder.ReplaceAllString(n.value, "")
		isWhole := n.value == c.value || c.Rule == diagnosis.WrongType
		return 1 + rankOf(isWhole, isWhole || suspicious.MatchString(literal), isWhole || strings.Trim(literal, "./:@-") != "")
	})
}

// setters are the options of kustomize and Flux, and the usual values, that set a field or a part of it.
var setters = map[string][]string{
	"image": {"newName", "newTag", "digest", "repository", "tag"}, "namespace": {"targetNamespace"}, "replicas": {"count"},
	"name": {"namePrefix", "nameSuffix", "nameOverride", "fullnameOverride"},
}

// search is for where no path leads, as for the options of a kustomization and the values of a packaged chart. It returns
// the lines with a field's value that have the most of its last keys, and at least minSteps.
func (t *tracer) search(c clue, minSteps int) []*node {
	if len(c.value) <= 2 || c.value == "true" || c.value == "false" { // it says nothing by itself
		minSteps = 1
	}
	return innermost(best(t.nodes, func(n *node) int {
		steps, _, _ := fit(n, c.Path, c.object)
		isSetter := slices.Contains(setters[c.Path.LastKey()], n.key) || n.key == "name" && steps > 0 && suspicious.MatchString(n.value)
		hasValue := c.value == "" || n.value == c.value || strings.Contains(n.value, "${"+c.value+"}") || steps > 0 && strings.Contains(n.value, "${") && c.hasPart(n) ||
			strings.Contains(n.value+c.value, "/") && strings.HasSuffix("/"+strings.TrimPrefix(c.value, "./"), "/"+strings.TrimLeft(n.value, "./"))
		if isSetter && c.value != "" && c.hasPart(n) && !isComputed(n.value) {
			steps = max(steps, 1)
		} else if steps < minSteps || !hasValue || n.parent == nil || isComputed(n.key) {
			return 0
		}
		return 1 + rankOf(t.isEdit(n), steps > 3, steps > 2, steps > 1, steps > 0, filepath.Base(n.file) != "values.yaml")
	}), c)
}
