package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
)

// send sends the requests for the object. A rejection by the server is not an error.
func (a *attempt) send() error {
	if action, ok := actions[a.object.GroupVersionKind().GroupKind()]; ok && a.Subresource == "" {
		return a.sendAction(action)
	}
	if a.object.GroupVersionKind().GroupKind() == scaleKind {
		return a.sendScale()
	}
	written := a.object.GetNamespace()
	mapping, err := a.locate(a.object)
	if meta.IsNoMatchError(err) {
		unknown := &undecidable{cause.UnknownKind, a.unknownKind(a.object)}
		if a.lacksDefinition(a.object.GroupVersionKind()) {
			unknown.cause = cause.NoCRD
		}
		return unknown
	}
	if err != nil {
		return err
	}
	if flag := a.description.Namespace; flag != "" && written != flag && written != "" && a.object.GetNamespace() != "" {
		a.assume(fmt.Sprintf("--namespace=%s applies only to objects without a namespace", flag), "With this flag, kubectl rejects objects of other namespaces")
	}
	if err := a.followOrder(mapping); err != nil {
		return err
	}
	return a.sendTo(mapping)
}

// sendTo sets up the object's old version, and sends the request for its operation.
func (a *attempt) sendTo(mapping *meta.RESTMapping) error {
	before, err := a.oldVersionOf(a.ctx, mapping, a.object, a.response.Entry.Document.Place)
	if a.Operation == settings.Create && a.Subresource == "" && !live.IsTimeout(err) { // a user may create what they cannot read
		if err == nil && before.object != nil {
			a.assume("objects that exist are created as if they did not", "A server answers AlreadyExists")
		}
		before = &oldVersion{}
	} else if err != nil {
		return err
	}
	if a.Recreate {
		before = &oldVersion{}
	}
	if before.object == nil && a.Exists {
		before = a.unvalidated(mapping)
	}
	if before.object == nil && (a.Subresource != "" || a.Operation == settings.Delete) {
		if a.live != nil {
			a.assume("objects that are missing from the cluster exist as their manifests define them", "A server answers NotFound")
		}
		before = &oldVersion{object: a.object}
	}
	if before.object == nil && a.Operation == settings.Update {
		return undecidablef("unknown: the old version of %s %s. Pass it with --old or --with", a.object.GetKind(), a.object.GetName())
	}
	a.response.Secrets.AddObject(before.object)
	if err := a.establish(a.session, before, mapping, keyOf(mapping, a.object), a.Request); err != nil {
		return err
	}
	switch {
	case a.Subresource != "":
		return a.sendToSubresource(mapping, before)
	case a.Operation == settings.Delete:
		return a.sendRaw(&apiserver.Request{Method: http.MethodDelete, Resource: mapping.Resource}, a.deleteOptions())
	}
	return a.write(mapping, before, "")
}

// write uses kubectl to create or update the object, or one of its subresources.
func (a *attempt) write(mapping *meta.RESTMapping, before *oldVersion, subresource string) error {
	client, err := kubeclient.New(a.session.Transport(a.Sender()), mapping, a.Options)
	if err != nil {
		return err
	}
	client.Subresource = subresource
	client.Absent = before.object == nil && (a.User == "" || a.IsAdministrator || !a.server.Complete) && a.server.CanGet(mapping.Resource)
	a.response.Operation = settings.Update
	if before.object == nil {
		a.response.Operation = settings.Create
	}
	switch {
	case a.Applies() && a.object.GetName()+a.object.GetGenerateName() != "":
		a.noteUnknownOwners(before)
		a.result, a.refused = client.Apply(a.object)
	case before.object == nil: // the server's error for a missing name is clearer than kubectl's
		a.result, a.refused = client.Create(a.object)
	default:
		a.result, a.refused = client.Update(before.original(a.object), a.object)
	}
	return nil
}

// noteUnknownOwners records an assumption if an object does not track which of its fields were applied.
func (a *attempt) noteUnknownOwners(before *oldVersion) {
	switch {
	case before.deployed || !before.isStored() || before.place.File == "" && a.live == nil:
	case !a.ServerSide && !kubeclient.WasApplied(before.object):
		a.assume("objects without a last-applied-configuration annotation keep the fields that files omit",
			"If they were applied server-side, use --server-side")
	case a.ServerSide && len(before.object.GetManagedFields()) == 0:
		a.assume("objects without managedFields were never applied server-side", "Export them with `kubectl get --show-managed-fields`")
	}
}

func (a *attempt) assume(fact, advice string) {
	a.response.Assumptions = append(a.response.Assumptions, apiserver.Assumption{Fact: fact, Advice: advice})
}

// deleteOptions are those of `kubectl delete`.
func (a *attempt) deleteOptions() *metav1.DeleteOptions {
	options := &metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}
	if a.DryRun {
		options.DryRun = []string{metav1.DryRunAll}
	}
	return options
}

// sendRaw sends a request for the object that kubectl has no generic code for. body may be nil.
func (a *attempt) sendRaw(r *apiserver.Request, body any) error {
	r.Namespace = a.object.GetNamespace()
	r.Name = a.object.GetName()
	r.User = a.User
	r.Groups = a.Groups
	r.UID = a.UID
	r.Extra = a.Extra
	if r.Name == "" {
		return undecidablef("the %s has no name", a.object.GetKind())
	}
	if r.Query == nil && r.Method != http.MethodDelete {
		r.Query = url.Values{"fieldValidation": {metav1.FieldValidationStrict}}
		if a.DryRun {
			r.Query.Set("dryRun", metav1.DryRunAll)
		}
	}
	return a.sendBody(r, body)
}

// sendBody sends a request as it is. body may be nil.
func (a *attempt) sendBody(r *apiserver.Request, body any) (err error) {
	if body != nil {
		if r.Body, err = json.Marshal(body); err != nil {
			return err
		}
	}
	answer, err := a.session.Send(a.ctx, r)
	if err == nil && answer.Status != nil {
		a.refused = errors.New(answer.Status.Message)
	}
	return err
}
