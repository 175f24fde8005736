package apiserver

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// generator makes requests from objects that it changes at random.
type generator struct {
	*rand.Rand
	mapper meta.RESTMapper
}

func pick[T any](g *generator, from ...T) T { return from[g.IntN(len(from))] }

func (g *generator) request(objects []*unstructured.Unstructured) (*Request, error) {
	object := objects[g.IntN(len(objects))].DeepCopy()
	kind := object.GroupVersionKind()
	mapping, err := g.mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if err != nil {
		return nil, err
	}
	r := &Request{
		Method: http.MethodPost, Resource: mapping.Resource,
		Query: url.Values{"dryRun": {"All"}, "fieldManager": {"kubectl-create"}, "fieldValidation": {"Strict"}},
	}
	if mapping.Scope.Name() == meta.RESTScopeNameNamespace {
		r.Namespace = pick(g, "open", "open", "open", "shop", "missing")
	}
	if g.IntN(4) == 0 {
		r.User = pick(g, "alice", "bob", "system:serviceaccount:open:robot")
		if g.IntN(2) == 0 {
			r.Groups = []string{"builders"}
		}
	}
	existing := "existing-" + cmp.Or(object.GetName(), object.GetGenerateName()+"x")
	for range g.IntN(4) {
		g.change(object.Object)
	}
	switch choice := g.IntN(20); {
	case choice < 12:
	case choice < 16:
		r.Method, r.Name = http.MethodPut, existing
		r.Namespace = withNamespace(r, "open")
		object.SetName(existing)
	case choice < 17:
		r.Method, r.Name = http.MethodDelete, existing
		r.Namespace = withNamespace(r, "open")
		return r, nil
	default:
		g.subresource(r)
		return r, nil
	}
	r.Body, err = json.Marshal(object)
	return r, err
}

func withNamespace(r *Request, namespace string) string {
	if r.Namespace == "" {
		return ""
	}
	return namespace
}

// subresource makes a request for a subresource of an object that exists.
func (g *generator) subresource(r *Request) {
	core := func(resource, name, subresource string) {
		r.Resource.Group, r.Resource.Version, r.Resource.Resource = "", "v1", resource
		r.Namespace, r.Name, r.Subresource = "open", name, subresource
	}
	replicas := pick(g, 0, 1, 5, 6, -1)
	switch g.IntN(9) {
	case 8:
		// Other users would be connected, but here are no kubelets.
		core("pods", "existing-plain", pick(g, "exec", "attach", "portforward"))
		r.User, r.Groups, r.Query = "alice", []string{"builders"}, url.Values{"command": {"sh"}, "stdin": {"true"}, "ports": {"80"}}
	case 0:
		core("pods", "existing-plain", "eviction")
		r.Body = []byte(`{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"existing-plain"}}`)
	case 1:
		core("pods", "existing-plain", "binding")
		r.Body = []byte(`{"apiVersion":"v1","kind":"Binding","metadata":{"name":"existing-plain"},"target":{"name":"existing-node-1","kind":"Node"}}`)
	case 2:
		core("pods", pick(g, "existing-plain", "missing"), "ephemeralcontainers")
		r.Method = http.MethodPut
		r.Body = []byte(fmt.Sprintf(
			`{"apiVersion":"v1","kind":"Pod","metadata":{"name":%q},"spec":{"ephemeralContainers":[{"name":"debug","image":"busybox"}]}}`, r.Name))
	case 3:
		core("serviceaccounts", "robot", "token")
		r.Body = []byte(fmt.Sprintf(`{"apiVersion":"authentication.k8s.io/v1","kind":"TokenRequest","spec":{"expirationSeconds":%d}}`, pick(g, 3600, 5)))
	case 4, 5:
		core("deployments", "existing-web", "scale")
		r.Method, r.Resource.Group = http.MethodPut, "apps"
		r.Body = []byte(fmt.Sprintf(
			`{"apiVersion":"autoscaling/v1","kind":"Scale","metadata":{"name":"existing-web","namespace":"open"},"spec":{"replicas":%d}}`, replicas))
	case 6:
		core("widgets", "existing-wheel", "scale")
		r.Method, r.Resource.Group = http.MethodPut, "example.com"
		r.Body = []byte(fmt.Sprintf(
			`{"apiVersion":"autoscaling/v1","kind":"Scale","metadata":{"name":"existing-wheel","namespace":"open"},"spec":{"replicas":%d}}`, replicas))
	default:
		core("nodes", "existing-node-1", "status")
		r.Namespace, r.Method = "", http.MethodPut
		r.Body = []byte(`{"apiVersion":"v1","kind":"Node","metadata":{"name":"existing-node-1"},"status":{"capacity":{"cpu":"4"}}}`)
	}
}

// values are those that a changed field gets.
var values = []any{
	"", "x", "Not A Name", "deny", "1", "true", int64(0), int64(-1), int64(7), int64(70000), 1.5, true, false, nil, map[string]any{},
	[]any{}, map[string]any{"a": "b"}, []any{"a", "a"},
}

// change changes one field at random.
func (g *generator) change(object map[string]any) {
	keys := slices.Sorted(maps.Keys(object))
	if len(keys) == 0 {
		object["extra"] = runtime.DeepCopyJSONValue(pick(g, values...))
		return
	}
	key := pick(g, keys...)
	if key == "apiVersion" || key == "kind" {
		return
	}
	switch value := object[key].(type) {
	case map[string]any:
		if g.IntN(8) > 0 {
			g.change(value)
			return
		}
	case []any:
		if len(value) > 0 && g.IntN(5) > 0 {
			if item, ok := value[g.IntN(len(value))].(map[string]any); ok {
				g.change(item)
				return
			}
			object[key] = append(value, runtime.DeepCopyJSONValue(value[0]))
			return
		}
	}
	switch g.IntN(6) {
	case 0:
		delete(object, key)
	case 1:
		object[key+"s"] = runtime.DeepCopyJSONValue(object[key])
	case 2:
		object["annotations"] = map[string]any{"deny": "yes"}
	default:
		object[key] = runtime.DeepCopyJSONValue(pick(g, values...))
	}
}
