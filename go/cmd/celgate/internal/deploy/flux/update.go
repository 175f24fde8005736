package flux

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/fluxcd/pkg/ssa"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
)

// updateClient lets Flux's ResourceManager update one existing object. That calls only Get, Patch and Delete.
type updateClient struct {
	client.Client
	cluster  *cluster.Cluster
	mapping  *meta.RESTMapping
	document *manifests.Document
	request  cluster.Request

	// refused is the verdict on the update for which Flux has deleted the object, and deletion that on the deletion.
	refused, deletion *cluster.Response
	// verdict is that on the last write. err is a failure of celgate, which Flux must not handle.
	verdict *cluster.Response
	err     error
}

var errNotAdmitted = errors.New("the request is not admitted")

func (c *updateClient) update(ctx context.Context, options ssa.ApplyOptions) (*cluster.Response, error) {
	_, err := ssa.NewResourceManager(c, nil, owner).Apply(ctx, c.document.Object, options)
	switch {
	case c.err != nil:
		return nil, c.err
	case c.verdict == nil:
		return cluster.Unchanged(c.document), nil
	case err != nil && c.verdict.Decision == cluster.Admitted:
		return cluster.Refused(c.document, "Flux: "+c.verdict.Secrets.Hide(err.Error()), c.request), nil
	case c.deletion != nil:
		c.explainForce()
	}
	return c.verdict, nil
}

// explainForce says why Flux has deleted the object. Flux takes any answer Invalid for an immutable field, and that is also
// the default reason of a policy's denial.
func (c *updateClient) explainForce() {
	v := c.verdict
	v.MarkReplaced("Flux's force", c.refused)
	if v == c.deletion {
		return
	}
	v.AddDeletion(c.deletion)
	if denial, byPolicy := c.refused.Denial(); v.Decision == cluster.Denied {
		v.Advise(strings.TrimSuffix("With force, Flux deletes the existing object first, and then cannot create it. "+v.Hint, ". "))
	} else if byPolicy {
		v.Warn("with force, Flux deletes and recreates the object because its update is denied: " + denial.DenialText())
	}
}

// Get implements client.Client.
func (c *updateClient) Get(ctx context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	if c.deletion != nil {
		return apierrors.NewNotFound(c.mapping.Resource.GroupResource(), key.Name)
	}
	return answerOf(c.forward(ctx, http.MethodGet, runtime.ContentTypeJSON, nil), into)
}

// Delete implements client.Client.
func (c *updateClient) Delete(ctx context.Context, _ client.Object, options ...client.DeleteOption) error {
	body, _ := json.Marshal(new(client.DeleteOptions).ApplyOptions(options).AsDeleteOptions()) // it is plain data
	c.refused = c.verdict
	c.verdict = c.forward(ctx, http.MethodDelete, runtime.ContentTypeJSON, body)
	c.deletion = c.verdict
	return answerOf(c.verdict, nil)
}

// Patch implements client.Client.
func (c *updateClient) Patch(ctx context.Context, object client.Object, patch client.Patch, options ...client.PatchOption) error {
	if patch.Type() != types.ApplyPatchType {
		body, _ := patch.Data(object) // the cleanup of metadata is a raw patch
		c.verdict = c.forward(ctx, http.MethodPatch, string(patch.Type()), body)
		return answerOf(c.verdict, object)
	}
	request := c.request
	request.Store = len(new(client.PatchOptions).ApplyOptions(options).DryRun) == 0
	sent := *c.document
	sent.Object = object.(*unstructured.Unstructured).DeepCopy()
	v, err := c.cluster.SendEntry(ctx, deployment.Entry{Document: &sent}, request)
	c.verdict = v
	c.err = cmp.Or(c.err, err)
	return answerOf(v, object)
}

// forward returns nil after a failure of celgate.
func (c *updateClient) forward(ctx context.Context, method, contentType string, body []byte) *cluster.Response {
	raw := kubeclient.RawRequest{Method: method, URI: c.uri(), Header: http.Header{"Content-Type": {contentType}}, Body: body}
	v, _, err := c.cluster.Forward(ctx, c.document, cluster.Forwarded{RawRequest: raw, Mark: func(*manifests.Document) {}}, c.request)
	c.err = cmp.Or(c.err, err)
	return v
}

func (c *updateClient) uri() string {
	r := apiserver.Request{Resource: c.mapping.Resource, Name: c.document.Object.GetName(), Query: url.Values{"fieldManager": {owner.Field}}}
	if c.mapping.Scope.Name() == meta.RESTScopeNameNamespace {
		r.Namespace = c.document.Object.GetNamespace()
	}
	return r.URL()
}

// answerOf gives Flux the server's object or error. Both arguments may be nil.
func answerOf(v *cluster.Response, into client.Object) error {
	switch {
	case v != nil && v.Decision == cluster.Denied && v.Status != nil:
		return &apierrors.StatusError{ErrStatus: *v.Status}
	case v == nil || v.Decision != cluster.Admitted:
		return errNotAdmitted
	case into == nil:
		return nil
	}
	return json.Unmarshal(v.Stored, into)
}
