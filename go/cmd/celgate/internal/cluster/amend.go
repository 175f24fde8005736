package cluster

import (
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// This file has the ways in which a tool or a comparison may amend a response.

// Advise replaces the hint, which may be about flags that the tool lacks.
func (v *Response) Advise(hint string) {
	v.Hint = hint
	v.TooLarge = false
}

// Warn adds warnings of the tool.
func (v *Response) Warn(warnings ...string) { v.Warnings = append(v.Warnings, warnings...) }

// Assume adds assumptions.
func (v *Response) Assume(assumptions ...apiserver.Assumption) {
	v.Assumptions = append(v.Assumptions, assumptions...)
}

// Restate replaces the server's message by the tool's own, which may quote it.
func (v *Response) Restate(message string) {
	if v.Status != nil {
		message = strings.Replace(message, v.Status.Message, v.Message, 1)
	}
	v.Message = message
}

// Doubt makes a denial undecided.
func (v *Response) Doubt(why cause.Cause) {
	v.setUndecided(&undecidable{why, v.Message})
	v.Reason = ""
}

// DropStored is for a request that leaves no object of the user's.
func (v *Response) DropStored() { v.Stored = nil }

// MarkUnchanged lets an admitted creation stand for an object that stays as it is.
func (v *Response) MarkUnchanged() {
	if v.Decision == Admitted {
		v.Operation = settings.Update
		v.Unchanged = true
	}
}

// MarkRecreated records why a tool deletes the object and creates it again.
func (v *Response) MarkRecreated(reason string) { v.Recreation = reason }

// MarkReplaced is like MarkRecreated for an object whose update is refused.
func (v *Response) MarkReplaced(tool string, refused *Response) {
	why := "the server refuses the update"
	if denial, byPolicy := refused.Denial(); byPolicy {
		why = "the policy " + denial.Policy + " denies the update"
	} else if causes := refused.Causes(); len(causes) > 0 {
		why += " of " + causes[0].Field
	}
	v.Secrets.AddAll(refused.Secrets)
	v.MarkRecreated(tool + " replaces it, as " + why)
}

// AddDeletion adds the warnings and assumptions of a deletion, which may be nil, to the response for the creation that
// follows it.
func (v *Response) AddDeletion(deletion *Response) {
	if deletion == nil {
		return
	}
	v.Secrets.AddAll(deletion.Secrets)
	v.Assumptions = append(v.Assumptions, deletion.Assumptions...)
	v.addExceptions(deletion.Applied)
	if !deletion.Excepted {
		v.Warnings = lists.AppendNew(v.Warnings, deletion.Warnings...)
	}
}

// Except applies the exceptions that cover every finding, for a warning that is not the server's.
func (v *Response) Except(exceptions settings.Exceptions) {
	if v.Decision == Admitted && !v.Excepted {
		v.Excepted = v.addExceptions(exceptions.About(v.subject()).OfCause(""))
	}
}

// ReduceToWarning makes a denial of the object or its Pod count only as a warning, for a reason.
func (v *Response) ReduceToWarning(reason string) {
	if v.Pod != nil {
		v.Pod.ReduceToWarning(reason)
	}
	if (v.Decision == Denied || v.Decision == Undecided) && !v.Excepted {
		v.Excepted = true
		v.StillWarned = true
		v.Exceptions = append(v.Exceptions, reason)
	}
}

// HideInNames hides secret values from which a chart has made names. The names of the chain are no secret.
func (v *Response) HideInNames(values []string, chain []deployment.Unit) {
	if len(values) == 0 {
		return
	}
	hidden := secrets.Of(values)
	hide := func(name string) string {
		if slices.ContainsFunc(chain, func(u deployment.Unit) bool { return name == u.Name || name == u.Namespace }) {
			return name
		}
		return hidden.Hide(name)
	}
	for part := v; part != nil; part = part.Pod {
		part.Name = hide(part.Name)
		part.Namespace = hide(part.Namespace)
		for i, a := range part.Assumptions {
			part.Assumptions[i].Subject = hide(a.Subject)
		}
	}
}

// HideLike hides what the response for the object's old version hides.
func (v *Response) HideLike(old *Response) {
	v.Secrets.AddAll(old.Secrets)
	if strings.Contains(old.Object(), secrets.Hidden) {
		v.Namespace = old.Namespace
		v.Name = old.Name
	}
	if v.Evaluated.Inherited != nil {
		v.Evaluated.Inherited.AddAll(old.Evaluated.Inherited)
	}
}

// MarkRemoved is for an object that only a base has. It keeps its names even if the change deletes its CRD.
func (v *Response) MarkRemoved(old *Response) {
	v.Namespace = old.Namespace
	v.Name = old.Name
	v.Stored = nil
	v.Secrets.AddAll(old.Secrets)
}

// Rewritten returns a copy with another wording of the message and the hint.
func (v Response) Rewritten(rewrite func(string) string) *Response {
	v.Message = rewrite(v.Message)
	v.Hint = rewrite(v.Hint)
	return &v
}
