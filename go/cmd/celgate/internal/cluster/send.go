package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/taint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// Request says how an object is sent.
type Request struct {
	settings.Request
	// Pods is true if the Pod of a workload is checked, too.
	Pods bool
	// Store is true if an admitted request takes effect, so that later requests see it.
	Store bool
	// IsAdministrator is true if the user may do anything, as with a binding to cluster-admin.
	IsAdministrator bool
	// IsTenant is true if a manifest chooses the user, in order to limit what a tool may do.
	IsTenant bool
	// Exists is true if the cluster has the object, even if no request could store it.
	Exists bool
	// IsTransient is true if the tool deletes the object once all is deployed, so that a base does not leave it.
	IsTransient bool
	// LacksVolume is true if the request replaces the object whole, and has no spec.volumeName, which a bound claim has.
	LacksVolume bool
	// InFileOrder is true if the tool does not send namespaces and CRDs first.
	InFileOrder bool
	Exceptions  settings.Exceptions `json:"-"`
	// Inherited has secret values that may have been copied into the object, by a chart or by a mutation of its workload.
	Inherited *secrets.Values `json:"-"`
	// Pending are the objects that come too late for this one and for its Pod.
	Pending []Pending `json:"-"`
	// verbatim is true if a tool has encoded the object, so that no value is a placeholder.
	verbatim bool
	// isProbe is true if unknown values are left out, to see whether the answer changes.
	isProbe bool
}

func (r *Request) authorize(session *apiserver.Session) {
	if r.IsAdministrator {
		session.Administrator = r.User
	}
}

// undecidable is an error that says why there is no response, and what the user can do.
type undecidable struct {
	cause cause.Cause
	text  string
}

func (u *undecidable) Error() string { return u.text }

func undecidablef(format string, args ...any) error {
	return &undecidable{cause.Other, fmt.Sprintf(format, args...)}
}

// missing names unknown objects and says how to supply them.
func missing(unknown ...string) *undecidable {
	if slices.Contains(unknown, apiserver.ConversionWebhook) {
		return &undecidable{cause.UnknownObject, "unknown: " + apiserver.ConversionWebhook + ", which celgate does not call. " +
			"The object, the existing object or a policy uses another version of the resource"}
	}
	return &undecidable{cause.UnknownObject, fmt.Sprintf("unknown: %s. Add it with --with FILE, or use --complete if the cluster does not have it",
		display.Printable(strings.Join(unknown, ", ")))}
}

// attempt holds the state for checking one object.
type attempt struct {
	*Cluster
	*Request
	ctx     context.Context
	session *apiserver.Session
	// object is the copy of the document's object that is sent.
	object   *unstructured.Unstructured
	response *Response
	// result and refused are the client's result and error.
	result  kubeclient.Result
	refused error
}

// SendEntry returns the response for an entry of a deployment. A failure is undecided.
func (c *Cluster) SendEntry(ctx context.Context, entry deployment.Entry, r Request) (v *Response, err error) {
	switch {
	case entry.Failure != nil:
		v = failureResponse(entry, r.Exceptions)
	case entry.Excluded:
		v = newResponse(entry.Document)
		v.Decision = Skipped
	case c.skipCause(entry.Document.Object) != "":
		v = c.skip(entry.Document)
		v.Excepted = v.addExceptions(r.Exceptions.About(v.subject()).OfCause(v.Cause))
	default:
		if v, err = c.Send(ctx, entry.Document, r); err != nil {
			return nil, err
		}
	}
	v.Entry = entry
	if len(entry.Route.Chain) > 0 && entry.Document != nil {
		v.HideInNames(entry.Document.Secrets, entry.Route.Chain)
	}
	return v, nil
}

func failureResponse(entry deployment.Entry, exceptions settings.Exceptions) *Response {
	failure := entry.Failure
	v := &Response{Entry: entry, Secrets: &secrets.Values{}}
	v.setUndecided(&undecidable{failure.Cause, failure.Message()})
	if chain := entry.Route.Chain; len(chain) > 0 && failure.What == deployment.Contents {
		unit := chain[len(chain)-1]
		v.APIVersion = unit.APIVersion
		v.Kind = unit.Kind
		v.Namespace = unit.Namespace
		v.Name = unit.Name
	}
	exceptions = exceptions.About(v.subject())
	v.Excepted = v.addExceptions(exceptions.OfCause(v.Cause))
	if failure.IsUnchecked {
		v.Decision = Skipped
		v.Excepted = v.Excepted || v.addExceptions(exceptions.OfCause(cause.NotRendered))
	}
	return v
}

// Skips reports whether the user does not want an entry checked.
func (c *Cluster) Skips(entry deployment.Entry) bool {
	return entry.Excluded || entry.Document != nil && c.skipCause(entry.Document.Object) == cause.SkippedKind
}

func (c *Cluster) skip(document *manifests.Document) *Response {
	v := newResponse(document)
	v.Decision = Skipped
	v.Cause = c.skipCause(document.Object)
	if kind := document.Object.GroupVersionKind(); c.lacksDefinition(kind) {
		v.IdlePolicies = c.policiesNaming(kind)
	}
	return v
}

// Send decides the request for an object.
func (c *Cluster) Send(ctx context.Context, document *manifests.Document, r Request) (*Response, error) {
	if err := r.Validate(); err != nil {
		return nil, err
	}
	if err := c.addServices(ctx, document.Object); err != nil {
		return nil, fmt.Errorf("reading the cluster's Services: %w", err)
	}
	deletion, err := c.deleteFirst(ctx, document, r)
	if err != nil || deletion != nil && deletion.Decision != Admitted && !deletion.Excepted {
		return deletion, err
	}
	v, effective, err := c.sendWithExceptions(ctx, document, &r, nil, (*attempt).send)
	if err != nil {
		return nil, err
	}
	if effective, err = c.keepForBase(ctx, v, effective, r, (*attempt).send); err != nil {
		return nil, err
	}
	v.AddDeletion(deletion)
	if r.Store && effective.Decision == Admitted && !r.DryRun {
		if err := c.store(effective); err != nil {
			return nil, fmt.Errorf("%s: %w", document.Place, err)
		}
	}
	if r.Pods && r.Subresource == "" && r.Operation != settings.Delete {
		v.Pod, err = c.checkPod(ctx, document, &r, v, effective)
	}
	return v, err
}

// deleteFirst returns the response for the deletion that Request.Recreate begins with, or nil if there is none. The
// deletion is not stored, as the creation replaces the object.
func (c *Cluster) deleteFirst(ctx context.Context, document *manifests.Document, r Request) (*Response, error) {
	if !r.Recreate || r.Operation == settings.Delete || r.Subresource != "" || c.OldVersion(ctx, document) == nil {
		return nil, nil
	}
	r.Operation = settings.Delete
	r.Recreate = false
	v, _, err := c.sendWithExceptions(ctx, document, &r, nil, (*attempt).send)
	return v, err
}

// store makes an admitted request take effect.
func (c *Cluster) store(v *Response) error {
	key, ok := c.keyOfResponse(v)
	if !ok {
		return c.server.Commit(v.session) // a Scale or an Eviction, which changes another object
	}
	group := v.GroupVersionKind().Group
	configuresServer := group == admissionregistrationv1.GroupName || group == apiextensionsv1.GroupName
	if configuresServer && c.isDeclared(key) {
		return nil // Declare has decided which version is in force
	}
	if err := c.server.Commit(v.session); err != nil {
		return err
	}
	c.record(&write{key: key, operation: v.Operation, session: v.session})
	c.oldVersions[key] = &oldVersion{deployed: true}
	if configuresServer {
		c.takeOver(key)
	}
	if configuresServer || slices.Contains(c.ParamKinds(), v.Kind) {
		c.server.Refresh()
	}
	return nil
}

// sendKnown returns the response for the requests that send makes, unless it depends on a value that is not known.
func (c *Cluster) sendKnown(ctx context.Context, document *manifests.Document, r *Request, send func(*attempt) error) (*Response, error) {
	object, unknown := r.copyOf(document)
	v, err := c.attempt(ctx, document, object, r, send)
	if err == nil && v.Decision == Admitted && v.Operation != settings.Update && !r.verbatim {
		v, err = c.checkPending(ctx, v, document, r, send)
	}
	if err != nil || v.Decision == Undecided || v.IsPremature {
		return v, err
	}
	c.checkEncryptedInputs(v)
	if hidden := hiddenFromPlugins(v.Kind, unknown); len(hidden) > 0 && v.Decision == Admitted {
		v.setUnknownValues(hidden, "other objects depend on")
	}
	if v.Decision == Undecided {
		return v, nil
	}
	resend := func(object *unstructured.Unstructured) (*Response, error) {
		probe := *r
		probe.isProbe = true
		return c.attempt(ctx, document, object, &probe, send)
	}
	if len(unknown) > 0 {
		if err := c.checkUnknownValues(v, unknown, resend); err != nil {
			return nil, err
		}
	}
	return v, c.diagnose(v, r, resend)
}

// copyOf returns the object for an attempt, which sets its namespace.
func (r *Request) copyOf(document *manifests.Document) (*unstructured.Unstructured, []unknownValue) {
	if !r.verbatim {
		return withPlaceholders(document)
	}
	content := maps.Clone(document.Object.Object)
	content["metadata"] = runtime.DeepCopyJSONValue(content["metadata"])
	return &unstructured.Unstructured{Object: content}, nil
}

// attempt runs send in a session of its own, which leaves the cluster unchanged.
func (c *Cluster) attempt(
	ctx context.Context, document *manifests.Document, object *unstructured.Unstructured, r *Request, send func(*attempt) error,
) (*Response, error) {
	v := newResponse(document)
	if r.Operation != settings.Apply {
		v.Operation = r.Operation
	}
	v.session = c.server.Begin()
	defer v.session.End()
	v.session.Expected = c.expected
	v.session.Subject = document.Place.String()
	v.session.HasSecretNames = len(document.Secrets) > 0 || r.Inherited != nil && !r.Inherited.IsEmpty()
	if r.IsTenant && !c.server.Complete {
		v.Assumptions = append(v.Assumptions, apiserver.Assumption{
			Fact: "these ServiceAccounts may write the objects that they deploy", Advice: "--complete checks their roles",
			Subject: strings.TrimPrefix(r.User, serviceaccount.ServiceAccountUsernamePrefix),
		})
	}
	r.authorize(v.session)
	a := &attempt{Cluster: c, Request: r, ctx: ctx, session: v.session, object: object, response: v}
	err := send(a)
	v.Namespace = object.GetNamespace()
	if unknown, ok := errors.AsType[*undecidable](err); ok {
		v.setUndecided(unknown)
		c.noteBorrowed(v)
		return v, nil
	}
	if err == nil {
		err = a.decide()
	}
	a.diagnoseViolations()
	c.noteBorrowed(v)
	v.Secrets.AddAll(r.Inherited)
	if v.Evaluated.Request != nil {
		v.Evaluated.Inherited = secrets.Of(document.Secrets)
		v.Evaluated.Inherited.AddAll(r.Inherited)
	}
	if err == nil {
		err = taint.AddSecrets(v.Secrets, &v.Evaluated, c.server.Policies())
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %s", document.Place, v.Secrets.Hide(err.Error()))
	}
	return v, nil
}

func newResponse(d *manifests.Document) *Response {
	v := &Response{
		Entry: deployment.Entry{Document: d}, APIVersion: d.Object.GetAPIVersion(), Kind: d.Object.GetKind(),
		Namespace: d.Object.GetNamespace(), Name: cmp.Or(d.Object.GetName(), d.Object.GetGenerateName()),
		Secrets: secrets.Of(d.Secrets),
	}
	v.Secrets.AddObject(d.Object)
	return v
}
