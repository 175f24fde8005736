package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// diagnose sets the findings of a verdict if the server itself has rejected the object.
func (c *Cluster) diagnose(ctx context.Context, v *Verdict, r *Request, send func(*attempt) error) error {
	if _, byPolicy := v.Denial(); v.Decision != Denied || v.Status == nil || byPolicy {
		return nil
	}
	document := v.Entry.Document
	object, unknown := withPlaceholders(document)
	v.Findings = diagnosis.OfStatus(v.Status, object.Object)
	defer func() { diagnosis.Number(v.Findings) }()
	if !failsToDecode(v) || r.Subresource != "" || v.Operation == settings.Delete {
		return nil
	}
	fields, err := c.server.Undecodable(object)
	if err != nil {
		return fmt.Errorf("%s: finding the invalid fields: %w", document.Place, err)
	}
	fields = slices.DeleteFunc(fields, func(f diagnosis.Finding) bool {
		return slices.ContainsFunc(unknown, func(u unknownValue) bool { return !u.literal && u.text == f.Path.In(object.Object) })
	})
	if len(fields) > 0 {
		v.Findings = fields
	}
	return c.addFindingsBehind(ctx, v, object, r, send)
}

// maxProbes is the number of further requests for one object. Server-side apply reports unknown fields, then types, then the rest.
const maxProbes = 3

// addFindingsBehind sends an object again without the fields that cannot be decoded, as the server has validated nothing yet.
func (c *Cluster) addFindingsBehind(ctx context.Context, v *Verdict, object *unstructured.Unstructured, r *Request, send func(*attempt) error) error {
	probe := *r
	probe.isProbe = true
	var cleared []diagnosis.Finding
	latest := v.Findings
	for range maxProbes {
		blocking := lists.Filter(latest, func(f diagnosis.Finding) bool { return f.IsUndecodable() && !f.IsMissing && len(f.Path) > 0 })
		if len(blocking) == 0 || len(blocking) >= diagnosis.MaxUndecodable {
			break
		}
		for _, f := range blocking {
			f.Path.Clear(object.Object)
		}
		cleared = append(cleared, blocking...)
		next, err := c.attempt(ctx, v.Entry.Document, object.DeepCopy(), &probe, send)
		if err != nil || next.Decision != Denied || next.Status == nil {
			return err
		}
		v.Secrets.AddAll(next.Secrets)
		latest = findingsOfProbe(next, r.Exceptions.About(v.Subject()))
		for i := range latest {
			latest[i].IsDoubtful = mayFollowFrom(&latest[i], cleared)
		}
		v.Findings = append(v.Findings, latest...)
	}
	return nil
}

// failsToDecode also recognizes a patch whose result cannot be decoded.
func failsToDecode(v *Verdict) bool {
	isAboutPatch := func(cause metav1.StatusCause) bool { return cause.Field == "patch" }
	return isUndecodable(v) || v.Status.Details != nil && slices.ContainsFunc(v.Status.Details.Causes, isAboutPatch)
}

func findingsOfProbe(v *Verdict, exceptions settings.Exceptions) (found []diagnosis.Finding) {
	if _, byPolicy := v.Denial(); !byPolicy {
		found = diagnosis.OfStatus(v.Status, v.Entry.Document.Object.Object)
	}
	for _, violation := range v.Causing(v1.Deny) {
		if len(exceptions.OfPolicy(violation.Policy)) == 0 {
			found = append(found, diagnosis.OfViolation(violation))
		}
	}
	// A variable or a ciphertext stands for a value that may be valid.
	return slices.DeleteFunc(found, func(f diagnosis.Finding) bool {
		return len(manifests.VariablesIn(f.Message)) > 0 || strings.Contains(f.Message, manifests.Encrypted)
	})
}

// mayFollowFrom reports whether a finding may only be due to the absence of some fields. The server drops unknown ones anyway.
func mayFollowFrom(f *diagnosis.Finding, cleared []diagnosis.Finding) bool {
	rejectsValue := f.Rule == string(metav1.CauseTypeFieldValueInvalid) || f.Rule == string(metav1.CauseTypeFieldValueNotSupported)
	standsAlone := f.IsUndecodable() || rejectsValue && f.Value != nil
	return slices.ContainsFunc(cleared, func(gone diagnosis.Finding) bool {
		return gone.Rule != diagnosis.UnknownField && (!standsAlone || gone.Path.Overlaps(f.Path))
	})
}

// redactedFindings returns copies of the findings that are not doubtful, with hide applied.
func (v *Verdict) redactedFindings(hide func(string) string) []diagnosis.Finding {
	shown := lists.Filter(v.Findings, func(f diagnosis.Finding) bool { return !f.IsDoubtful })
	for i, f := range shown {
		shown[i].ID = ""
		shown[i].Path = nil
		shown[i].Field = hide(f.Field)
		shown[i].Message = withoutBookkeeping(hide(f.Message))
		if text := fmt.Sprint(f.Value); f.Value != nil && hide(text) != text {
			shown[i].Value = hide(text)
		}
	}
	return shown
}
