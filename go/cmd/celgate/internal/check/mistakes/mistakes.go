// Package mistakes finds what the API server accepts, although the author of a change cannot have meant it:
//
//	values.go       a Helm value has no effect; release.go renders the chart to find that out
//	references.go   something requires an object that is gone; inventory.go lists what objects provide and require
//	owners.go       a controller takes a field from Helm
package mistakes

import (
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
)

// Mistake is a warning about a change. It is about either an object or a value.
type Mistake struct {
	Cause cause.Cause
	// Message has no secrets.
	Message    string
	Deployment *deployment.Deployment

	Object *assessment.Verdict
	Field  diagnosis.Path
	// NeedsLine is true if the mistake counts only if the repository has the field. A published chart is trusted.
	NeedsLine bool

	Value *IgnoredValue
	User  *deployment.ChartUser
}
