package helmtest

import (
	"cmp"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
)

type object = unstructured.Unstructured

func parseObjects(text string) []*object { return must(storedtest.Parse(text)) }

func hookEvents(o *object) string { return o.GetAnnotations()["helm.sh/hook"] }

func sortedByID(objects []*object) []*object {
	return slices.SortedStableFunc(slices.Values(objects), func(a, b *object) int { return cmp.Compare(storedtest.ID(a), storedtest.ID(b)) })
}

// expectedObjects returns Helm's writes. Client-side apply sends no empty patch; if celgate prints such an object, it must
// be the server's, too.
func (r *recording) expectedObjects(printed []*object) (objects []*object) {
	for _, w := range r.Writes {
		objects = append(objects, w.Object)
	}
	for _, o := range printed {
		if untouched := r.Untouched[storedtest.ID(o)]; untouched != nil && r.Error == "" {
			objects = append(objects, untouched)
		}
	}
	return sortedByID(objects)
}

// varying matches the uids, times and resource versions in a message.
var varying = regexp.MustCompile(`[\dT:-]{19}Z|resourceVersion\W+\d+|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
