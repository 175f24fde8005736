package flux

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/ext"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// expression is a field of a unit that has CEL. Flux checks the types only in those of dependencies.
type expression struct {
	Field, Text string
	IsTyped     bool
}

// checkExpressions returns a failure if a Kustomization or HelmRelease has invalid CEL. Flux then deploys nothing for it.
func checkExpressions(ctx context.Context, env *gitops.Environment, d *manifests.Document) []*deployment.Failure {
	all := slices.Concat(expressionsIn(d, "healthCheckExprs", "current", "failed", "inProgress"), expressionsIn(d, "dependsOn", "readyExpr"))
	if len(all) == 0 {
		return nil
	}
	if _, err := expressionsTask.Run(ctx, env.Workers, &all); err != nil {
		return gitops.Failed("%s", err).Failures
	}
	return nil
}

// expressionsIn returns the known expressions in the elements of a list of the spec.
func expressionsIn(d *manifests.Document, list string, fields ...string) (found []expression) {
	elements, _ := mapAt(d.Object.Object, "spec")[list].([]any)
	for i, element := range elements {
		for _, field := range fields {
			if text, _ := mapAt(element)[field].(string); text != "" && requireKnown(d, field, text) == nil {
				found = append(found, expression{Field: fmt.Sprintf("spec.%s[%d].%s", list, i, field), Text: text, IsTyped: list == "dependsOn"})
			}
		}
	}
	return found
}

var expressionsTask = worker.Register("compiling Flux's expressions", func(_ context.Context, all *[]expression) (*struct{}, error) {
	for _, e := range *all {
		if err := e.compile(); err != nil {
			return nil, fmt.Errorf("%s: %w", e.Field, err)
		}
	}
	return nil, nil
})

var expressionEnvironment = sync.OnceValues(func() (*cel.Env, error) {
	object := cel.ObjectType("google.protobuf.Struct")
	return cel.NewEnv(cel.Variable("self", object), cel.Variable("dep", object), cel.HomogeneousAggregateLiterals(),
		cel.CrossTypeNumericComparisons(true), cel.OptionalTypes(), ext.Strings(), ext.Sets(), ext.Encoders())
})

// compile mirrors NewExpression of fluxcd/pkg/runtime/cel, as NewStatusEvaluator and evalReadyExpr call it.
func (e expression) compile() error {
	env, err := expressionEnvironment()
	if err != nil {
		return err
	}
	parsed, issues := env.Parse(e.Text)
	if issues.Err() != nil || !e.IsTyped {
		return issues.Err()
	}
	checked, issues := env.Check(parsed)
	if issues.Err() != nil {
		return issues.Err()
	}
	if !checked.OutputType().IsExactType(cel.BoolType) {
		return fmt.Errorf("it has the type %s, but Flux requires bool. Compare the value, as with == true", checked.OutputType())
	}
	return nil
}
