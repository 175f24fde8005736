package gitops

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// answers are what a build has learned from its Environment.
type answers struct {
	// checks tell whether another state gives the same answers. baseChecks do so for a state whose files are elsewhere.
	checks, baseChecks []func(*state) bool
	// contents has the objects and variables among the answers.
	contents []any
	// found are the directories of other repositories that the checkout has, too.
	found []location
	// configMaps are as in deployment.Build. refusals are the errors of a real cluster.
	configMaps []deployment.Unit
	refusals   []string
	// required has the arguments of Environment.Require.
	required []Key
	// root is that of the checkout.
	root          string
	readsCheckout bool
}

// ask answers a question, and records it.
func ask[T any](e *Environment, question func(*state) T) T {
	answer := question(e.state)
	e.checks = append(e.checks, func(other *state) bool { return reflect.DeepEqual(question(other), answer) })
	content := withoutPlaces(answer)
	e.baseChecks = append(e.baseChecks, func(other *state) bool { return reflect.DeepEqual(withoutPlaces(question(other)), content) })
	switch content.(type) {
	case []string, manifests.Variables:
		e.contents = append(e.contents, content)
	}
	return answer
}

// withoutPlaces replaces objects by their texts.
func withoutPlaces(answer any) any {
	objects, isList := answer.([]*Object)
	if object, isObject := answer.(*Object); isObject {
		objects = []*Object{cmp.Or(object, &Object{})}
	} else if !isList {
		return answer
	}
	var texts []string
	for _, o := range objects {
		texts = append(append(texts, o.JSON), o.Origin.Unresolved...)
	}
	return texts
}

func (a *answers) holdsInBase(s *state) bool {
	return !slices.ContainsFunc(a.baseChecks, func(check func(*state) bool) bool { return !check(s) })
}
