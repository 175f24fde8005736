package harness

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authorization/authorizer"
)

// Service is something outside of a plugin that a request can call. A WebhookServer records the calls of webhooks.
type Service string

const (
	// Converter converts objects to other versions than their own, as a conversion webhook does.
	Converter Service = "converter"
	// Authorizer answers authorization checks.
	Authorizer Service = "authorizer"
	// APIServer returns the params and namespaces that informers do not know.
	APIServer Service = "apiserver"
)

// Services are all services.
var Services = []Service{Converter, Authorizer, APIServer}

// Call is one call of a service.
type Call struct {
	Service Service
	// What tells calls of one service apart.
	What string
	// Failed says that the request's outage has hit the call.
	Failed bool
	// mayBeExtra says that docs/reference/differences.md allows celgate this call without upstream.
	mayBeExtra bool
}

// Outage is a service that fails during one request.
type Outage struct {
	Service Service `json:"service"`
	// After is the number of calls that succeed first, and For the number of those that then fail. 0 stands for all others.
	After int `json:"after,omitempty"`
	For   int `json:"for,omitempty"`
	// Hangs says that a failing call takes until the request's deadline.
	Hangs bool `json:"hangs,omitempty"`
}

// TimedOut is the status of a request with a call that hangs. Its client gets no answer of the plugin's.
const TimedOut = "the request has timed out"

// callLog has the calls of the request that is being recorded.
type callLog struct {
	outage *Outage
	calls  []Call
	// affected counts the calls of the outage's service.
	affected int
	timeOut  context.CancelFunc
	timedOut bool
	// checksAhead says that the plugin may now evaluate mutations which upstream evaluates with another object, or not at all.
	checksAhead bool
}

// Record sends a request, during the request's outage, and adds its calls to the outcome. No other request may run in the state
// meanwhile.
func (s *State) Record(ctx context.Context, request *Request, send func(context.Context, *Request, admission.ObjectInterfaces) Outcome) Outcome {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	log := &callLog{outage: request.Outage, timeOut: cancel}
	s.log.Store(log)
	defer s.log.Store(nil)
	outcome := send(ctx, request.Copy(), recordingObjects{ObjectInterfaces: s.Objects(), state: s})
	if log.timedOut {
		outcome = Outcome{Status: TimedOut}
	}
	outcome.ServiceCalls = log.calls
	return outcome
}

// call records a call, if a request is being recorded. It returns an error if the call is to fail.
func (s *State) call(service Service, format string, args ...any) error {
	log := s.log.Load()
	if log == nil {
		return nil
	}
	call := Call{Service: service, What: fmt.Sprintf(format, args...), mayBeExtra: log.checksAhead && service == Authorizer}
	if outage := log.outage; outage != nil && outage.Service == service {
		log.affected++
		call.Failed = log.affected > outage.After && (outage.For == 0 || log.affected <= outage.After+outage.For)
	}
	log.calls = append(log.calls, call)
	if !call.Failed {
		return nil
	}
	if log.outage.Hangs {
		log.timedOut = true
		log.timeOut()
	}
	return errors.New("the " + string(service) + " is down")
}

// ExtraCalls lists the calls that celgate has made more often than upstream, "" if there are none. Calls after one that hangs
// do not count: nobody waits for them.
func ExtraCalls(upstream, celgate *Outcome) string {
	made := slices.Clone(upstream.ServiceCalls)
	var extra strings.Builder
	for _, call := range celgate.ServiceCalls {
		if i := slices.IndexFunc(made, func(c Call) bool { return c.Service == call.Service && c.What == call.What }); i >= 0 {
			made = slices.Delete(made, i, i+1)
		} else if !call.mayBeExtra {
			fmt.Fprintf(&extra, "celgate alone calls the %s: %s\n", call.Service, call.What)
		}
		if call.Failed && celgate.Status == TimedOut {
			break
		}
	}
	return extra.String()
}

// timesOutAlone reports whether only one engine has made a call that hangs, so that there are no answers to compare. Upstream
// looks up the namespace for selectors whose rules do not match, for example. ExtraCalls judges celgate's calls.
func timesOutAlone(upstream, celgate *Outcome) bool {
	return (upstream.Status == TimedOut) != (celgate.Status == TimedOut)
}

// recordingAuthorizer is the cluster's authorizer in a State.
type recordingAuthorizer struct {
	specAuthorizer
	state *State
}

func (s *State) authorizer() recordingAuthorizer {
	return recordingAuthorizer{specAuthorizer{s.spec}, s}
}

// Authorize implements authorizer.UnconditionalAuthorizer.
func (r recordingAuthorizer) Authorize(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	fields, _ := a.GetFieldSelector()
	labels, _ := a.GetLabelSelector()
	if err := r.state.call(Authorizer, "%s %s %q %s/%s/%s %s/%s %v %v", a.GetUser().GetName(), a.GetVerb(), a.GetPath(),
		a.GetAPIGroup(), a.GetResource(), a.GetSubresource(), a.GetNamespace(), a.GetName(), fields, labels); err != nil {
		return authorizer.DecisionNoOpinion, "", err
	}
	return r.specAuthorizer.Authorize(ctx, a)
}

// recordingObjects has a convertor that records its calls.
type recordingObjects struct {
	admission.ObjectInterfaces
	state *State
}

// GetObjectConvertor implements admission.ObjectInterfaces.
func (r recordingObjects) GetObjectConvertor() runtime.ObjectConvertor {
	return recordingConvertor{ObjectConvertor: r.ObjectInterfaces.GetObjectConvertor(), state: r.state}
}

type recordingConvertor struct {
	runtime.ObjectConvertor
	state *State
}

// Convert implements runtime.ObjectConvertor. A conversion within one version is no call: a server makes it with generated code
// for built-in objects, and without the webhook for custom ones.
func (r recordingConvertor) Convert(in, out, context any) error {
	version := func(object any) string {
		if custom, ok := object.(*unstructured.Unstructured); ok {
			return custom.GetAPIVersion()
		}
		return reflect.TypeOf(object).Elem().PkgPath()
	}
	if from, to := version(in), version(out); from != to {
		if err := r.state.call(Converter, "%s to %s", from, to); err != nil {
			return err
		}
	}
	return r.ObjectConvertor.Convert(in, out, context)
}
