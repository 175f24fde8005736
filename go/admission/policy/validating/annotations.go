package validating

import (
	"encoding/json"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/internal/wire"
)

// maxAnnotationValue is the size in bytes at which an audit annotation's value is truncated.
const maxAnnotationValue = 10 * 1024

// MaxFailures is the number of failures that the annotation lists.
const MaxFailures = 50

// FailuresKey is the audit annotation that lists the failures of bindings with the action Audit.
const FailuresKey = "validation.policy.admission.k8s.io/validation_failure"

// annotations collects one policy's audit annotations. The zero value has none.
type annotations struct {
	keys   []string
	values map[string][]string
}

// add collects a value. Several bindings and params may give one key different values. Equal values count once.
func (a *annotations) add(key, value string) {
	if len(value) > maxAnnotationValue {
		value = value[:maxAnnotationValue]
	}
	if a.values == nil {
		a.values = map[string][]string{}
	}
	known := a.values[key]
	if known == nil {
		a.keys = append(a.keys, key)
	}
	if !slices.Contains(known, value) {
		a.values[key] = append(known, value)
	}
}

// publish adds the annotations to the audit event and forgets them.
func (a *annotations) publish(policy string, attributes admission.Attributes) {
	for _, key := range a.keys {
		value := strings.Join(a.values[key], ", ")
		if err := attributes.AddAnnotation(policy+"/"+key, value); err != nil {
			klog.Warningf("Failed to set admission audit annotation %s to %s for ValidatingAdmissionPolicy %s: %v", key, value, policy, err)
		}
	}
	*a = annotations{}
}

// ValidationFailureValue is one failure in the JSON of the annotation.
type ValidationFailureValue struct {
	Message           string                `json:"message"`
	Policy            string                `json:"policy"`
	Binding           string                `json:"binding"`
	ExpressionIndex   int                   `json:"expressionIndex"`
	ValidationActions []v1.ValidationAction `json:"validationActions"`
}

// failureList collects the value of the annotation FailuresKey.
type failureList struct {
	// json is the list so far, without its closing bracket.
	json  []byte
	count int
}

func (f *failureList) add(binding *bindingState, entry *wire.Entry) {
	switch f.count++; {
	case f.count == 1:
		f.json = binding.appendFailure(append(f.json, '['), entry)
	case f.count <= MaxFailures:
		f.json = binding.appendFailure(append(f.json, ','), entry)
	}
}

// publish adds the annotation to the audit event, if there are failures.
func (f *failureList) publish(attributes admission.Attributes) {
	if f.count == 0 {
		return
	}
	if f.count > MaxFailures {
		klog.Warningf(
			"Validation failures count %d for resource %s exceeds limit of %d; truncating audit annotation", f.count,
			attributes.GetResource().String(), MaxFailures,
		)
	}
	f.json = append(f.json, ']')
	if err := attributes.AddAnnotation(FailuresKey, string(f.json)); err != nil {
		klog.Warningf(
			"Failed to set admission audit annotation %s for ValidatingAdmissionPolicies and ValidatingAdmissionPolicyBindings %s: %v",
			FailuresKey, f.bindings(), err,
		)
	}
}

// bindings names the policy and binding of each failure in the finished list. Messages are left out, as they can quote objects.
func (f *failureList) bindings() string {
	var failures []ValidationFailureValue
	_ = json.Unmarshal(f.json, &failures) // appendFailure writes valid JSON
	names := make([]string, len(failures))
	for i, failure := range failures {
		names[i] = failure.Policy + "/" + failure.Binding
	}
	return strings.Join(names, ", ")
}
