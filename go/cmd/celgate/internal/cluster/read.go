package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// Reader answers a tool's requests for discovery and for other objects than its own.
type Reader struct {
	Cluster *Cluster
	Request Request
	// Namespace is taken to exist.
	Namespace string
	// Assumptions are those of all lookups so far. Secrets has the values that they have returned.
	Assumptions []apiserver.Assumption
	Secrets     secrets.Values
	// hasLookedUpSecret also covers the Secrets that this run has deployed, whose values are not recorded.
	hasLookedUpSecret bool
}

// Read answers a GET request.
func (r *Reader) Read(ctx context.Context, raw kubeclient.RawRequest) (kubeclient.RawResponse, error) {
	response, _, err := r.read(ctx, raw)
	return response, err
}

// Lookup is Read for untrusted code, which can print whatever it reads. It gets no value of a real cluster's Secret.
func (r *Reader) Lookup(ctx context.Context, raw kubeclient.RawRequest) (kubeclient.RawResponse, error) {
	response, info, err := r.read(ctx, raw)
	if err != nil || info == nil {
		return response, err
	}
	if r.Cluster.live == nil && !r.Cluster.description.Complete || r.Cluster.description.IsSnapshot {
		if info.Name == "" || response.Code == http.StatusNotFound {
			r.assume("the cluster has no further objects of these resources, which charts look up", info.Resource, "Add them with --with FILE")
		}
	}
	if info.APIGroup == "" && info.Resource == "secrets" && !response.Failed() {
		response.Body, err = r.protectSecrets(response.Body)
	}
	return response, err
}

func (r *Reader) assume(fact, subject, advice string) {
	r.Assumptions = append(r.Assumptions, apiserver.Assumption{Fact: fact, Subject: subject, Advice: advice})
}

// read also describes the request, if it is for objects.
func (r *Reader) read(ctx context.Context, raw kubeclient.RawRequest) (kubeclient.RawResponse, *request.RequestInfo, error) {
	server := r.Cluster.server
	notFound := kubeclient.RawResponse{Code: http.StatusNotFound}
	info, err := apiserver.ParseRequest(raw.Method, raw.URI)
	if err != nil || info.Subresource != "" || info.Verb != "get" && info.Verb != "list" {
		return notFound, nil, nil
	}
	if document := r.discover(info.Path); document != nil {
		body, err := json.Marshal(document)
		return kubeclient.RawResponse{Code: http.StatusOK, Body: body}, nil, err
	}
	kind, err := server.KindFor(schema.GroupVersionResource{Group: info.APIGroup, Version: info.APIVersion, Resource: info.Resource})
	if err != nil || !info.IsResourceRequest {
		return notFound, nil, nil
	}
	session := server.Begin()
	defer session.End()
	session.HasSecretNames = r.hasLookedUpSecret || !r.Secrets.IsEmpty()
	r.Request.authorize(session)
	if err := server.AssumeNamespace(r.Namespace); err != nil {
		return notFound, nil, err
	}
	if err := r.undoMutations(session, kind); err != nil {
		return notFound, nil, err
	}
	if err := r.fetch(ctx, session, kind, info); live.IsTimeout(err) {
		return notFound, nil, err
	} else if err != nil {
		r.assume("the cluster has none of these objects, which Helm asks for", err.Error(), "Allow them to be read, or add them with --with FILE")
	}
	response, err := raw.Send(ctx, session.Transport(r.Request.Sender()))
	return response, info, err
}

// fetch adds the real cluster's objects for a request to a session, unless files or a deployer have replaced them.
func (r *Reader) fetch(ctx context.Context, session *apiserver.Session, kind schema.GroupVersionKind, info *request.RequestInfo) error {
	c := r.Cluster
	mapping, err := c.server.Find(kind)
	if err != nil || c.live == nil {
		return err
	}
	objects, err := c.live.Read(ctx, kind, info.Name, live.Selection{Namespace: info.Namespace, Labels: info.LabelSelector})
	if err != nil {
		return err
	}
	for _, object := range objects {
		key := keyOf(mapping, object)
		if known := c.oldVersions[key]; known != nil && known.deployed || c.server.Has(mapping.Resource.GroupResource(), key.name) {
			continue
		}
		if err := session.Put(mapping, object); err != nil {
			return hideSecrets(err, object)
		}
	}
	return nil
}

// protectSecrets records the values of a Secret or a list of them. It replaces those of a real cluster instead.
func (r *Reader) protectSecrets(body []byte) ([]byte, error) {
	decoded, err := runtime.Decode(unstructured.UnstructuredJSONScheme, body)
	if err != nil {
		return nil, fmt.Errorf("the server's Secrets cannot be decoded: %T", err)
	}
	var all []unstructured.Unstructured
	switch decoded := decoded.(type) {
	case *unstructured.UnstructuredList:
		all = decoded.Items
	case *unstructured.Unstructured:
		all = append(all, *decoded)
	}
	for _, secret := range all {
		r.hasLookedUpSecret = true
		key := objectKey{"secrets", cache.MetaObjectToName(&secret).String()}
		switch old := r.Cluster.oldVersions[key]; {
		case r.Cluster.isRealSecret(key):
			replaceValues(&secret)
			r.assume("no verdict depends on the values of these Secrets, for which charts get placeholders", key.name, "A chart could print the real ones")
		case old == nil || !old.deployed: // otherwise the chart has made the values itself
			r.Secrets.AddObject(&secret)
		}
	}
	return json.Marshal(decoded)
}

// undoMutations makes a session show the objects of a kind without what policies may have copied from Secrets.
func (r *Reader) undoMutations(session *apiserver.Session, kind schema.GroupVersionKind) error {
	server := r.Cluster.server
	for key, manifest := range r.Cluster.unmutated {
		mapping, err := server.Find(manifest.GroupVersionKind())
		if err != nil || manifest.GetKind() != kind.Kind || !server.Has(mapping.Resource.GroupResource(), key.name) {
			continue
		}
		if err := session.Put(mapping, manifest); err != nil {
			return hideSecrets(err, manifest)
		}
	}
	return nil
}

// discover returns a discovery document, or nil. Helm fails to look up a kind whose version it cannot discover, so a
// version that the cluster may have is served without resources.
func (r *Reader) discover(path string) any {
	server := r.Cluster.server
	document := server.Discover(path)
	version, err := schema.ParseGroupVersion(strings.TrimPrefix(path, "/apis/"))
	if document != nil || err != nil || server.Complete || !mayBeCustom(version.WithKind("")) {
		return document
	}
	r.assume("the cluster has these APIs, in which charts look up objects, but no such objects", version.String(), "Helm fails if it lacks their CRDs")
	return &metav1.APIResourceList{GroupVersion: version.String()}
}
