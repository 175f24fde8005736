package harness

import (
	"context"
	"fmt"

	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/validating"

	"github.com/celgate/celgate/go/admission/policy/validating"
)

// Pair is the same cluster with upstream's plugin and with celgate's.
type Pair struct {
	Upstream, Celgate *Cluster
	// Oracle is upstream with policies in celgate's order.
	Oracle *Oracle
}

// StartPair runs both plugins in a cluster until ctx ends.
func StartPair(ctx context.Context, spec *ClusterSpec) (*Pair, error) {
	pair := &Pair{}
	var err error
	if pair.Celgate, err = StartCelgate(ctx, spec); err != nil {
		return nil, err
	}
	theirs, err := upstream.NewPlugin(nil)
	if err != nil {
		return nil, err
	}
	if pair.Upstream, err = Start(ctx, theirs, spec); err != nil {
		return nil, err
	}
	pair.Oracle, err = NewOracle(spec)
	return pair, err
}

// StartCelgate runs celgate's plugin in a cluster until ctx ends.
func StartCelgate(ctx context.Context, spec *ClusterSpec) (*Cluster, error) {
	plugin, err := validating.NewPlugin(nil)
	if err != nil {
		return nil, err
	}
	return Start(ctx, plugin, spec)
}

// Do sends a request to both plugins. It returns celgate's outcome and how upstream's differs, "" if it does not.
func (p *Pair) Do(ctx context.Context, request *Request) (outcome Outcome, difference string) {
	return compare(p.Upstream.Do(ctx, request), p.Celgate.Do(ctx, request))
}

func compare(want, got Outcome) (outcome Outcome, difference string) {
	if want.String() != got.String() {
		difference = fmt.Sprintf("upstream: %s\ncelgate: %s", want, got)
	}
	return got, difference
}
