package gitops

import (
	"fmt"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
)

// namedAPI captures the API group in a chart's own error message. Helm does not tell why a template calls fail.
var namedAPI = regexp.MustCompile(`execution error at \(.*?\): .*?\b((?:[a-z0-9-]+\.)+[a-z]+)/v\d`)

// explainMissingAPIs adds a hint to the failures of charts that ask for an API whose CRDs are not known.
func explainMissingAPIs(target *deployer.Target) {
	report := target.Report
	target.Report = func(v *cluster.Verdict) error {
		if match := namedAPI.FindStringSubmatch(v.Message); match != nil && v.Entry.Failure != nil && !serves(target, match[1]) {
			v.Hint = fmt.Sprintf("No CRD of %s is known. Download the chart that has these CRDs, or list them under `crds` in celgate.yaml", match[1])
		}
		return report(v)
	}
}

func serves(target *deployer.Target, group string) bool {
	isInGroup := func(kind schema.GroupVersionKind) bool { return kind.Group == group }
	return apiserver.IsBuiltIn(group) || len(target.Cluster.Server().CustomKinds(group)) > 0 || slices.ContainsFunc(target.Definitions.Kinds(), isInGroup)
}
