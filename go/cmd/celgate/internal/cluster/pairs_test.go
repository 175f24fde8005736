package cluster

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// generator makes two versions of a manifest.
type generator struct{ *rand.Rand }

func pick[T any](g generator, from ...T) T { return from[g.IntN(len(from))] }

// pair returns two files of an object with its own name. Both are changed from the base, so the second also has fields that
// the first lacks.
func (g generator) pair(base *unstructured.Unstructured, name string) (first, second *unstructured.Unstructured) {
	common := base.DeepCopy()
	g.changeMetadata(common)
	first, second = common.DeepCopy(), common.DeepCopy()
	for range g.IntN(3) {
		g.change(first)
	}
	for range g.IntN(4) {
		g.change(second)
	}
	for _, object := range []*unstructured.Unstructured{first, second} {
		object.SetName(name)
		object.SetGenerateName("")
		switch spec, _ := object.Object["spec"].(map[string]any); {
		case object.GetKind() == "APIService" && spec != nil:
			spec["group"] = name + ".example.org"
			object.SetName("v1." + name + ".example.org")
		case object.GetKind() == "CustomResourceDefinition" && spec != nil:
			spec["group"] = name + ".example.net"
			object.SetName("gadgets." + name + ".example.net")
		}
	}
	return first, second
}

func (g generator) change(object *unstructured.Unstructured) {
	if g.IntN(3) == 0 {
		g.changeMetadata(object)
		return
	}
	keys := slices.DeleteFunc(slices.Sorted(maps.Keys(object.Object)), func(key string) bool {
		return key == "apiVersion" || key == "kind" || key == "metadata"
	})
	if len(keys) > 0 {
		g.changeField(object.Object, pick(g, keys...))
	}
}

func (g generator) changeMetadata(object *unstructured.Unstructured) {
	some := func(keys ...string) map[string]string {
		var chosen map[string]string
		for _, key := range keys {
			if g.IntN(2) == 0 {
				if chosen == nil {
					chosen = map[string]string{}
				}
				chosen[key] = pick(g, "a", "b")
			}
		}
		return chosen
	}
	object.SetLabels(some("owner", "tier", "zone"))
	object.SetAnnotations(some("note", "example.com/other"))
	object.SetFinalizers(slices.Sorted(maps.Keys(some("example.com/hold", "example.com/clean"))))
}

// alternatives are fields of which an object has one.
var alternatives = map[string]map[string]any{
	"httpGet":       {"tcpSocket": map[string]any{"port": int64(80)}},
	"emptyDir":      {"hostPath": map[string]any{"path": "/tmp"}},
	"value":         {"valueFrom": map[string]any{"fieldRef": map[string]any{"fieldPath": "spec.nodeName"}}},
	"rollingUpdate": {"type": "Recreate"},
	"minAvailable":  {"maxUnavailable": int64(1)},
	"stringData":    {"data": map[string]any{"other": "YQ=="}},
	"clusterIP":     {"type": "NodePort"},
}

// changeField changes a field or something in it, mostly so that the object stays valid.
func (g generator) changeField(fields map[string]any, key string) {
	if other, ok := alternatives[key]; ok && g.IntN(3) > 0 {
		delete(fields, key)
		maps.Copy(fields, runtime.DeepCopyJSON(other))
		return
	}
	inner, isMap := fields[key].(map[string]any)
	list, isList := fields[key].([]any)
	switch choice := g.IntN(20); {
	case isMap && len(inner) > 0 && (choice < 17 || key == "spec" || key == "template"):
		g.changeField(inner, pick(g, slices.Sorted(maps.Keys(inner))...))
	case isList && len(list) > 0 && choice < 17:
		fields[key] = g.changeList(list)
	case choice == 17:
		fields[key] = nil
	case choice == 18 && g.IntN(4) == 0:
		fields[key+"s"] = runtime.DeepCopyJSONValue(fields[key])
	case isMap || isList || g.IntN(2) == 0:
		delete(fields, key)
	default:
		fields[key] = g.other(fields[key])
	}
}

func (g generator) changeList(list []any) []any {
	at := g.IntN(len(list))
	element, isMap := list[at].(map[string]any)
	switch choice := g.IntN(8); {
	case choice == 0:
		return slices.Delete(list, at, at+1)
	case choice == 1:
		slices.Reverse(list)
	case choice == 2 && isMap:
		added := runtime.DeepCopyJSON(element)
		for _, key := range []string{"name", "port", "containerPort", "mountPath", "key"} {
			if added[key] != nil && g.IntN(8) > 0 {
				added[key] = g.other(added[key])
			}
		}
		return slices.Insert(list, g.IntN(len(list)+1), any(added))
	case isMap && len(element) > 0:
		g.changeField(element, pick(g, slices.Sorted(maps.Keys(element))...))
	default:
		return append(list, g.other(list[at]))
	}
	return list
}

// other returns another value of the same type.
func (g generator) other(value any) any {
	switch value := value.(type) {
	case string:
		return fmt.Sprint(value, g.IntN(10))
	case int64:
		return value + 1 + g.Int64N(5)
	case bool:
		return !value
	}
	return runtime.DeepCopyJSONValue(value)
}
