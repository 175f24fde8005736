package comparison

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// versions has the verdicts on one object in the four passes. repeat and fresh may be nil.
type versions struct{ base, repeat, fresh, update *verdict }

// describe returns what the update does to the object of the base.
func (o versions) describe() *assessment.Effect {
	effect := &assessment.Effect{Type: deployment.NoEffect}
	if o.update.Unchanged && o.update.Decision == cluster.Admitted {
		return effect
	}
	objects := o.objects()
	differing := objects.differences()
	if len(differing) == 0 {
		return effect
	}
	effect.Type = deployment.Updated
	hidden := o.newHider()
	changes := lists.Map(differing, func(f field) assessment.FieldChange {
		change := hidden.change(f)
		change.Refused = slices.ContainsFunc(o.update.Causes(), f.isRefusedBy)
		return change
	})
	byRefusal := lists.Index(changes, func(change assessment.FieldChange) bool { return change.Refused })
	effect.Fields = append(byRefusal[true], byRefusal[false]...)
	if o.update.Decision != cluster.Denied || o.update.Excepted {
		effect.Restarts, effect.Reason = restarts(o.update.GroupVersionKind().GroupKind(), objects, differing)
	}
	return effect
}

// field has the decoded JSON values at one path in the four passes. A value is nil if it is absent.
type field struct {
	// path consists of keys, indexes and elementNames.
	path                        []any
	base, repeat, fresh, update any
	// isRepeated is false if there is no pass that could show random values.
	isRepeated bool
	// isSecret is true within the data of a Secret.
	isSecret bool
}

// elementName stands for the index of a list element with a name.
type elementName string

// differences returns the innermost fields that differ. An added or removed list element is one field.
func (f field) differences() (found []field) {
	if reflect.DeepEqual(f.base, f.update) || f.changesAnyway() {
		return nil
	}
	inner := slices.Concat(f.entries(), f.elements())
	if len(inner) == 0 && !f.isRandom() {
		return []field{f}
	}
	for _, child := range inner {
		found = append(found, child.differences()...)
	}
	return found
}

// entries returns the fields of a map.
func (f field) entries() (inner []field) {
	before, wasMap := f.base.(map[string]any)
	after, isMap := f.update.(map[string]any)
	if !wasMap && f.base != nil || !isMap && f.update != nil || wasMap != isMap && f.isElement() {
		return nil
	}
	for _, key := range sets.List(sets.KeySet(before).Union(sets.KeySet(after))) {
		inner = append(inner, field{
			path: append(slices.Clip(f.path), key), base: before[key], repeat: at(f.repeat, key), fresh: at(f.fresh, key), update: after[key],
			isRepeated: f.isRepeated, isSecret: f.isSecret || secrets.HoldsValues(before, key) || secrets.HoldsValues(after, key),
		})
	}
	return inner
}

func (f field) isElement() bool {
	if len(f.path) == 0 {
		return false
	}
	_, isKey := f.path[len(f.path)-1].(string)
	return !isKey
}

// elements returns the fields of a list.
func (f field) elements() (inner []field) {
	before, wasList := f.base.([]any)
	after, isList := f.update.([]any)
	if !wasList && f.base != nil || !isList && f.update != nil {
		return nil
	}
	repeat, _ := f.repeat.([]any)
	fresh, _ := f.fresh.([]any)
	if len(repeat) == 0 {
		repeat = before
	} else if len(repeat) != len(before) { // a chart has elements only for upgrades
		before = repeat
	}
	if len(fresh) != len(after) {
		fresh = after
	}
	for _, pair := range objectdiff.Align(repeat, after) { // these two have the same random values
		child := field{isRepeated: f.isRepeated, isSecret: f.isSecret}
		var step any
		if pair.Before >= 0 {
			child.base = before[pair.Before]
			child.repeat = repeat[pair.Before]
			step = stepTo(before, pair.Before)
		}
		if pair.After >= 0 {
			child.fresh = fresh[pair.After]
			child.update = after[pair.After]
			step = stepTo(after, pair.After)
		}
		child.path = append(slices.Clip(f.path), step)
		inner = append(inner, child)
	}
	return inner
}

func stepTo(list []any, index int) any {
	if name := objectdiff.Name(list[index]); name != "" {
		return elementName(name)
	}
	return index
}

// at returns the value below some keys, or nil.
func at(value any, keys ...any) any { return diagnosis.Path(keys).In(value) }

// isWithin reports whether the field is at or below a path that has no list indexes, such as spec.template.
func (f field) isWithin(path string) bool {
	var keys strings.Builder
	for _, step := range f.path {
		if key, ok := step.(string); ok {
			keys.WriteString(key + ".")
		}
	}
	return strings.HasPrefix(keys.String(), path+".")
}

var subscript = regexp.MustCompile(`\[[^\]]*\]`)

// isRefusedBy reports whether a cause of the server's error is about the field.
func (f field) isRefusedBy(c metav1.StatusCause) bool {
	return f.isWithin(subscript.ReplaceAllString(c.Field, ""))
}

// restarts reports whether a controller replaces the Pods of a workload. If their template changes and it does not, whyNot says why.
func restarts(kind schema.GroupKind, workload field, differing []field) (replaces bool, whyNot string) {
	inTemplate := func(f field) bool { return f.isWithin("spec.template") || f.isWithin("spec.jobTemplate.spec.template") }
	if !slices.ContainsFunc(differing, inTemplate) {
		return false, ""
	}
	switch kind.String() {
	case "Deployment.apps", "StatefulSet.apps", "DaemonSet.apps":
		whyNot = whyNoRollout(workload)
		return whyNot == "", whyNot
	case "ReplicaSet.apps", "ReplicationController":
		return false, "only new Pods get the new template"
	case "CronJob.batch":
		return false, "only new Jobs get the new template"
	}
	return false, ""
}

func whyNoRollout(workload field) string {
	spec := at(workload.update, "spec")
	remaining := min(replicasOf(workload.base), replicasOf(workload.update))
	partition, _ := at(spec, "updateStrategy", "rollingUpdate", "partition").(int64)
	switch {
	case remaining == 0:
		return "no Pods restart, as there are no replicas to replace"
	case at(spec, "paused") == true:
		return "no Pods restart while the rollout is paused"
	case at(spec, "updateStrategy", "type") == "OnDelete":
		return "no Pods restart, as the update strategy is OnDelete"
	case partition >= remaining:
		return "no Pods restart, as all are below the partition"
	}
	return ""
}

func replicasOf(workload any) int64 {
	if replicas, ok := at(workload, "spec", "replicas").(int64); ok {
		return replicas
	}
	return 1
}
