package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/taint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// Forwarded is a request that a tool's own code has made for an object.
type Forwarded struct {
	kubeclient.RawRequest
	// IsShared is true if the tool only makes sure that the object exists. It then sees that of another deployment, too.
	IsShared bool
	// Mark adds what the tool would have added to an old version that the user has given as a manifest.
	Mark func(*manifests.Document)
}

// Forward returns the response for a tool's request, and the response for the tool. If the operation is Create, the
// request sees no old version. The caller checks the Pod, with CheckPod.
func (c *Cluster) Forward(ctx context.Context, document *manifests.Document, f Forwarded, r Request) (*Response, kubeclient.RawResponse, error) {
	var response kubeclient.RawResponse
	var key objectKey
	if err := c.addServices(ctx, document.Object); err != nil {
		return nil, response, fmt.Errorf("reading the cluster's Services: %w", err)
	}
	r.verbatim = len(document.Unresolved) == 0 || f.Method == http.MethodGet || f.Method == http.MethodDelete
	send := func(a *attempt) error {
		mapping, err := a.locate(a.object)
		switch {
		case err != nil: // its CRD is gone
			response = kubeclient.RawResponse{Code: http.StatusNotFound}
			return undecidablef("%s", err)
		case a.isProbe:
			return a.probe(mapping, f)
		}
		response = kubeclient.RawResponse{Code: http.StatusInternalServerError}
		key = keyOf(mapping, a.object)
		return a.forward(mapping, f, &response)
	}
	v, effective, err := c.sendWithExceptions(ctx, document, &r, nil, send)
	if err == nil && f.Method != http.MethodGet {
		effective, err = c.keepForBase(ctx, v, effective, r, send)
	}
	if err != nil {
		return nil, response, err
	}
	v.effective = effective
	switch {
	case f.Method == http.MethodGet && response.Code == http.StatusNotFound:
		c.expected[key.String()] = true
	case f.Method == http.MethodGet:
		v.Stored = response.Body
	case r.Store && effective.Decision == Admitted:
		c.takeOver(key)
		if err := c.store(effective); err != nil {
			return nil, response, fmt.Errorf("%s: %w", document.Place, err)
		}
		c.oldVersions[key] = &oldVersion{deployed: true}
		if len(effective.Evaluated.Changes) > 0 && !effective.Secrets.IsEmpty() {
			c.unmutated[key] = document.Object
		}
	}
	return v, response, nil
}

// probe repeats a request with the attempt's object. The tool does not get the response.
func (a *attempt) probe(mapping *meta.RESTMapping, f Forwarded) (err error) {
	if f.Body, err = json.Marshal(a.object.Object); err != nil {
		return err
	}
	return a.forward(mapping, f, &kubeclient.RawResponse{})
}

func (a *attempt) forward(mapping *meta.RESTMapping, f Forwarded, response *kubeclient.RawResponse) error {
	key := keyOf(mapping, a.object)
	before, err := a.oldVersionFor(mapping, f)
	if err != nil {
		return err
	}
	a.response.Secrets.AddObject(before.object)
	if err := a.establish(a.session, before, mapping, key, a.Request); err != nil {
		return err
	}
	switch {
	case f.Method == http.MethodDelete:
		a.response.Operation = settings.Delete
	case f.Method == http.MethodPost || before.object == nil:
		a.response.Operation = settings.Create
	default:
		a.response.Operation = settings.Update
	}
	if f.Header.Get("Content-Type") == string(types.ApplyPatchType) && !before.deployed && before.isStored() && len(before.object.GetManagedFields()) == 0 {
		// Snapshots and most exports lack them. The server would see a conflict in each change.
		f.URI = strings.Replace(f.URI, "force=false", "force=true", 1)
		a.assume("objects without managedFields have no conflicts with a chart, and keep the fields that it omits",
			"Export them with `kubectl get --show-managed-fields`")
	}
	if before.object != nil && a.isRealSecret(key) {
		f.Body = restoreValues(f.Body, before.object)
	}
	if *response, err = f.Send(a.ctx, a.session.Transport(a.Sender())); err != nil {
		return err
	}
	if response.Failed() {
		a.refused = errors.New(http.StatusText(response.Code))
	} else if f.Method == http.MethodDelete {
		a.session.Remove(mapping.Resource.GroupResource(), key.name) // controllers would remove its finalizers
	}
	return nil
}

func (a *attempt) oldVersionFor(mapping *meta.RESTMapping, f Forwarded) (*oldVersion, error) {
	if a.Operation == settings.Create {
		return &oldVersion{}, nil
	}
	if f.IsShared && (a.live == nil || a.isDeclared(keyOf(mapping, a.object))) {
		existing, err := a.server.Get(mapping, keyOf(mapping, a.object).name)
		return &oldVersion{object: existing, deployed: true}, err
	}
	before, err := a.oldVersionOf(a.ctx, mapping, a.object, a.response.Entry.Document.Place)
	if err != nil {
		return nil, err
	}
	if key := keyOf(mapping, a.object); a.live != nil && a.oldVersions[key] == nil {
		a.oldVersions[key] = before // a tool asks several times
	}
	if !before.isOld || before.object == nil || before.isStored() {
		return before, nil
	}
	marked := &manifests.Document{Object: before.object.DeepCopy()}
	f.Mark(marked)
	return &oldVersion{object: marked.Object, place: before.place, isOld: true}, nil
}

// TookEffect reports whether a forwarded request was admitted, at least without the excepted policies.
func (v *Response) TookEffect() bool { return v.effective != nil && v.effective.Decision == Admitted }

// CheckPod adds the response for the Pod to that on a forwarded request.
func (c *Cluster) CheckPod(ctx context.Context, v *Response, r Request) (err error) {
	if r.Pods && v.TookEffect() && v.Operation != settings.Delete && v.effective.Stored != nil {
		v.Pod, err = c.checkPod(ctx, v.Entry.Document, &r, v, v.effective)
	}
	return err
}

// Refused returns the response for an object that a tool refuses by itself.
func Refused(document *manifests.Document, message string, r Request) *Response {
	v := newResponse(document)
	v.Decision = Denied
	v.Message = message
	v.Excepted = v.addExceptions(r.Exceptions.About(v.subject()).OfCause(v.Cause))
	return v
}

// Unchanged returns the response for an object that a tool leaves as it is.
func Unchanged(document *manifests.Document) *Response {
	v := newResponse(document)
	v.Decision = Admitted
	v.Unchanged = true
	v.effective = v
	return v
}

// Collected returns the response for an object that Kubernetes deletes by itself, with its Namespace or CRD.
func Collected(document *manifests.Document) *Response {
	v := newResponse(document)
	v.Decision = Admitted
	v.Operation = settings.Delete
	return v
}

// Evaluate returns what only the policies make of a request for an object.
func (c *Cluster) Evaluate(ctx context.Context, object *unstructured.Unstructured, r *apiserver.Admission) (*Response, error) {
	v := &Response{Kind: object.GetKind(), Namespace: object.GetNamespace(), Name: object.GetName(), Decision: Admitted}
	v.Secrets = &secrets.Values{}
	evaluated, err := c.server.Evaluate(ctx, r)
	switch {
	case apierrors.IsNotFound(err):
		v.setUndecided(&undecidable{text: "its namespace was unknown when the comparison began"})
		return v, nil
	case err != nil:
		return nil, err
	case evaluated.DeniedByPolicy:
		v.Decision = Denied
	}
	v.Evaluated = *evaluated
	return v, taint.AddSecrets(v.Secrets, &v.Evaluated, c.server.Policies())
}
