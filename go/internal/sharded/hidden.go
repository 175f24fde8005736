package sharded

import (
	"crypto/rand"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// Hidden is a suffix for label values. A Vector leaves the series that have one out of scrapes. This is the only way to run upstream's
// code without changing its metrics. No name can have the suffix, and no client can guess it.
var Hidden = "/" + rand.Text()

func isHidden(series prometheus.Metric) bool {
	var written dto.Metric
	return series.Write(&written) == nil &&
		slices.ContainsFunc(written.Label, func(label *dto.LabelPair) bool { return strings.HasSuffix(label.GetValue(), Hidden) })
}
