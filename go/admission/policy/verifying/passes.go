package verifying

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
)

// passes are the passes of one request through the plugin. There is a second one if a plugin has changed the object in the first.
type passes []recordedPass

// recordedPass is a copy of the request before upstream's engine got it, which nobody changes, and what decided it.
type recordedPass struct {
	request admission.Attributes
	theirs  recording
}

// passesKey is the name of the passes among the values that a request keeps for plugins.
const passesKey = MutatingPluginName + "/verify"

// addPass returns the passes of a request so far with the current one. The next one finds them in the request.
func addPass(a admission.Attributes, current recordedPass) passes {
	values := a.GetReinvocationContext()
	earlier, _ := values.Value(passesKey).(passes)
	all := append(slices.Clip(earlier), current)
	values.SetValue(passesKey, all)
	return all
}

// repeat has an engine go through the passes until it denies one, and returns its answers.
func (c *comparison) repeat(ctx context.Context, engine func(recording) decide) (answers []*observed) {
	var shared admission.ReinvocationContext
	for i, input := range c.passes {
		request := copyOf(input.request)
		if i == 0 {
			shared = request.GetReinvocationContext()
		} else {
			shared.SetIsReinvoke()
		}
		answer := observe(request)
		answers = append(answers, answer)
		pass := &pass{observed: answer, context: reinvocation{ReinvocationContext: shared}}
		if err := answer.ask(ctx, func(ctx context.Context) error { return engine(input.theirs)(ctx, pass, c.interfaces) }); err != nil {
			break
		}
		if c.mutates {
			answer.change = pass.change(request.GetObject())
		}
	}
	return answers
}

// pass is the request for a plugin in one pass.
type pass struct {
	*observed
	context reinvocation
}

// GetReinvocationContext implements admission.Attributes.
func (p *pass) GetReinvocationContext() admission.ReinvocationContext { return &p.context }

func (p *pass) change(object runtime.Object) *change {
	return &change{object: object, again: p.context.asked && !p.context.IsReinvoke()}
}

// reinvocation records whether a plugin asks for another pass. A plugin must ask if it has changed the object.
type reinvocation struct {
	admission.ReinvocationContext
	asked bool
}

// SetShouldReinvoke implements admission.ReinvocationContext.
func (r *reinvocation) SetShouldReinvoke() {
	r.asked = true
	r.ReinvocationContext.SetShouldReinvoke()
}
