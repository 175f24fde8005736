package charts

import (
	"encoding/json"

	chart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Captured is a chart with its values, as a tool passes them to Helm. It can be sent to another worker.
type Captured struct {
	Release, Namespace string
	Values             map[string]any
	// IsLocal is true if the chart is in the repository. IsPartial is true if some values are unknown.
	IsLocal, IsPartial bool
	// Name and Chart are set by With.
	Name  string
	Chart json.RawMessage
}

// encodedChart adds the subcharts, which Helm's JSON leaves out.
type encodedChart struct {
	*chart.Chart
	Subcharts []encodedChart
}

func encodeChart(c *chart.Chart) encodedChart {
	return encodedChart{c, lists.Map(c.Dependencies(), encodeChart)}
}

func (e encodedChart) decode() *chart.Chart {
	e.SetDependencies(lists.Map(e.Subcharts, encodedChart.decode)...)
	return e.Chart
}

// With adds a chart that Helm has not changed yet.
func (c Captured) With(loaded *chart.Chart) Captured {
	c.Name = loaded.Name()
	c.Chart = manifests.Encode(encodeChart(loaded))
	return c
}

// Load returns a new copy of the chart.
func (c *Captured) Load() *chart.Chart {
	var encoded encodedChart
	_ = json.Unmarshal(c.Chart, &encoded) // With has encoded it
	return encoded.decode()
}
