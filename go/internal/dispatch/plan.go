package dispatch

import (
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/wire"
)

// Plan is the core's plan for one kind of request, with its description (docs/reference/abi.md, "Plan").
type Plan struct {
	*cabi.Plan
	// Empty says that nothing can match.
	Empty bool
	Options
	// Params are the indexes of the param sets that it uses.
	Params []uint32
	Needs  Needs
	// Matches are the resources and kinds under which webhooks are called, and policies mutate or are traced.
	Matches []Match
	// Independent are the indexes of a lazy plan's policies whose results no mutation can make stale, in ascending order.
	Independent []uint32
	// Sampler chooses the requests that are profiled.
	Sampler *Sampler

	// versions are those in which the core reads object and oldObject, in its order.
	versions []*version
	read     wire.Projections
	bytes    int
}

// These estimate the memory of a plan in Go and in the core: its fixed part, each policy, binding or webhook, and the projections for
// each byte of their JSON. The core estimates its prefilter.
const (
	planBytes       = 2 << 10
	planEntryBytes  = 256
	projectionBytes = 32
)

// Bytes estimates the plan's memory, without the policies that it shares with other plans.
func (plan *Plan) Bytes() int { return plan.bytes }

// Options say how a plan evaluates requests.
type Options struct {
	// PlainMode says that neither the core nor the plugin may take a shortcut (package plainmode).
	PlainMode bool
	// Lazy says that a report stops before evaluations that one of its patches may make stale.
	Lazy bool
	// Mutating are the indexes of the policies whose mutations are evaluated. nil stands for all.
	Mutating []uint32
}

// Needs says which roots of the request record the core reads.
type Needs struct {
	Request         bool `json:"request"`
	Object          bool `json:"object"`
	OldObject       bool `json:"oldObject"`
	NamespaceObject bool `json:"namespaceObject"`
	NamespaceLabels bool `json:"namespaceLabels"`
	ObjectLabels    bool `json:"objectLabels"`
}

// Match is a resource and kind under which a request matches.
type Match struct {
	Resource schema.GroupVersionResource
	Kind     schema.GroupVersionKind
}

// MakePlan makes the plan for one kind of request.
func MakePlan(engine *cabi.Engine, key *Key, options Options) (Plan, error) {
	encoded, err := json.Marshal(key.ref(options))
	if err != nil {
		return Plan{}, err
	}
	handle, data, err := engine.NewPlan(encoded)
	if err != nil {
		return Plan{}, err
	}
	var info struct {
		Empty    bool      `json:"empty"`
		Versions []kindRef `json:"versions"`
		Params   []uint32  `json:"params"`
		Needs    Needs     `json:"needs"`
		Matches  []struct {
			Resource resourceRef `json:"resource"`
			Kind     kindRef     `json:"kind"`
		} `json:"matches"`
		Projections json.RawMessage `json:"projections"`
		Independent []uint32        `json:"independent"`
		Entries     int             `json:"entries"`
		Prefilter   int             `json:"prefilterBytes"` // omitted below 2 KiB
	}
	if err := json.Unmarshal(data, &info); err != nil {
		return Plan{}, fmt.Errorf("celgate: plan: %w", err)
	}
	plan := Plan{Plan: handle, Empty: info.Empty, Options: options, Params: info.Params, Needs: info.Needs, Independent: info.Independent}
	plan.Sampler = newSampler()
	plan.bytes = planBytes + planEntryBytes*info.Entries + projectionBytes*len(info.Projections) + info.Prefilter
	if plan.read, err = wire.ParseProjections(info.Projections); err != nil {
		return Plan{}, fmt.Errorf("celgate: plan: projections: %w", err)
	}
	for _, kind := range info.Versions {
		version := newVersion(schema.GroupVersionKind(kind))
		version.isRequested = version.kind == key.Kind
		plan.versions = append(plan.versions, version)
	}
	for _, match := range info.Matches {
		plan.Matches = append(plan.Matches, Match{Resource: schema.GroupVersionResource(match.Resource), Kind: schema.GroupVersionKind(match.Kind)})
	}
	return plan, nil
}
