package e2e

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// crdSpec is what varies in the CRDs of a history.
type crdSpec struct {
	kind, plural string
	namespaced   bool
	// served has the versions that the CRD lists.
	served  map[string]bool
	storage string
	webhook bool
	// defaults has those of the fields of spec.
	defaults fields
	// keyedPorts says that spec.ports is a map list, and not atomic.
	keyedPorts bool
}

var plurals = map[string][]string{limitKind: {"limits", "limits", "caps"}, widgetKind: {"widgets", "widgets", "gadgets"}}

func (h *history) newCRD(kind string) *crdSpec {
	return h.changedCRD(&crdSpec{kind: kind, plural: h.pick(plurals[kind]...), namespaced: h.oneIn(2)})
}

// changedCRD generates all that an update can change.
func (h *history) changedCRD(before *crdSpec) *crdSpec {
	crd := &crdSpec{
		kind: before.kind, plural: before.plural, namespaced: before.namespaced,
		served: map[string]bool{}, storage: h.pick(crdVersions...), webhook: h.oneIn(2), defaults: fields{}, keyedPorts: h.oneIn(2),
	}
	for _, version := range crdVersions {
		// A version stays listed: objects may be stored in it, and none can be applied whose managedFields name an unknown version.
		_, listed := before.served[version]
		if served := !h.oneIn(4); served || listed || version == crd.storage {
			crd.served[version] = served
		}
	}
	if len(crd.servedVersions()) == 0 {
		crd.served[crd.storage] = true
	}
	if h.oneIn(2) {
		crd.defaults["mode"] = h.pick("fast", "safe")
	}
	if h.oneIn(3) {
		crd.defaults["ports"] = []any{}
	}
	return crd
}

// serves is false for a nil CRD.
func (crd *crdSpec) serves(version string) bool { return crd != nil && crd.served[version] }

func (crd *crdSpec) servedVersions() []string {
	return slices.DeleteFunc(slices.Clone(crdVersions), func(version string) bool { return !crd.serves(version) })
}

// mapsAs reports whether another CRD, which may be nil, gives a version the same resource and scope.
func (crd *crdSpec) mapsAs(other *crdSpec, version string) bool {
	return other.serves(version) && other.plural == crd.plural && other.namespaced == crd.namespaced
}

// scopeOf returns the namespaces, or only "" if the CRD is cluster-scoped.
func (crd *crdSpec) scopeOf(namespaces []string) []string {
	if crd.namespaced {
		return namespaces
	}
	return []string{""}
}

func (h *history) crdObject(crd *crdSpec) *historyObject {
	ports := fields{"type": "array", "items": fields{
		"type": "object", "required": []string{"name"}, "properties": fields{"name": fields{"type": "string"}},
	}}
	if crd.keyedPorts {
		ports["x-kubernetes-list-type"] = "map"
		ports["x-kubernetes-list-map-keys"] = []string{"name"}
	}
	properties := fields{"size": fields{"type": "integer"}, "mode": fields{"type": "string"}, "convertedTo": fields{"type": "string"}, "ports": ports}
	for name, value := range crd.defaults {
		properties[name].(fields)["default"] = value
	}
	schema := fields{"openAPIV3Schema": fields{"type": "object", "properties": fields{"spec": fields{"type": "object", "properties": properties}}}}
	var versions []fields
	for _, version := range slices.Sorted(maps.Keys(crd.served)) {
		versions = append(versions, fields{"name": version, "served": crd.served[version], "storage": version == crd.storage, "schema": schema})
	}
	conversion := fields{"strategy": "None"}
	if crd.webhook {
		conversion = fields{"strategy": "Webhook", "webhook": fields{
			"conversionReviewVersions": []string{"v1"}, "clientConfig": h.webhooks.clientConfig("/convert"),
		}}
	}
	scope := "Cluster"
	if crd.namespaced {
		scope = "Namespaced"
	}
	return newObject("apiextensions.k8s.io/v1", "CustomResourceDefinition", "customresourcedefinitions", "", crd.plural+"."+h.group(), fields{
		"spec": fields{
			"group": h.group(), "names": fields{"kind": crd.kind, "plural": crd.plural}, "scope": scope, "versions": versions, "conversion": conversion,
		},
	})
}

// customObject generates a Limit or a Widget in a version that is served.
func (h *history) customObject(crd *crdSpec, namespace, name string) *historyObject {
	spec := fields{"size": h.random.IntN(10)}
	if h.oneIn(3) {
		spec["mode"] = "own"
	}
	if h.oneIn(2) {
		spec["ports"] = []fields{{"name": "http"}}
	}
	object := newObject(h.group()+"/"+h.pick(crd.servedVersions()...), crd.kind, crd.plural, namespace, name, fields{"spec": spec})
	return object.labelled(fields{"params": h.name, "tier": h.pick("gold", "iron")})
}

// asServed returns a custom resource with a path that is served, which the version in which it was written may no longer be.
func (h *history) asServed(object *historyObject, crd *crdSpec) *historyObject {
	served := *object
	served.path = strings.Replace(object.path, fmt.Sprint(object.content["apiVersion"]), h.group()+"/"+crd.servedVersions()[0], 1)
	return &served
}

// newObject adds apiVersion, kind and metadata to content.
func newObject(apiVersion, kind, plural, namespace, name string, content fields) *historyObject {
	metadata := fields{"name": name}
	prefix := "/apis/" + apiVersion
	if apiVersion == "v1" {
		prefix = "/api/v1"
	}
	if namespace != "" {
		metadata["namespace"] = namespace
		prefix += "/namespaces/" + namespace
	}
	maps.Copy(content, fields{"apiVersion": apiVersion, "kind": kind, "metadata": metadata})
	return &historyObject{path: path.Join(prefix, plural, name), content: content}
}

func (o *historyObject) labelled(labels fields) *historyObject {
	o.content["metadata"].(fields)["labels"] = labels
	return o
}
