package verifying

import (
	"context"
	"errors"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/warning"

	"github.com/celgate/celgate/go/internal/sharded"
)

// replay implements recording. Upstream's dispatchers count each decision by the name of its binding, and cannot be told not to. So the
// bindings of a replay have hidden names, and the answer gets the real ones back.
func (u *upstreamInputs[P, B, E]) replay(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	hooks := u.engine.sort(u.hooks)
	for i := range hooks {
		hidden := make([]B, len(hooks[i].Bindings))
		for j, binding := range hooks[i].Bindings {
			hidden[j] = binding.DeepCopyObject().(B)
			hidden[j].SetName(binding.GetName() + sharded.Hidden)
		}
		hooks[i].Bindings = hidden
	}
	request := replayed{Attributes: a, warnings: ctx}
	return errorWithRealNames(u.Dispatcher.Dispatch(warning.WithWarningRecorder(ctx, request), request, o, hooks))
}

// replayed is the request in a replay. It passes warnings and audit annotations on with the real names of bindings.
type replayed struct {
	admission.Attributes
	// warnings is the context that records them.
	warnings context.Context
}

// AddAnnotation implements admission.Attributes.
func (r replayed) AddAnnotation(key, value string) error {
	return r.Attributes.AddAnnotation(key, withRealNames(value))
}

// AddWarning implements warning.Recorder.
func (r replayed) AddWarning(agent, text string) {
	warning.AddWarning(r.warnings, agent, withRealNames(text))
}

func withRealNames(text string) string { return strings.ReplaceAll(text, sharded.Hidden, "") }

// errorWithRealNames changes only a status, as upstream's other errors name no binding.
func errorWithRealNames(err error) error {
	hidden, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok {
		return err
	}
	status := hidden.ErrStatus.DeepCopy()
	status.Message = withRealNames(status.Message)
	if status.Details != nil {
		for i, cause := range status.Details.Causes {
			status.Details.Causes[i].Message = withRealNames(cause.Message)
		}
	}
	return &apierrors.StatusError{ErrStatus: *status}
}
