package differential

import (
	"fmt"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
)

// outOfMemory is part of the result of an evaluation that would end upstream's process.
const outOfMemory = "the list would fill the memory"

// withGuardedRange makes lists.range panic for counts far above the cost limit. cel-go 0.26 builds a list of any length before it
// charges for it. Other counts reach upstream's own function.
func withGuardedRange(env *cel.Env) (*cel.Env, error) {
	bindings, err := env.Functions()["lists.range"].Bindings()
	if err != nil || len(bindings) == 0 {
		return nil, fmt.Errorf("lists.range has no binding: %w", err)
	}
	guarded := func(count ref.Val) ref.Val {
		if count.(types.Int) > 2*CostLimit {
			panic(outOfMemory)
		}
		return bindings[0].Unary(count)
	}
	return env.Extend(cel.Function("lists.range", cel.Overload("lists_range", []*cel.Type{cel.IntType}, cel.ListType(cel.IntType), cel.UnaryBinding(guarded))))
}
