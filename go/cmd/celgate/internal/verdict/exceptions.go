package verdict

import (
	"fmt"
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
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

// of returns the exceptions for a verdict on an object, or on something that its controller creates.
func (all Exceptions) of(object, v *Verdict) Exceptions {
	return slices.DeleteFunc(slices.Clone(all), func(e *Exception) bool { return !e.appliesTo(object) || !e.coversKind(object) && !e.coversKind(v) })
}

func (e *Exception) coversKind(v *Verdict) bool {
	return e.Kind == "" || namesKind(e.Kind, schema.FromAPIVersionAndKind(v.APIVersion, v.Kind))
}

func (e *Exception) appliesTo(v *Verdict) bool {
	return matches(e.Namespace, v.Namespace) && matches(e.Name, v.Name) &&
		(e.Path == "" || e.Files.Match(v.File) || v.BuiltFrom != "" && e.Files.Match(v.BuiltFrom))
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

// resend sends an object again, as if the policies of some violations did not exist.
type resend func(ignored []trace.Violation) (*Verdict, error)

// apply marks the findings of a verdict that have an exception. A denial ends a request, so it hides later findings. The
// result is the verdict without the excepted policies that deny the object. again is called only if a policy denies it.
func (all Exceptions) apply(v *Verdict, again resend) (beyond *Verdict, err error) {
	if len(all) == 0 || v.Decision == Skipped || v.Decision == Admitted && !v.IsWarned() && !v.IsAudited() {
		return v, nil
	}
	if v.Excepted = all.use(v, ""); v.Excepted {
		return v, nil
	}
	var ignored []trace.Violation
	for beyond = v; ; {
		denial, byPolicy := beyond.Denial()
		if beyond.Decision != Admitted && !byPolicy {
			break
		}
		remaining := slices.Collect(beyond.Evaluated.Trace.Violations())
		remaining = slices.DeleteFunc(remaining, func(found trace.Violation) bool { return all.use(v, found.Policy) })
		if beyond.Decision == Admitted {
			v.Excepted = beyond != v || len(remaining)+len(v.ServerWarnings()) == 0
			return beyond, nil
		}
		if !all.use(v, denial.Policy) {
			break
		}
		ignored = append(ignored, denial)
		if beyond, err = again(ignored); err != nil {
			return nil, err
		}
	}
	if beyond != v {
		message := beyond.Message
		if denial, byPolicy := beyond.Denial(); byPolicy {
			message = denial.DenialText()
		}
		v.Hint, v.cause = "Also, without an exception: "+message, causeOf(beyond)
	}
	return beyond, nil
}

// Warnings names the exceptions that have matched no finding.
func (all Exceptions) Warnings() []string {
	var unused []string
	for _, e := range all {
		if !e.used {
			unused = append(unused, fmt.Sprintf("%s (%q)", e.Place, display.Shorten(e.Reason, 40)))
		}
	}
	if len(unused) == 0 {
		return nil
	}
	return []string{"these exceptions match nothing: " + display.Names(unused)}
}
