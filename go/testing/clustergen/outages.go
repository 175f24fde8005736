package clustergen

import (
	"github.com/celgate/celgate/go/internal/serverversion"
	"github.com/celgate/celgate/go/testing/harness"
)

// withOutage has a service fail during some requests.
func (g *Generator) withOutage(request *harness.Request) *harness.Request {
	request.Outage = g.outage(request)
	return request
}

// outage returns a service that fails during a request, or nil.
func (g *Generator) outage(request *harness.Request) *harness.Outage {
	// The comparisons with upstream's own sources repeat requests, or have no recorded calls.
	if g.small {
		return nil
	}
	if kind := request.Kind.Kind; (kind == harness.WidgetKind || kind == "Deployment") && g.oneIn(4) {
		outage := &harness.Outage{Service: harness.Converter, For: pick(g, 0, 1, 1, 2), Hangs: g.oneIn(20)}
		// Until 1.36, upstream converts again for each validating policy, and so makes more calls that can fail.
		if serverversion.Minor >= 37 {
			outage.After = pick(g, 0, 0, 1, 2, 3)
		}
		return outage
	}
	if !g.oneIn(8) {
		return nil
	}
	// celgate does not repeat a look-up or a check within a request. So their outages last, or the answers would differ.
	return &harness.Outage{Service: pick(g, harness.Authorizer, harness.APIServer), Hangs: g.oneIn(20)}
}
