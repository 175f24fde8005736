package helmtest

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	subscript = regexp.MustCompile(`\[(.*?)]`)
	index     = regexp.MustCompile(`\[\d+]`)
	// noChange matches bookkeeping, allocated addresses and ports, and the value of randomPattern.
	noChange = regexp.MustCompile(`^\.(status\.|metadata\.(uid|generation|resourceVersion|creationTimestamp|managedFields|annotations\.kubectl)|` +
		`spec\.(clusterIP=\d|clusterIPs=|ports\.\w+\.nodePort=)|data\.random=)|controller-uid=`)
)

// leaves returns a text "path=value" for each scalar. A path has the names of list elements, but no indexes, so that it does
// not matter how two lists are aligned.
func leaves(path string, value any) (found []string) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for key, inner := range value {
			found = append(found, leaves(path+"."+key, inner)...)
		}
	case []any:
		for _, element := range value {
			if fields, _ := element.(map[string]any); fields["name"] != nil {
				found = append(found, leaves(fmt.Sprint(path, ".", fields["name"]), element)...)
			} else {
				found = append(found, leaves(path, element)...)
			}
		}
	default:
		found = []string{fmt.Sprint(path, "=", value)}
	}
	return found
}

// changedLeaves returns the leaves that only one list has, with - and +.
func changedLeaves(before, after []string) (changed []string) {
	for sign, only := range map[string][]string{"-": without(before, after), "+": without(after, before)} {
		for _, leaf := range only {
			changed = append(changed, sign+leaf)
		}
	}
	slices.Sort(changed)
	return changed
}

// changes returns the changed leaves of the server's object, with the values of a Secret hidden.
func (f *fate) changes() []string {
	relevant := func(o *object) []string { return slices.DeleteFunc(leaves("", o.Object), noChange.MatchString) }
	changed := changedLeaves(relevant(f.Before), relevant(f.after()))
	for i, leaf := range changed {
		if path, _, _ := strings.Cut(leaf, "="); f.Before.GetKind() == "Secret" && strings.HasPrefix(path[1:], ".data.") {
			changed[i] = path + "=" + hidden
		}
	}
	return changed
}

const hidden = "(not shown)"

func (c *pairComparison) compareFields(r changeResult, f *fate) {
	var before, after []string
	for _, field := range r.Effect.Fields {
		path := "." + subscript.ReplaceAllString(index.ReplaceAllString(field.Path, ""), ".$1")
		before = append(before, leaves(path, field.Old)...)
		after = append(after, leaves(path, field.New)...)
		switch {
		case path == ".metadata.labels.owner":
			c.counts["fields changed by a policy"]++
		case field.Old == nil:
			c.counts["fields added"]++
		case field.New == nil:
			c.counts["fields removed"]++
		default:
			c.counts["fields changed"]++
		}
	}
	got := changedLeaves(before, after) // an element that has moved cancels out
	if r.Kind == "Secret" {
		got = append(changedLeaves(nil, after), changedLeaves(before, nil)...)
	}
	want := f.changes()
	if !slices.Equal(got, want) {
		c.Errorf("%s: only celgate has the changes %q, and only the server has %q", r.id(), without(got, want), without(want, got))
	}
	templateOf := func(o *object) string { return string(must(json.Marshal(specField(o, "template")))) }
	restarts := r.APIVersion == "apps/v1" && templateOf(f.Before) != templateOf(f.after())
	if restarts {
		c.counts["restarts"]++
	}
	if r.Effect.Restarts != restarts {
		c.Errorf("%s: restarts is %t", r.id(), r.Effect.Restarts)
	}
}

func specField(o *object, name string) any { return o.Object["spec"].(map[string]any)[name] }
