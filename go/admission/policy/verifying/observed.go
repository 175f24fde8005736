package verifying

import (
	"context"
	"time"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/warning"

	"github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/internal/answer"
	"github.com/celgate/celgate/go/internal/policies"
)

// observed is a request with a plugin's answer.
type observed struct {
	admission.Attributes
	warnings    *answer.Warnings
	annotations map[string]string
	// denials are all errors that could have been err.
	denials []error
	err     error
	elapsed time.Duration
	// matched says that upstream's engine has found a policy that applies: its match conditions hold, too.
	matched bool
	// change is nil for validations, and for requests that are denied.
	change *change
	// recording is what upstream's engine has decided by, and inputs what celgate's has.
	recording recording
	inputs    policies.Inputs
}

var _ policies.InputRecorder = &observed{}

// Inputs implements policies.InputRecorder.
func (o *observed) Inputs() *policies.Inputs { return &o.inputs }

func (o *observed) keep(r recording) { o.recording = r }

func (o *observed) noteMatch() { o.matched = true }

func (o *observed) isAllowed() bool { return o.err == nil }

// isUnmatched reports whether upstream's engine has found no policy that applies, and has had nothing to say.
func (o *observed) isUnmatched() bool {
	return !o.matched && o.isAllowed() && len(o.annotations) == 0 && len(o.warnings.Texts()) == 0
}

// observe returns a request that records a plugin's answer.
func observe(a admission.Attributes) *observed {
	return &observed{Attributes: a, warnings: &answer.Warnings{}}
}

// observeFor does the same, and the client with this context gets the warnings.
func observeFor(client context.Context, a admission.Attributes) *observed {
	return &observed{Attributes: a, warnings: &answer.Warnings{To: client}, recording: noPolicies{}}
}

// ask has a plugin decide the request, and returns its error.
func (o *observed) ask(ctx context.Context, decide func(context.Context) error) error {
	start := time.Now()
	o.err = decide(warning.WithWarningRecorder(ctx, o.warnings))
	o.elapsed = time.Since(start)
	return o.err
}

// AddAnnotation records an audit annotation and passes it on. It records the first value of a key, even if the request
// does not accept it.
func (o *observed) AddAnnotation(key, value string) error {
	if _, said := o.annotations[key]; !said {
		if o.annotations == nil {
			o.annotations = map[string]string{}
		}
		o.annotations[key] = value
	}
	return o.Attributes.AddAnnotation(key, value)
}

// witness is the request for celgate's plugin, which reports all denials to it.
type witness struct{ *observed }

var _ validating.Witness = witness{}

// Denied implements validating.Witness.
func (w witness) Denied(err error) { w.denials = append(w.denials, err) }
