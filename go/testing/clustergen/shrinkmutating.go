package clustergen

import (
	"maps"
	"reflect"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"

	"github.com/celgate/celgate/go/internal/objecttest"
	"github.com/celgate/celgate/go/testing/harness"
)

// mutatingEdits returns edits of the MutatingAdmissionPolicy that get finds in a script.
func mutatingEdits(policy *v1.MutatingAdmissionPolicy, get func(*harness.Script) runtime.Object) (all []edit) {
	spec := func(s *harness.Script) *v1.MutatingAdmissionPolicySpec {
		return &get(s).(*v1.MutatingAdmissionPolicy).Spec
	}
	if len(policy.Spec.Mutations) > 1 { // the API server refuses a policy without one
		removing(&all, len(policy.Spec.Mutations), func(s *harness.Script, i int) { spec(s).Mutations = slices.Delete(spec(s).Mutations, i, i+1) })
	}
	removing(&all, len(policy.Spec.MatchConditions), func(s *harness.Script, i int) {
		spec(s).MatchConditions = slices.Delete(spec(s).MatchConditions, i, i+1)
	})
	removing(&all, len(policy.Spec.Variables), func(s *harness.Script, i int) { spec(s).Variables = slices.Delete(spec(s).Variables, i, i+1) })
	all = append(all, clearing(func(s *harness.Script) **v1.ParamKind { return &spec(s).ParamKind }))
	return append(all, matchEdits(func(s *harness.Script) *v1.MatchResources { return spec(s).MatchConstraints })...)
}

func mutatingBindingEdits(get func(*harness.Script) runtime.Object) []edit {
	spec := func(s *harness.Script) *v1.MutatingAdmissionPolicyBindingSpec {
		return &get(s).(*v1.MutatingAdmissionPolicyBinding).Spec
	}
	return append([]edit{
		clearing(func(s *harness.Script) **v1.MatchResources { return &spec(s).MatchResources }),
		clearing(func(s *harness.Script) **v1.ParamRef { return &spec(s).ParamRef }),
	}, matchEdits(func(s *harness.Script) *v1.MatchResources { return spec(s).MatchResources })...)
}

// staticMutatingEdits returns edits of the MutatingAdmissionPolicies in the manifests that get finds in a script.
func staticMutatingEdits(static *harness.Static, get func(*harness.Script) *harness.Static) (all []edit) {
	removing(&all, len(static.Mutating), func(s *harness.Script, i int) { get(s).Mutating = slices.Delete(get(s).Mutating, i, i+1) })
	removing(&all, len(static.MutatingBindings), func(s *harness.Script, i int) {
		get(s).MutatingBindings = slices.Delete(get(s).MutatingBindings, i, i+1)
	})
	for i, policy := range static.Mutating {
		all = append(all, mutatingEdits(policy, func(s *harness.Script) runtime.Object { return get(s).Mutating[i] })...)
	}
	for i := range static.MutatingBindings {
		all = append(all, mutatingBindingEdits(func(s *harness.Script) runtime.Object { return get(s).MutatingBindings[i] })...)
	}
	return all
}

// objectEdits returns edits that remove a field each of a request's object, such as spec.containers.
func objectEdits(i int, object runtime.Object) (all []edit) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return nil
	}
	for _, part := range slices.Sorted(maps.Keys(content)) {
		fields, _ := content[part].(map[string]any)
		for _, field := range slices.Sorted(maps.Keys(fields)) {
			all = append(all, func(s *harness.Script) bool {
				at := &s.Steps[i].Request.Object
				smaller, err := withoutField(*at, part, field)
				if err != nil || equality.Semantic.DeepEqual(smaller, *at) {
					return false // some fields cannot be left out
				}
				*at = smaller
				return true
			})
		}
	}
	return all
}

// withoutField returns a copy of an object without a field.
func withoutField(object runtime.Object, path ...string) (runtime.Object, error) {
	text, err := objecttest.Marshal(object)
	if err != nil {
		return nil, err
	}
	var content map[string]any
	if err := json.Unmarshal(text, &content); err != nil {
		return nil, err
	}
	unstructured.RemoveNestedField(content, path...)
	if _, custom := object.(*unstructured.Unstructured); custom {
		return &unstructured.Unstructured{Object: content}, nil
	}
	trimmed := reflect.New(reflect.TypeOf(object).Elem()).Interface().(runtime.Object)
	return trimmed, runtime.DefaultUnstructuredConverter.FromUnstructured(content, trimmed)
}
