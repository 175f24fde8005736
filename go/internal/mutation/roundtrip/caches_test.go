package roundtrip

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/internal/bounded/boundedtest"
)

func TestFieldsCacheHasNoCliff(t *testing.T) {
	const capacity = 200
	fieldsCache.DeleteFunc(func(*normalizedFields) bool { return true })
	padding := strings.Repeat("a", fieldsCache.Limit/capacity)
	boundedtest.CheckNoCliff(t, capacity, func(key int) (hit bool) {
		text := fmt.Sprintf(`{"f:%d%s":{}}`, key, padding)
		find := func() *normalizedFields {
			for known := range fieldsCache.All() {
				if known.original == text {
					return known
				}
			}
			return nil
		}
		before := find()
		if _, supported := JSON.cachedNormalizeFields(metav1.NewFieldsV1(text)); !supported {
			t.Fatal("the fields are unsupported")
		}
		return find() == before
	})
}

func TestStableQuantitiesHaveNoCliff(t *testing.T) {
	var w walk
	boundedtest.CheckNoCliff(t, maxStableQuantities, func(key int) bool {
		q := resource.MustParse(fmt.Sprint(key + 1))
		hit := slices.Contains(w.stableQuantities, q)
		w.reparse(q)
		return hit
	})
}
