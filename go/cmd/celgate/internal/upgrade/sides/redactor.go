package sides

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/secrets"
	"github.com/celgate/celgate/go/cmd/celgate/internal/upgrade"
)

// redactor hides the values of Secrets. A Pod inherits its workload's, because a mutation may copy a param into the template.
type redactor []*secrets.Values

// redactorFor covers manifests, which the server may quote before any policy sees them.
func redactorFor(objects ...*unstructured.Unstructured) redactor {
	values := &secrets.Values{}
	for _, object := range objects {
		values.AddObject(object)
	}
	return redactor{values}
}

// hide starts with the set that was added last, which has the values after mutation. These may contain earlier values.
func (r redactor) hide(text string) string {
	for _, values := range slices.Backward(r) {
		text = values.Hide(text)
	}
	return text
}

func (r redactor) hideError(err error) error { return errors.New(r.hide(err.Error())) }

// hideOutcomes leaves a digest of each text that it changes, so that outcomes with different values still differ.
func (r redactor) hideOutcomes(outcomes map[string]upgrade.Outcome) {
	for field, outcome := range outcomes {
		if text := r.hide(outcome.Text); text != outcome.Text {
			outcome.Digest = fmt.Sprintf("%x", sha256.Sum256([]byte(outcome.Text)))
			outcome.Text = text
			outcomes[field] = outcome
		}
	}
}
