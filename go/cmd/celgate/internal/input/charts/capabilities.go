package charts

import (
	"bytes"
	"encoding/json"
	"slices"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
)

// MayReadAPIVersions reports whether the output of a chart may depend on the kinds that the cluster serves. Through tpl, any
// file or value can be a template.
func MayReadAPIVersions(c *chart.Chart, values map[string]any) bool {
	field := []byte("APIVersions")
	encoded, _ := json.Marshal([]any{values, c.Values}) // they were decoded from YAML
	return bytes.Contains(encoded, field) ||
		slices.ContainsFunc(slices.Concat(c.Templates, c.Files), func(file *common.File) bool { return bytes.Contains(file.Data, field) }) ||
		slices.ContainsFunc(c.Dependencies(), func(subchart *chart.Chart) bool { return MayReadAPIVersions(subchart, nil) })
}
