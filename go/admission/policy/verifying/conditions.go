package verifying

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/matchconditions"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/celgate/celgate/go/internal/reference"
	"github.com/celgate/celgate/go/internal/sharded"
)

// conditions is the matcher of a policy in upstream's engine, also of one without match conditions. Upstream calls it once rules,
// selectors and params have matched, so it is the place to learn that a policy applies to a request.
type conditions struct {
	// counted is for clients' requests, and hidden for replays. Both are nil if the policy has no match conditions.
	counted, hidden matchconditions.Matcher
}

func newConditions(policy string, compiled reference.Conditions) matchconditions.Matcher {
	return conditions{counted: compiled.Matcher(policy), hidden: compiled.Matcher(policy + sharded.Hidden)}
}

// Match implements matchconditions.Matcher.
func (c conditions) Match(
	ctx context.Context, a *admission.VersionedAttributes, params runtime.Object, authz authorizer.UnconditionalAuthorizer,
) matchconditions.MatchResult {
	matcher := c.counted
	if _, isReplay := a.Attributes.(replayed); isReplay {
		matcher = c.hidden
	}
	result := matchconditions.MatchResult{Matches: true}
	if matcher != nil {
		result = matcher.Match(ctx, a, params, authz)
	}
	if request, ok := a.Attributes.(interface{ noteMatch() }); ok && result.Matches {
		request.noteMatch()
	}
	return result
}
