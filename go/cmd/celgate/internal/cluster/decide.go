package cluster

import (
	"encoding/json"
	"net/http"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// imposedFinalizer matches the server's warning about the name of a finalizer that Argo CD has chosen, and not the user.
var imposedFinalizer = regexp.MustCompile(`^metadata\.finalizers: "[\w-]+\.argocd\.argoproj\.io": prefer `)

// decide derives the response from the server's answers and the client's result.
func (a *attempt) decide() (err error) {
	v := a.response
	var unknown []string
	var decisive *apiserver.Answer
	for _, answer := range a.session.Answers {
		// A client may write more than once. Later writes only fix up managedFields.
		if decisive == nil && answer.Method != http.MethodGet {
			decisive = answer
		}
		unknown = append(unknown, answer.Unknown...)
		v.Assumptions = append(v.Assumptions, answer.Assumptions...)
		ofUser := slices.DeleteFunc(slices.Clone(answer.Warnings), imposedFinalizer.MatchString)
		v.Warnings = lists.AppendNew(v.Warnings, ofUser...)
	}
	v.Warnings = append(v.Warnings, a.result.Warnings...)
	if decisive != nil {
		v.Evaluated = decisive.Evaluated
		v.Stored = decisive.Object
		v.Annotations = decisive.Annotations
		v.Webhooks = decisive.Webhooks
		v.TruncatedWarnings = decisive.TruncatedWarnings
	}
	if v.Evaluated.Validated && a.object.GetName() == "" {
		v.generatedName = v.Evaluated.Request.GetName()
	}
	switch refusal := refusalOf(a.session); {
	case len(unknown) > 0:
		v.setUndecided(missing(unknown...))
	case refusal != nil && refusal.Status.Reason == metav1.StatusReasonTimeout:
		v.setUndecided(&undecidable{cause.Other, "the request took longer than the server's limit of 34 seconds. Try again on a less busy machine"})
	case a.refused != nil:
		v.Decision = Denied
		v.Message = messageOf(refusal, a.refused)
		if refusal != nil {
			v.Reason = string(refusal.Status.Reason)
			v.Status = refusal.Status
			if details := v.Status.Details; details != nil && a.object.GetName() == "" {
				v.generatedName = details.Name
			}
			v.Message = v.WithoutRandomName(diagnosis.InOrder(v.Status, !apiserver.IsBuiltIn(v.GroupVersionKind().Group)))
		}
		v.Hint = a.hint(refusal)
	default:
		v.Decision = Admitted
		v.Unchanged = decisive == nil
		if a.result.Object != nil && (a.ServerSide || v.Unchanged) {
			v.Stored, err = json.Marshal(a.result.Object)
		}
	}
	return err
}

// refusalOf returns the answer that made the client fail, or nil if the failure was client-side.
func refusalOf(session *apiserver.Session) *apiserver.Answer {
	if len(session.Answers) == 0 {
		return nil
	}
	last := session.Answers[len(session.Answers)-1]
	if last.Status == nil || last.Method == http.MethodGet && last.Code == http.StatusNotFound {
		return nil
	}
	return last
}

// messageOf returns the server's message if it rejected a request, and otherwise the end of kubectl's error, whose
// earlier lines may quote whole objects, including Secrets. Kubectl has that error only as text.
func messageOf(refusal *apiserver.Answer, err error) string {
	if refusal != nil {
		return refusal.Status.Message
	}
	text := err.Error()
	if at := strings.LastIndex(text, "for: "); at >= 0 {
		text = text[at+len("for: "):]
	}
	return "kubectl: " + text
}

// hint suggests another way to send an object if the way it was sent caused the denial.
func (a *attempt) hint(refusal *apiserver.Answer) string {
	switch {
	case !a.Applies():
		return ""
	case a.object.GetName() == "" && a.object.GetGenerateName() != "", refusal != nil && refusal.Code == http.StatusMethodNotAllowed:
		return "kubectl apply cannot send this object. --operation create checks it as kubectl create would send it"
	case refusal == nil || refusal.Status.Details == nil:
		return ""
	}
	for _, detail := range refusal.Status.Details.Causes {
		switch {
		case a.response.Kind == "Secret" && detail.Type == metav1.CauseTypeFieldValueInvalid && strings.Contains(detail.Message, "config key"):
			return "An invalid key may be part of a value, so it is hidden. In an env file, each line must be NAME=value"
		case detail.Type == metav1.CauseTypeFieldManagerConflict:
			return "--force-conflicts takes these fields over, as Flux and Argo CD do"
		case detail.Type == metav1.CauseTypeTooLong && detail.Field == "metadata.annotations" && !a.ServerSide:
			a.response.TooLarge = true
			return "kubectl apply keeps a copy of the object in an annotation. --server-side does not"
		}
	}
	return ""
}
