package verdict

import (
	"fmt"
	"path"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/internal/trace"
)

// Exception makes findings not count. It applies to the objects for which all its fields hold.
type Exception struct {
	Reason string `json:"reason"`
	// Policy limits it to the violations of policies with this name. Policy, Namespace and Name may have wildcards.
	Policy    string `json:"policy"`
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Path is a pattern for the object's file, kustomization or chart, and Files its parsed form.
	Path  string              `json:"path"`
	Files repository.Patterns `json:"-"`
	// Place is where the exception is written, for messages.
	Place string `json:"-"`

	used bool
}

// Exceptions are all exceptions of a run.
type Exceptions []*Exception

func matches(pattern, name string) bool {
	matched, _ := path.Match(pattern, name) // the configuration has checked the pattern
	return pattern == "" || matched
}

// coversKind reports whether the exception is for the kind of a verdict, which may be nil.
func (e *Exception) coversKind(v *Verdict) bool {
	return e.Kind == "" || v != nil && namesKind(e.Kind, schema.FromAPIVersionAndKind(v.APIVersion, v.Kind))
}

func (e *Exception) appliesTo(v *Verdict) bool {
	return (e.coversKind(v) || e.coversKind(v.Pod)) && matches(e.Namespace, v.Namespace) && matches(e.Name, v.Name) &&
		(e.Path == "" || e.Files.Match(v.File) || v.BuiltFrom != "" && e.Files.Match(v.BuiltFrom))
}

// Apply marks the findings of a verdict that have an exception. One for a workload holds for its Pod, too.
func (all Exceptions) Apply(v *Verdict) {
	own := slices.DeleteFunc(slices.Clone(all), func(e *Exception) bool { return !e.appliesTo(v) })
	if len(own) == 0 {
		return
	}
	if v.Pod != nil {
		own.except(v.Pod)
	}
	slices.DeleteFunc(own, func(e *Exception) bool { return !e.coversKind(v) }).except(v)
}

// use reports whether an exception covers a policy, or with "" everything, and adds its reason to the verdict.
func (all Exceptions) use(v *Verdict, policy string) (found bool) {
	for _, e := range all {
		if e.Policy == "" || policy != "" && matches(e.Policy, policy) {
			found, e.used, v.Exceptions = true, true, appendNew(v.Exceptions, e.Reason)
		}
	}
	return found
}

func (all Exceptions) except(v *Verdict) {
	if v.Decision == Skipped || v.Decision == Admitted && !v.IsWarned() && !v.IsAudited() {
		return
	}
	denial, byPolicy := v.Denial()
	if v.Excepted = all.use(v, ""); v.Excepted || v.Decision != Admitted && !byPolicy {
		return
	}
	var remaining []trace.Violation
	for violation := range v.Evaluated.Trace.Violations() {
		if !all.use(v, violation.Policy) {
			remaining = append(remaining, violation)
		}
	}
	next := slices.IndexFunc(remaining, func(violation trace.Violation) bool { return violation.Causes(v1.Deny) })
	switch {
	case v.Decision == Admitted:
		v.Excepted = len(remaining) == 0 && len(v.ServerWarnings()) == 0
	case next < 0:
		v.Excepted = true
	case remaining[next].Policy != denial.Policy:
		v.Hint, v.cause = "Without a further exception: "+remaining[next].DenialText(), deniedBy(remaining[next].Policy)
	}
}

// Warnings names the exceptions that have matched no finding.
func (all Exceptions) Warnings() []string {
	var unused []string
	for _, e := range all {
		if !e.used {
			unused = append(unused, fmt.Sprintf("%s (%q)", e.Place, report.Shorten(e.Reason, 40)))
		}
	}
	if len(unused) == 0 {
		return nil
	}
	return []string{"these exceptions match nothing: " + report.Names(unused)}
}
