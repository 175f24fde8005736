package harness

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apiserver/pkg/authentication/user"
)

// This file has the objects and requests of TestVariablesAsUpstream.

// richMetadata is the metadata of all objects, apart from name and namespace. RAW is a text of raw JSON.
const richMetadata = `"uid": "u", "generateName": "g", "selfLink": "/s", "generation": 2, "creationTimestamp": "2020-01-02T03:04:05Z",
	"deletionTimestamp": "2021-01-02T03:04:05Z", "deletionGracePeriodSeconds": 0, "finalizers": ["f"],
	"labels": {"app": "web"}, "annotations": {"note": "NOTE"},
	"ownerReferences": [{"apiVersion": "v1", "kind": "Node", "name": "n", "uid": "o", "controller": false}],
	"managedFields": [{"manager": "a", "time": "2020-01-02T03:04:05Z", "fieldsV1": {"f:a":{}}}, {"manager": "b", "fieldsV1": RAW}]`

// The contents of objects. MEMORY is a quantity.
const (
	richDeployment = `"spec": {"replicas": 0, "selector": {"matchLabels": {"app": "web"}}, "strategy": {"rollingUpdate": {"maxSurge": "5%", "maxUnavailable": 1}},
		"template": {"spec": {"containers": [{"name": "NOTE", "args": [], "resources": {"limits": {"memory": "MEMORY"}}}]}}}`
	richWidget = `"spec": {"ratio": 3.0, "paused": false, "nullable": null, "tags": [], "extra": {}, "anything": {"half": 0.5},
		"containers": [{"name": "NOTE", "resources": {"limits": {"memory": "MEMORY"}}}]}`
	richNamespace = `"spec": {"finalizers": ["kubernetes"]},
		"status": {"phase": "Active", "conditions": [{"type": "T", "status": "True", "lastTransitionTime": "2020-01-02T03:04:05Z"}]}`
)

// Each variable has its own variant of the objects. Quantities and raw JSON differ only in their spelling.
var (
	objectVariant    = strings.NewReplacer("NOTE", "new", "MEMORY", "64Mi", "RAW", `{"f:a":{},"f:b":{}}`)
	oldObjectVariant = strings.NewReplacer("NOTE", "old", "MEMORY", "67108864", "RAW", `{"f:b":{},"f:a":{}}`)
	paramVariant     = strings.NewReplacer("NOTE", "param", "MEMORY", "67108864", "RAW", `{"f:b":{},"f:a":{}}`)
	namespaceVariant = strings.NewReplacer("NOTE", "namespace", "RAW", `{"f:a":{}, "f:b":{}}`)
)

// richKind is a kind of objects, of which the cluster has params.
type richKind struct{ apiVersion, kind, content string }

var (
	builtinKind   = richKind{"apps/v1", "Deployment", richDeployment}
	customKind    = richKind{"example.com/v1", WidgetKind, richWidget}
	namespaceKind = richKind{"v1", "Namespace", richNamespace}
)

func (k richKind) object(variant *strings.Replacer, namespace, name string) json.RawMessage {
	return json.RawMessage(variant.Replace(fmt.Sprintf(`{"apiVersion": %q, "kind": %q, "metadata": {"namespace": %q, "name": %q, %s}, %s}`,
		k.apiVersion, k.kind, namespace, name, richMetadata, k.content)))
}

func (k richKind) inVersion(apiVersion string) richKind {
	return richKind{apiVersion, k.kind, k.content}
}

// The namespaces of the cluster. Each has a param of both kinds, with the name paramName.
const (
	// Informers know everything in usualNamespace.
	usualNamespace = "usual"
	// unseenNamespace is read from the API server.
	unseenNamespace = "unseen"
	// The params of unseenParamsNamespace are read from the API server. Its spec and status are empty structs.
	unseenParamsNamespace = "unseen-params"

	paramName = "param"
)

// fillVariableCluster creates the namespaces and params.
func fillVariableCluster(t *testing.T, state *State) {
	apply := func(data json.RawMessage, unseen bool) {
		object, err := Decode(data)
		if err != nil {
			t.Fatal(err)
		}
		if err := state.Apply(Change{Apply: object, Unseen: unseen}); err != nil {
			t.Fatal(err)
		}
	}
	kinds := []CaseKind{{"example.com/v1", WidgetKind, true}, {"example.com/v2", WidgetKind, true}}
	if err := state.Apply(Change{Kinds: kindsOf(kinds)}); err != nil {
		t.Fatal(err)
	}
	for _, namespace := range []string{usualNamespace, unseenNamespace, unseenParamsNamespace} {
		kind := namespaceKind
		if namespace == unseenParamsNamespace {
			kind.content = `"spec": {}`
		}
		apply(kind.object(namespaceVariant, "", namespace), namespace == unseenNamespace)
		apply(builtinKind.object(paramVariant, namespace, paramName), namespace == unseenParamsNamespace)
		apply(customKind.object(paramVariant, namespace, paramName), namespace == unseenParamsNamespace)
	}
}

var richUser = &user.DefaultInfo{Name: "alice", UID: "a", Groups: []string{"developers"}, Extra: map[string][]string{"scopes": {"read"}}}

// richUpdate returns a request in which all variables have values.
func richUpdate(kind richKind, namespace string) CaseRequest {
	return CaseRequest{
		Name:      fmt.Sprintf("update of a %s of %s in the namespace %q", kind.kind, kind.apiVersion, namespace),
		Operation: "UPDATE", Object: kind.object(objectVariant, namespace, "web"), OldObject: kind.object(oldObjectVariant, namespace, "web"),
		Options: json.RawMessage(`{"apiVersion": "meta.k8s.io/v1", "kind": "UpdateOptions", "fieldManager": "m", "dryRun": ["All"]}`),
		DryRun:  true, User: richUser, Kindless: true,
	}
}

// variableRequests has a request for each way in which upstream obtains a variable. Policies match version v1 of all kinds.
func variableRequests() []CaseRequest {
	return []CaseRequest{
		richUpdate(builtinKind, usualNamespace),
		richUpdate(customKind, usualNamespace),
		richUpdate(builtinKind.inVersion("apps/v1beta1"), unseenParamsNamespace),
		richUpdate(customKind.inVersion("example.com/v2"), unseenNamespace),
		{Name: "creation of a Namespace by a user without a name", Object: namespaceKind.object(objectVariant, "", "new"), User: &user.DefaultInfo{}},
		{Name: "deletion", Operation: "DELETE", OldObject: builtinKind.object(oldObjectVariant, usualNamespace, "web")},
		{
			Name: "connection to a subresource", Operation: "CONNECT", Object: json.RawMessage(`{"apiVersion": "v1", "kind": "PodExecOptions", "command": ["sh"]}`),
			APIVersion: "v1", Kind: "PodExecOptions", Resource: "pods", Subresource: "exec", Namespace: pointer(usualNamespace), ObjectName: pointer("web"),
		},
	}
}

// requestContent has the fields of the variable request, including those that its type does not declare.
const requestContent = `{"uid": "", "name": "web", "namespace": "usual", "operation": "UPDATE", "dryRun": true, "object": null, "oldObject": null,
	"kind": {"group": "apps", "version": "v1", "kind": "Deployment"}, "requestKind": {"version": "v1"}, "subResource": "exec",
	"resource": {"group": "apps", "version": "v1", "resource": "deployments"}, "requestResource": {"version": "v1"}, "requestSubResource": "exec",
	"userInfo": {"username": "alice", "uid": "a", "groups": ["developers"], "extra": {"scopes": ["read"]}},
	"options": {"kind": "UpdateOptions", "dryRun": ["All"]}}`

// namedRequest is a request with a description.
type namedRequest struct {
	*Request
	description string
}

func namedRequests(t *testing.T, cases ...CaseRequest) (requests []namedRequest) {
	for _, c := range cases {
		request, err := c.Request()
		if err != nil {
			t.Fatal(err)
		}
		requests = append(requests, namedRequest{request, c.Name})
	}
	return requests
}
