package mistakes

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
)

// FieldConflicts returns the fields of a release that a controller takes over. Server-side apply without force then fails.
func FieldConflicts(objects []*assessment.Verdict) (found []Mistake) {
	add := func(v *assessment.Verdict, controller string, field ...any) {
		if at(v.Entry.Document.Object.Object, field...) != nil {
			path := diagnosis.Path(field)
			message := fmt.Sprintf("%s takes over %s, so Helm's next upgrade fails with a conflict. Leave the field out", controller, path)
			found = append(found, Mistake{Cause: cause.FieldConflict, Message: v.Secrets.Redact(message), Object: v, Field: path})
		}
	}
	for _, v := range objects {
		content := v.Entry.Document.Object.Object
		if v.Kind == "ClusterRole" && content["aggregationRule"] != nil {
			add(v, "the aggregation controller", "rules")
		}
		if !slices.Contains([]string{"HorizontalPodAutoscaler", "ScaledObject"}, v.Kind) {
			continue
		}
		scaled := at(content, "spec", "scaleTargetRef")
		for _, other := range objects {
			if other.Kind == cmp.Or(textAt(scaled, "kind"), "Deployment") && other.Name == textAt(scaled, "name") && other.Namespace == v.Namespace {
				add(other, "once it scales, the "+v.Object(), "spec", "replicas")
			}
		}
	}
	return found
}
