package dispatch

import (
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/wire"
)

// Plan is the core's plan for one kind of request, with its description (docs/abi.md, "Plan").
type Plan struct {
	*cabi.Plan
	// Empty says that nothing can match.
	Empty bool
	// PlainMode says that neither the core nor the plugin may take a shortcut (package plainmode).
	PlainMode bool
	// Params are the indexes of the param sets that it uses.
	Params []uint32
	Needs  Needs
	// Matches are the resources and kinds under which webhooks are called, and policies mutate or are traced.
	Matches []Match

	// versions are those in which the core reads object and oldObject, in its order.
	versions []*version
	read     wire.Projections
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
func MakePlan(engine *cabi.Engine, key *Key, plainMode bool) (Plan, error) {
	encoded, err := json.Marshal(key.ref(plainMode))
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
	}
	if err := json.Unmarshal(data, &info); err != nil {
		return Plan{}, fmt.Errorf("celgate: plan: %w", err)
	}
	plan := Plan{Plan: handle, Empty: info.Empty, PlainMode: plainMode, Params: info.Params, Needs: info.Needs}
	if plan.read, err = wire.ParseProjections(info.Projections); err != nil {
		return Plan{}, fmt.Errorf("celgate: plan: projections: %w", err)
	}
	for _, kind := range info.Versions {
		plan.versions = append(plan.versions, newVersion(schema.GroupVersionKind(kind)))
	}
	for _, match := range info.Matches {
		plan.Matches = append(plan.Matches, Match{Resource: schema.GroupVersionResource(match.Resource), Kind: schema.GroupVersionKind(match.Kind)})
	}
	return plan, nil
}
