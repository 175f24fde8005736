package cluster

import (
	"cmp"
	"context"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/internal/trace"
)

// Waiver says which findings of a response do not count.
type Waiver struct {
	// Exceptions are the reasons for which findings do not count. Excepted is true if none counts.
	Exceptions []string
	Excepted   bool
	// Applied are the exceptions of the settings among these. Remaining, which may be nil, is the denial that they
	// leave.
	Applied   settings.Exceptions
	Remaining *Response
	// StillWarned is true if a denial is excepted, but a warning is not.
	StillWarned bool
}

// SubjectIn returns what exceptions are matched against if the object is in a file and a build.
func (v *Response) SubjectIn(file, builtFrom string) settings.Subject {
	kinds := []schema.GroupVersionKind{v.GroupVersionKind()}
	return settings.Subject{File: file, BuiltFrom: builtFrom, Namespace: v.Namespace, Name: v.Name, Kinds: kinds}
}

func (v *Response) subject() settings.Subject {
	place, builtFrom := v.Entry.Source()
	return v.SubjectIn(place.File, builtFrom)
}

// addExceptions adds exceptions to a response, and reports whether there are any.
func (v *Response) addExceptions(exceptions settings.Exceptions) bool {
	v.Applied = append(v.Applied, exceptions...)
	v.Exceptions = v.Applied.Reasons()
	return len(exceptions) > 0
}

// sendWithExceptions is sendKnown with the request's exceptions for the object, or for its workload if that is not nil.
//
// A denial ends a request, so an excepted one would hide later findings. effective is the response without the excepted
// policies that deny the object.
func (c *Cluster) sendWithExceptions(
	ctx context.Context, document *manifests.Document, r *Request, workload *Response, send func(*attempt) error,
) (v, effective *Response, err error) {
	v, err = c.sendKnown(ctx, document, r, send)
	if err != nil || len(r.Exceptions) == 0 || v.Decision == Admitted && !v.IsWarned() && !v.IsAudited() {
		return v, v, err
	}
	subject := cmp.Or(workload, v).subject()
	subject.Kinds = append(subject.Kinds, v.GroupVersionKind())
	exceptions := r.Exceptions.About(subject)
	v.Excepted = v.addExceptions(exceptions.OfCause(v.Cause))
	if v.Excepted {
		return v, v, nil
	}
	var ignored []trace.Violation
	sendIgnoring := func(a *attempt) error {
		for _, denial := range ignored {
			a.session.IgnorePolicy(denial.Policy, denial.Mutating)
		}
		return send(a)
	}
	for effective = v; ; {
		allExcepted := v.exceptViolations(effective, exceptions)
		denial, byPolicy := effective.Denial()
		if !byPolicy || len(exceptions.OfPolicy(denial.Policy)) == 0 {
			return v.conclude(effective, exceptions, allExcepted), effective, nil
		}
		ignored = append(ignored, denial)
		if effective, err = c.sendKnown(ctx, document, r, sendIgnoring); err != nil {
			return nil, nil, err
		}
	}
}

// exceptViolations adds the exceptions for the violations of an attempt, and reports whether each violation has one.
func (v *Response) exceptViolations(attempt *Response, exceptions settings.Exceptions) (all bool) {
	if _, byPolicy := attempt.Denial(); !byPolicy && attempt.Decision != Admitted {
		return false
	}
	all = true
	for violation := range attempt.Evaluated.Trace.Violations() {
		all = v.addExceptions(exceptions.OfPolicy(violation.Policy)) && all
	}
	return all
}

// conclude returns the response to report, given the one without the excepted policies.
func (v *Response) conclude(effective *Response, exceptions settings.Exceptions, allExcepted bool) *Response {
	switch {
	case effective == v:
		v.Excepted = v.Decision == Admitted && allExcepted && len(v.ServerWarnings()) == 0
	case effective.Decision == Admitted:
		v.Excepted = true
		isOpen := func(found trace.Violation) bool { return len(exceptions.OfPolicy(found.Policy)) == 0 }
		v.StillWarned = len(effective.ServerWarnings()) > 0 || slices.ContainsFunc(effective.Causing(v1.Warn), isOpen)
		v.Secrets.AddAll(effective.Secrets)
		if v.StillWarned && !slices.Equal(v.Warnings, effective.Warnings) {
			v.Hint = "Also, without an exception: " + strings.Join(effective.Warnings, "; ")
		}
	case effective.Decision == Undecided: // nothing that counts is known to be denied
		effective.Secrets.AddAll(v.Secrets)
		effective.addExceptions(v.Applied)
		effective.Excepted = effective.addExceptions(exceptions.OfCause(effective.Cause))
		denial, _ := v.Denial()
		effective.Hint = "Excepted: " + denial.DenialText()
		return effective
	default:
		v.Secrets.AddAll(effective.Secrets)
		v.Remaining = effective
		message := effective.Message
		if denial, byPolicy := effective.Denial(); byPolicy {
			message = denial.DenialText()
		}
		v.Hint = "Also, without an exception: " + effective.WithoutRandomName(message)
	}
	return v
}
