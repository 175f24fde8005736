//go:build !cgo || !(linux || celgate_pkgconfig)

package cabi

import (
	"errors"
	"runtime"
	"time"
)

var errMissing = errors.New("celgate: the engine is missing: " + whyMissing())

func whyMissing() string {
	if runtime.GOOS == "linux" {
		return "this binary was built without cgo"
	}
	return "it is available only for Linux"
}

// Available returns an error, as this build has no Rust core.
func Available() error { return errMissing }

// Policy has no values in this build.
type Policy struct{}

// Binding has no values in this build.
type Binding struct{}

// Params has no values in this build.
type Params struct{}

// Webhook has no values in this build.
type Webhook struct{}

// Engine has no values in this build.
type Engine struct{}

// Plan has no values in this build.
type Plan struct{}

// Scratch has no values in this build.
type Scratch struct{}

// Live returns 0.
func Live() int64 { return 0 }

// Retire does nothing.
func Retire[H *Params | *Plan | *Engine | *Binding](...H) {}

// Trim does nothing.
func Trim() {}

// InUse returns 0.
func InUse() uint64 { return 0 }

// NewPolicy returns an error.
func NewPolicy([]byte) (*Policy, error) { return nil, errMissing }

// NewPolicyFor returns an error.
func NewPolicyFor(uint32, []byte) (*Policy, error) { return nil, errMissing }

// CompileErrors returns an error.
func (*Policy) CompileErrors() ([]byte, error) { return nil, errMissing }

// Evaluations returns 0.
func (*Policy) Evaluations() uint64 { return 0 }

// NewBinding returns an error.
func NewBinding([]byte) (*Binding, error) { return nil, errMissing }

// NewParams returns an error.
func NewParams(*Params, []byte) (*Params, error) { return nil, errMissing }

// NewEngine returns an error.
func NewEngine([]Hook, []*Binding) (*Engine, error) { return nil, errMissing }

// NewWebhook returns an error.
func NewWebhook([]byte) (*Webhook, error) { return nil, errMissing }

// NewWebhookEngine returns an error.
func NewWebhookEngine([]*Webhook) (*Engine, error) { return nil, errMissing }

// NewPlan returns an error.
func (*Engine) NewPlan([]byte) (*Plan, []byte, error) { return nil, nil, errMissing }

// TypeCheck returns an error.
func TypeCheck([]byte) ([]byte, error) { return nil, errMissing }

// ReadTotals returns zeros.
func ReadTotals() Totals { return Totals{} }

// NewScratch returns an empty scratch.
func NewScratch() *Scratch { return &Scratch{} }

// Begin is never called, as no plan can be made.
func (*Scratch) Begin(*Plan) bool { return true }

// Reset does nothing.
func (*Scratch) Reset() {}

// Rewind fails.
func (*Scratch) Rewind(int) error { return Available() }

// Profile does nothing.
func (*Scratch) Profile() {}

// AppendLaps adds none.
func (*Scratch) AppendLaps(laps []Lap) []Lap { return laps }

// ThreadTime returns 0.
func ThreadTime() time.Duration { return 0 }

// Evaluations returns 0.
func (*Scratch) Evaluations() uint64 { return 0 }

// Evaluate is never called, as no plan can be made. Its status is an error, which admits no request.
func (*Plan) Evaluate(*Scratch, []byte, []*Params, []byte) ([]byte, Status) { return nil, Invalid }
