package harness

import (
	"context"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/warning"

	"github.com/celgate/celgate/go/internal/answer"
)

// Outcome is what users see of a request.
type Outcome struct {
	// Status is the error that the client gets, "" if the request is allowed.
	Status string
	// Warnings are in the order of the response.
	Warnings []string
	// Annotations are the audit annotations.
	Annotations map[string]string
	// Object is the request's object after a plugin has changed it. It is nil for denied requests, and for plugins that change
	// nothing. Later stages of a server tell nil from empty, so outcomes are only equal if the Go values are.
	Object runtime.Object `json:",omitempty"`
	// ServiceCalls are set by State.Record. Equal outcomes may differ in them, as celgate can do with fewer.
	ServiceCalls []Call `json:"-"`
}

func (o Outcome) String() string {
	data, err := json.MarshalIndent(o, "", "  ")
	if err != nil {
		return err.Error()
	}
	return string(data)
}

// Equal compares outcomes without making their texts.
func (o *Outcome) Equal(other *Outcome) bool {
	return o.Status == other.Status && slices.Equal(o.Warnings, other.Warnings) &&
		maps.Equal(o.Annotations, other.Annotations) && reflect.DeepEqual(o.Object, other.Object)
}

// Do sends a request to the plugin.
func (c *Cluster) Do(ctx context.Context, request *Request) Outcome {
	return Observe(ctx, c.Plugin, request, c.Objects)
}

// Validator decides requests.
type Validator interface {
	Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error
}

// Observe sends a request to a validator and records the outcome.
func Observe(ctx context.Context, validator Validator, request *Request, objects admission.ObjectInterfaces) Outcome {
	if request.Ended {
		ended, end := context.WithCancel(ctx)
		end()
		ctx = ended
	}
	recorder := &answer.Warnings{}
	attributes := &annotated{Attributes: request.attributes(), annotations: map[string]string{}}
	err := validator.Validate(warning.WithWarningRecorder(ctx, recorder), attributes, objects)
	return Outcome{Status: answer.Status(err), Warnings: recorder.Texts(), Annotations: attributes.annotations}
}

// annotated records the annotations that the attributes accept. Webhooks may add annotations concurrently.
type annotated struct {
	admission.Attributes
	lock        sync.Mutex
	annotations map[string]string
}

// AddAnnotation implements admission.Attributes.
func (a *annotated) AddAnnotation(key, value string) error {
	err := a.Attributes.AddAnnotation(key, value)
	if err == nil {
		a.lock.Lock()
		defer a.lock.Unlock()
		a.annotations[key] = value
	}
	return err
}
