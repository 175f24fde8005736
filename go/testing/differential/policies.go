package differential

import (
	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/testing/corpus"
)

// PolicyCases returns all different expressions of the policies in the JSON files below a directory.
func PolicyCases(dir string) ([]Case, error) {
	var all []Case
	seen := map[string]bool{}
	err := corpus.WalkPolicies(dir, func(path string, spec *admissionv1.ValidatingAdmissionPolicySpec) {
		for _, expression := range expressions(spec) {
			if expression != "" && !seen[expression] {
				seen[expression] = true
				all = append(all, Case{Place: path, Expression: expression})
			}
		}
	})
	return all, err
}

func expressions(spec *admissionv1.ValidatingAdmissionPolicySpec) []string {
	var all []string
	for _, condition := range spec.MatchConditions {
		all = append(all, condition.Expression)
	}
	for _, variable := range spec.Variables {
		all = append(all, variable.Expression)
	}
	for _, validation := range spec.Validations {
		all = append(all, validation.Expression, validation.MessageExpression)
	}
	for _, annotation := range spec.AuditAnnotations {
		all = append(all, annotation.ValueExpression)
	}
	return all
}
