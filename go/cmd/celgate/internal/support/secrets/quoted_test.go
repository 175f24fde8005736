package secrets

import (
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

func TestOnlyWholeObjectsAreHiddenInMessages(t *testing.T) {
	message := func(value string) string { return field.Invalid(field.NewPath("patch"), value, `unknown "a"`).Error() }
	for value, want := range map[string]string{
		`{"data":{"a":"pass\"word"},"metadata":{"name":"b"}}`: Hidden,
		`map[data:map[a:password] metadata:map[name:b]]`:      Hidden,
		`{"a":1}`:  `{"a":1}`,
		`metadata`: `metadata`,
	} {
		if got := new(Values).Redact(message(value)); got != message(want) {
			t.Errorf("%s gives %s", value, got)
		}
	}
}
