package mistakes

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// Limits for one release, as each value takes a rendering.
const (
	// fewValues is the number above which a value counts as read if the output has its text.
	fewValues = 8
	// minDistinctive is the length of a text that is unlikely to be in the output by chance.
	minDistinctive = 6
	maxValues      = 24
	maxIgnored     = 5
)

// ValuesChange has two versions of a release. Old is nil for a new one.
type ValuesChange struct {
	Old, New    *charts.Captured
	KubeVersion string
}

// ValuesResult says which of the changed values matter.
type ValuesResult struct {
	Ignored []*IgnoredValue
	// Read has the IDs of the others. A file of values may serve several releases, of which one needs the value.
	Read []string
	// Untried counts those beyond the limits.
	Untried int
}

// IgnoredValue is a value, or a map of them, that does not change what a chart renders.
type IgnoredValue struct {
	ID, Message string
	// Keys lead to it, without the indexes of lists.
	Keys []string
	// WasRead is true if the chart has changed, and not the value. MayBeOld is true if the release is new or renamed.
	WasRead, MayBeOld bool
}

// ValuesTask finds the values that a change adds, edits or leaves behind, and that have no effect.
var ValuesTask = worker.Register("comparing the values", func(_ context.Context, change *ValuesChange) (*ValuesResult, error) {
	version, err := common.ParseKubeVersion(change.KubeVersion)
	if err != nil {
		return nil, err
	}
	old := &release{Captured: &charts.Captured{}}
	if change.Old != nil {
		old = newRelease(change.Old, *version)
	}
	return compareValues(old, newRelease(change.New, *version)), nil
})

func compareValues(old, r *release) *ValuesResult {
	result := &ValuesResult{}
	var reported []diagnosis.Path
	suspects := r.suspects(old)
	tried := 0
	for _, leaf := range suspects {
		value := leaf.In(r.Values)
		id := deployment.Digest(leaf, value)
		before := leaf.In(old.Values)
		wasRead := before == value
		switch {
		case slices.ContainsFunc(reported, leaf.Overlaps):
			continue
		case len(suspects) > fewValues && r.prints(value):
			result.Read = append(result.Read, id)
			continue
		case tried == maxValues || len(reported) == maxIgnored:
			result.Untried++
			continue
		}
		tried++
		matters := func(other any) bool { return other != value && !r.ignores(leaf, other, occasions...) }
		if slices.ContainsFunc(slices.Compact([]any{another(value), nil, diagnosis.Scalar(before), diagnosis.Scalar(leaf.In(r.own))}), matters) {
			result.Read = append(result.Read, id)
		} else if !wasRead || old.dependsOn(leaf) {
			path := r.outermostIgnored(leaf)
			reported = append(reported, path)
			result.Ignored = append(result.Ignored, &IgnoredValue{id, r.describe(path, leaf, wasRead), path.Keys(), wasRead, old.Chart == nil})
		}
	}
	return result
}

// suspects returns the paths of the scalars that the change sets, or whose keys are in actions that the new chart lacks.
// Those that the chart does not name come first.
func (r *release) suspects(old *release) []diagnosis.Path {
	var leaves []diagnosis.Path
	rewritten := strings.Join(old.actions.Difference(r.actions).UnsortedList(), " ")
	walk(r.Values, nil, func(path diagnosis.Path, value any) {
		isDropped := func(p string) bool { return old.knows(p) && !r.knows(p) }
		switch {
		case diagnosis.Scalar(value) == nil, value == "", value == r.defaults[path.String()], r.isSwitchedOff(path):
		case r.IsPartial && r.knows(path.String()): // an unknown value may switch it on
		case value == path.In(r.own) && slices.ContainsFunc(prefixes(path), r.ownMentions.Has): // a chart offers it
		case value != path.In(old.Values), slices.ContainsFunc(prefixes(path), isDropped), strings.Contains(rewritten, "."+ownKey(path)):
			leaves = append(leaves, path)
		}
	})
	isKnown := lists.Index(leaves, func(path diagnosis.Path) bool { return r.knows(path.String()) })
	return append(isKnown[false], isKnown[true]...)
}

// ownKey returns the last key of a path that is not among those that all charts have.
func ownKey(path diagnosis.Path) string {
	for len(path) > 1 && slices.Contains([]string{"enabled", "name", "key"}, path.LastKey()) {
		path = path[:len(path)-1]
	}
	return path.LastKey()
}

func prefixes(path diagnosis.Path) (all []string) {
	for i := range path {
		all = append(all, path[:i+1].String())
	}
	return all
}

// isSwitchedOff reports whether the user has disabled what a value is for.
func (r *release) isSwitchedOff(path diagnosis.Path) bool {
	for i := range path {
		isEnabled, hasSwitch := append(slices.Clone(path[:i]), "enabled").In(r.Values).(bool)
		if hasSwitch && !isEnabled && !manifests.IsMisspelling(fmt.Sprint(path[i]), "enabled") {
			return true
		}
	}
	return false
}

func (r *release) prints(value any) bool {
	text, _ := value.(string)
	output, _ := r.outputs[occasions[0]]() // the deployer reports the error
	follows := func(delimiter rune) bool { return strings.Contains(output, string(delimiter)+text) }
	return len(text) >= minDistinctive && strings.ContainsFunc(` "':`, follows)
}

// dependsOn is false if a value only restates a default.
func (r *release) dependsOn(path diagnosis.Path) bool {
	_, err := r.outputs[occasions[0]]()
	return err == nil && !r.ignores(path, nil, occasions[0])
}

// another returns a value of the same type that a template is likely to treat differently.
func another(value any) any {
	switch value := value.(type) {
	case bool:
		return !value
	case float64:
		return 2*math.Abs(value) + 1
	}
	text := fmt.Sprint(value)
	return cmp.Or(map[string]string{"true": "false", "false": "true"}[text], "x"+text)
}

// outermostIgnored returns the first key on the way to an ignored value that is unknown to the chart, and can be removed.
func (r *release) outermostIgnored(leaf diagnosis.Path) diagnosis.Path {
	for end := 1; end < len(leaf); end++ {
		if path := leaf[:end]; !path.EndsWithIndex() && !r.knows(path.String()) && r.ignores(path, nil, occasions...) {
			return path
		}
	}
	return leaf
}

func (r *release) describe(path, leaf diagnosis.Path, wasRead bool) string {
	text := fmt.Sprintf("the value %s has no effect: the chart %s renders the same without it", path, r.Name)
	if wasRead {
		text = fmt.Sprintf("after this change, the chart %s no longer reads the value %s", r.Name, path)
	}
	switch {
	case !r.knows(path.String()):
	case strings.Contains(strings.Join(path.Keys(), ""), "."):
		return text + ". Helm does not split a key at its dots, so nest the keys"
	default:
		return text + ". It may need another value to switch it on"
	}
	for end := len(path); end <= len(leaf); end++ {
		if similar := r.similarKey(leaf[:end].Keys()); similar != "" && (end == len(path) || strings.Contains(similar, ".") && leaf[end-1] != "enabled") {
			return text + ". Did you mean " + similar + "?"
		}
	}
	return text
}

// similarKey returns a path of the chart that differs in typos, and in as few added or missing parents as possible, or "".
func (r *release) similarKey(written []string) (best string) {
	distance := func(path string) int {
		keys := strings.Count(path, ".") + 1
		return max(keys-len(written), len(written)-keys)
	}
	for _, path := range sets.List(sets.KeySet(r.defaults).Union(r.mentions)) {
		keys := strings.Split(path, ".")
		isSimilar := endsAlike(keys, written) || endsAlike(written, keys)
		if isSimilar && !slices.Equal(keys, written) && (best == "" || distance(path) < distance(best)) {
			best = path
		}
	}
	return best
}

// endsAlike reports whether a long path has the keys of a short one in their order, and the same last key.
func endsAlike(long, short []string) bool {
	if !manifests.IsMisspelling(long[len(long)-1], short[len(short)-1]) {
		return false
	}
	for _, key := range long {
		if len(short) > 0 && manifests.IsMisspelling(key, short[0]) {
			short = short[1:]
		}
	}
	return len(short) == 0
}
