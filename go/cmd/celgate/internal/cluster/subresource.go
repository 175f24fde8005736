package cluster

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// action is a kind whose objects are not stored, but sent to a subresource of another object.
type action struct{ kind, subresource string }

var actions = map[schema.GroupKind]action{
	{Group: "policy", Kind: "Eviction"}:                    {"Pod", "eviction"},
	{Kind: "Binding"}:                                      {"Pod", "binding"},
	{Group: "authentication.k8s.io", Kind: "TokenRequest"}: {"ServiceAccount", "token"},
}

var scaleKind = schema.GroupKind{Group: "autoscaling", Kind: "Scale"}

func (a *attempt) sendAction(action action) error {
	a.response.Operation = settings.Create
	mapping, exists, err := a.establishParent(schema.GroupVersionKind{Version: "v1", Kind: action.kind})
	if err != nil {
		return err
	}
	if !exists && !a.server.Complete {
		return missing(action.kind + " " + cache.MetaObjectToName(a.object).String())
	}
	return a.sendRaw(&apiserver.Request{Method: http.MethodPost, Resource: mapping.Resource, Subresource: action.subresource}, a.object)
}

// sendScale sends a Scale to the object that it scales.
func (a *attempt) sendScale() error {
	a.object.SetNamespace(cmp.Or(a.object.GetNamespace(), a.Namespace()))
	key := cache.MetaObjectToName(a.object).String()
	scaled := a.server.Scaled(key)
	switch {
	case len(scaled) == 0:
		return undecidablef("unknown: the target of Scale %s. Add that object with --with FILE", key)
	case len(scaled) > 1:
		return undecidablef("%s %s and %s can be scaled. Use --subresource scale with the intended object", key, scaled[0].Resource, scaled[1].Resource)
	}
	a.response.Operation = settings.Update
	kind, err := a.server.KindFor(scaled[0])
	if err == nil {
		_, _, err = a.establishParent(kind)
	}
	if err != nil {
		return err
	}
	return a.sendRaw(&apiserver.Request{Method: http.MethodPut, Resource: scaled[0], Subresource: "scale"}, a.object)
}

// establishParent sets up the old version of the namespaced object of a kind that has the checked object's name.
func (a *attempt) establishParent(kind schema.GroupVersionKind) (mapping *meta.RESTMapping, exists bool, err error) {
	a.object.SetNamespace(cmp.Or(a.object.GetNamespace(), a.Namespace()))
	mapping, before, err := a.lookUp(a.ctx, kind, a.object.GetNamespace(), a.object.GetName(), manifests.Place{})
	if err != nil {
		return nil, false, err
	}
	key := keyOf(mapping, a.object)
	if before.object == nil && a.isDeclared(key) { // the same files create it
		return mapping, true, nil
	}
	return mapping, before.object != nil, a.establish(a.session, before, mapping, key, &Request{})
}

// sendToSubresource sends a request to a subresource of the object, which exists.
func (a *attempt) sendToSubresource(mapping *meta.RESTMapping, before *oldVersion) error {
	name, rest, _ := strings.Cut(a.Subresource, "?")
	query, err := url.ParseQuery(rest)
	if err != nil {
		return fmt.Errorf("--subresource=%s: %w", a.Subresource, err)
	}
	known, err := a.server.Subresources(mapping.Resource)
	if err != nil {
		return err
	}
	if !slices.Contains(known, name) {
		return undecidablef("%s have no subresource %s. Available: %s", mapping.Resource.Resource, name, cmp.Or(strings.Join(known, ", "), "none"))
	}
	switch name {
	case "exec", "attach", "portforward", "proxy":
		a.response.Operation = settings.Connect
		return a.sendRaw(&apiserver.Request{Method: http.MethodPost, Resource: mapping.Resource, Subresource: name, Query: query}, nil)
	case "scale":
		a.response.Operation = settings.Update
		replicas, found, err := unstructured.NestedInt64(a.object.Object, "spec", "replicas")
		if err != nil || !found {
			return undecidablef("%s %s has no spec.replicas", a.object.GetKind(), a.object.GetName())
		}
		return a.sendRaw(&apiserver.Request{Method: http.MethodPut, Resource: mapping.Resource, Subresource: name}, map[string]any{
			"apiVersion": "autoscaling/v1", "kind": "Scale", "spec": map[string]any{"replicas": replicas},
			"metadata": map[string]any{"name": a.object.GetName(), "namespace": a.object.GetNamespace()},
		})
	}
	return a.write(mapping, before, name)
}
