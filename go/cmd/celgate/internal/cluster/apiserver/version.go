package apiserver

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	v1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/admissionregistration"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/trace"
)

// HasForeignMutation reports whether the engine of another version has evaluated a mutation.
func HasForeignMutation(e *trace.Evaluation) bool {
	return kubeversion.Current() != kubeversion.Built && slices.ContainsFunc(e.Mutations, func(m trace.Mutation) bool { return m.Fallback != "" && m.Fallback != trace.FallbackObject })
}

// fallbacks has the policies with a mutation that upstream's engine has evaluated, in any server of this process.
var fallbacks = struct {
	sync.Mutex
	policies map[string]bool
}{policies: map[string]bool{}}

func noteFallbacks(t *trace.Trace) {
	fallbacks.Lock()
	defer fallbacks.Unlock()
	for _, e := range t.Evaluations {
		if HasForeignMutation(e) {
			fallbacks.policies[e.Policy] = true
		}
	}
}

// VersionInfo is the part of a summary that names the version.
type VersionInfo struct {
	Kubernetes kubeversion.Minor `json:"kubernetes,omitempty"`
	// VersionNotes say which parts of the answers are another version's.
	VersionNotes []string `json:"versionNotes,omitempty"`
}

// DescribeVersion describes the answers so far.
func DescribeVersion() VersionInfo {
	fallbacks.Lock()
	defer fallbacks.Unlock()
	info := VersionInfo{Kubernetes: kubeversion.Current()}
	if kubeversion.Current() == kubeversion.Built {
		return info
	}
	policies := fmt.Sprintf("policies are evaluated as in Kubernetes %s", kubeversion.Current())
	server := kubeversion.Built.String()
	if Engine() == "upstream" {
		policies = fmt.Sprintf("this build lacks the core, so policies are evaluated as in Kubernetes %s and not %s", kubeversion.Built, kubeversion.Current())
	}
	if kubeversion.Emulated() != kubeversion.Built {
		server += ", with the feature gates and APIs of " + kubeversion.Emulated().String()
	}
	info.VersionNotes = []string{policies + ". Built-in kinds are defaulted and validated by the code of " + server}
	if len(fallbacks.policies) > 0 {
		info.VersionNotes = append(info.VersionNotes, fmt.Sprintf("mutations of these policies fall back to the engine of %s: %s",
			kubeversion.Built, display.Names(slices.Sorted(maps.Keys(fallbacks.policies)))))
	}
	return info
}

// VersionText returns a line for each note.
func (v *VersionInfo) VersionText() string {
	var text strings.Builder
	for _, note := range v.VersionNotes {
		fmt.Fprintf(&text, "Note: %s.\n", display.Printable(note))
	}
	return text.String()
}

// CompileError is an expression of a policy that does not compile.
type CompileError struct {
	Field string `json:"field"`
	Error string `json:"error"`
}

// CompileErrors returns the expressions of a stored policy that a version does not compile. A build without the core finds none.
func CompileErrors(minor kubeversion.Minor, policy *policyset.Policy) (found []CompileError, err error) {
	if Engine() == "upstream" {
		return nil, nil
	}
	object := policy.Object.DeepCopyObject()
	object.GetObjectKind().SetGroupVersionKind(v1.SchemeGroupVersion.WithKind(policy.Kind()))
	data, err := json.Marshal(object)
	if err != nil {
		return nil, err
	}
	compiled, err := cabi.NewPolicyFor(uint32(minor), data)
	if err != nil {
		return nil, err
	}
	if data, err = compiled.CompileErrors(); err != nil {
		return nil, err
	}
	err = json.Unmarshal(data, &found)
	return found, err
}

// validateExpressions rejects a policy that the selected version does not compile. API validation knows only the built version.
func validateExpressions(a admission.Attributes) error {
	switch a.GetObject().(type) {
	case *admissionregistration.ValidatingAdmissionPolicy, *admissionregistration.MutatingAdmissionPolicy:
	default:
		return nil
	}
	if kubeversion.Current() == kubeversion.Built || a.GetSubresource() != "" {
		return nil
	}
	object, err := legacyscheme.Scheme.ConvertToVersion(a.GetObject(), v1.SchemeGroupVersion)
	if err != nil {
		return err
	}
	policy := policyset.NewPolicy(object)
	found, err := CompileErrors(kubeversion.Current(), policy)
	if err != nil || len(found) == 0 {
		return err
	}
	var errs field.ErrorList
	for _, e := range found {
		errs = append(errs, field.Invalid(field.NewPath(e.Field), policy.Expression(e.Field), e.Error))
	}
	return apierrors.NewInvalid(a.GetKind().GroupKind(), a.GetName(), errs)
}
