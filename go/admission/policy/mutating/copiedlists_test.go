package mutating

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/celgate/celgate/go/internal/objecttest"
)

// listForms return a list with elements of the list $. Upstream converts the result to a patch by its Go type, which differs
// between the forms and between versions.
var listForms = []string{
	"$", "$.slice(0, 1)", "$.slice(0, 0)", "$.reverse()", "$.flatten()", "$.distinct()", "$.sort()", "$.sortBy(e, 0)", "$.map(e, e)",
	"[$[0]]", "($ + [])", "([] + $)", "($ + [$[0]])", "optional.unwrap([$.first()])",
}

// copiedLists are the lists of podWithLists. Their elements have strings, nulls and empty lists.
var copiedLists = []string{"metadata.finalizers", "status.conditions", "spec.volumes"}

func podWithLists(name string) *corev1.Pod {
	projected := corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{}}}
	return &corev1.Pod{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{Name: name, Finalizers: []string{"b", "a"}},
		Spec:       corev1.PodSpec{Volumes: []corev1.Volume{{Name: "a", VolumeSource: projected}}},
		Status:     corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: "a"}, {Type: "b"}}},
	}
}

// listPlaces put a list into a patch. Their arguments are the two fields of its path, and its expression.
var listPlaces = []string{
	"Object{%[1]s: Object.%[1]s{%[2]s: %[3]s}}",
	"[JSONPatch{op: 'add', path: '/%[1]s/%[2]s', value: %[3]s}]",
	"[JSONPatch{op: 'add', path: '/%[1]s', value: Object.%[1]s{%[2]s: %[3]s}}]",
}

// copyingExpression copies the list whose path is the object's name.
func copyingExpression(place, form string) (expression string) {
	for i, path := range copiedLists {
		outer, inner, _ := strings.Cut(path, ".")
		patch := fmt.Sprintf(place, outer, inner, strings.ReplaceAll(form, "$", "object."+path))
		if i > 0 {
			patch = fmt.Sprintf("object.metadata.name == '%s' ? %s : %s", path, patch, expression)
		}
		expression = patch
	}
	return expression
}

// Each list of an object gives upstream's result after any two forms, in each place of a patch.
func TestCopiedListsAsUpstream(t *testing.T) {
	for _, outer := range listForms {
		t.Run(outer, func(t *testing.T) {
			t.Parallel()
			var objects []runtime.Object
			var descriptions []string
			for _, inner := range listForms {
				form := strings.ReplaceAll(outer, "$", inner)
				for i, place := range listPlaces {
					// After a match condition, upstream reads the object as a Go value.
					for _, conditions := range [][]string{nil, {"true"}} {
						objects = append(objects, forName(fmt.Sprint(len(descriptions)), copyingExpression(place, form), conditions)...)
						descriptions = append(descriptions, fmt.Sprintf("%s in place %d with conditions %v", form, i, conditions))
					}
				}
			}
			p := start(t, objects...)
			for i, description := range descriptions {
				for _, path := range copiedLists {
					ours, ourErr := admitAs(t, p.celgate, fmt.Sprint(i), podWithLists(path))
					theirs, theirErr := admitAs(t, p.upstream, fmt.Sprint(i), podWithLists(path))
					if diff := objecttest.Diff(ours, theirs); diff != "" || !sameError(ourErr, theirErr) {
						t.Errorf("%s, %s: %s\ncelgate:  %v\nupstream: %v", path, description, diff, ourErr, theirErr)
					}
				}
			}
		})
	}
}

// forName returns a bound policy for the requests with its own name.
func forName(name, expression string, conditions []string) []runtime.Object {
	objects := mutating(name, expression, conditions...)
	objects[0].(*Policy).Spec.MatchConstraints.ResourceRules[0].ResourceNames = []string{name}
	return objects
}

// admitAs admits a copy of a Pod in a request with the given name.
func admitAs(t *testing.T, plugin admission.MutationInterface, name string, object *corev1.Pod) (*corev1.Pod, error) {
	for {
		result := object.DeepCopy()
		a := admission.NewAttributesRecord(result, nil, result.GroupVersionKind(), "default", name, corev1.SchemeGroupVersion.WithResource("pods"), "",
			admission.Create, nil, false, &user.DefaultInfo{Name: "alice"})
		if err := plugin.Admit(t.Context(), a, objectInterfaces); !apierrors.IsServiceUnavailable(err) {
			return result, err
		}
		time.Sleep(10 * time.Millisecond) // until the plugin has the schemas
	}
}

// sameError compares errors without addresses, and their lines in any order. Of a struct that cel-go cannot convert, only upstream
// prints the content (docs/reference/differences.md).
func sameError(ours, theirs error) bool {
	lines := func(err error) []string {
		text, _, _ := strings.Cut(fmt.Sprint(err), "unsupported conversion to ref.Val")
		return slices.Sorted(strings.SplitSeq(addresses.ReplaceAllString(text, ""), "\n"))
	}
	return slices.Equal(lines(ours), lines(theirs))
}
