package lint

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// labelsFor returns a minimal set of labels that matches all selectors, or false if there is none.
func labelsFor(selectors ...*metav1.LabelSelector) (map[string]string, bool) {
	byKey := map[string]labels.Requirements{}
	for _, selector := range selectors {
		parsed, err := metav1.LabelSelectorAsSelector(selector)
		if err != nil {
			return nil, false
		}
		requirements, _ := parsed.Requirements() // nil is no selector, and not one that matches nothing
		for _, requirement := range requirements {
			byKey[requirement.Key()] = append(byKey[requirement.Key()], requirement)
		}
	}
	chosen := map[string]string{}
	for key, requirements := range byKey {
		selector := labels.NewSelector().Add(requirements...)
		if selector.Matches(labels.Set{}) {
			continue // the label need not exist
		}
		candidates := sets.New("example", "other-example")
		for _, requirement := range requirements {
			candidates.Insert(requirement.ValuesUnsorted()...)
		}
		isAccepted := func(value string) bool { return selector.Matches(labels.Set{key: value}) }
		accepted := lists.Filter(sets.List(candidates), isAccepted)
		if len(accepted) == 0 {
			return nil, false
		}
		chosen[key] = accepted[0]
	}
	return chosen, true
}
