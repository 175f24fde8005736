package dispatch

import (
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/cabi"
)

// Plans are the plans of a snapshot that only its own requests use.
type Plans struct{ cache Cache[*Plan] }

// For returns the plan for a request, and makes it for the first request of a kind. engine is then called for the engine
// that the plan belongs to, which is nil if nothing can match.
func (p *Plans) For(a admission.Attributes, o admission.ObjectInterfaces, plainMode bool, engine func() *cabi.Engine) (*Plan, error) {
	key, cacheable := KeyOf(a, o)
	create := func() (*Plan, error) {
		from := engine()
		if from == nil {
			return &Plan{Empty: true}, nil
		}
		plan, err := MakePlan(from, &key, Options{PlainMode: plainMode})
		if err != nil {
			return nil, err
		}
		if plan.Empty {
			return &Plan{Empty: true}, nil
		}
		return &plan, nil
	}
	if !cacheable {
		return create()
	}
	if plan, found := p.cache.Find(&key); found {
		return plan, nil
	}
	return p.cache.Add(&key, create)
}

// Retire frees the plans of a replaced snapshot. The garbage collector frees those that late requests still make.
func (p *Plans) Retire() {
	var plans []*cabi.Plan
	for _, entry := range p.cache.Entries() {
		if handle := entry.Plan.Plan; handle != nil {
			plans = append(plans, handle)
		}
	}
	cabi.Retire(plans...)
}
