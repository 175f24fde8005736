package cluster

import (
	"fmt"
	"strings"
	"testing"
)

func TestFirstInvalidPolicyOfManyIsNamed(t *testing.T) {
	const count = 4 * documentsPerServer
	for _, invalidFrom := range []int{0, count / 2, count - 1, count} {
		var text strings.Builder
		for i := range count {
			expression := map[bool]string{true: "true", false: "1 +"}[i < invalidFrom]
			fmt.Fprintf(&text, `{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: p%d}, spec: {`+
				`matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}, `+
				"validations: [{expression: %q}]}}\n---\n", i, expression)
		}
		c, err := New(t.Context(), Description{Policies: parse(text.String())})
		if err == nil {
			c.Close()
		}
		if named := strings.Contains(fmt.Sprint(err), fmt.Sprintf(`"p%d" is invalid`, invalidFrom)); named != (invalidFrom < count) || !named && err != nil {
			t.Errorf("invalid from %d: %v", invalidFrom, err)
		}
	}
}
