package verdict

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/workload"
)

// generatedName matches the beginning of an error about a Pod, up to the random end of its name.
var generatedName = regexp.MustCompile(`^((?:pods|Pod) "[^"]*)[bcdfghjklmnpqrstvwxz2456789]{5}"`)

// checkPod follows an admitted workload's controllers to its Pod. It returns the verdict on the Pod, or on the first object
// before it that is not admitted. It returns nil for other objects.
func (c *Checker) checkPod(ctx context.Context, document *manifests.Document, parent *Verdict) (*Verdict, error) {
	user := workload.User(schema.FromAPIVersionAndKind(parent.APIVersion, parent.Kind))
	if user == "" || parent.Decision != Admitted {
		return nil, nil
	}
	children, err := workload.Children(parent.Stored)
	if err != nil {
		return nil, fmt.Errorf("%s: the Pod of %s: %w", document.Place, parent.Object(), err)
	}
	var stored metav1.PartialObjectMetadata
	if err := json.Unmarshal(parent.Stored, &stored); err != nil {
		return nil, err
	}
	request := &Request{Operation: Create, User: user, Options: kubectl.Options{FieldManager: workload.FieldManager}}
	child, v := *document, (*Verdict)(nil)
	for _, child.Object = range children {
		if v, err = c.try(ctx, &child, request, (*attempt).sendAsController); err != nil {
			return nil, err
		}
		if v.Decision != Admitted {
			v.Message = generatedName.ReplaceAllString(v.Message, `${1}xxxxx"`)
			return v, nil
		}
	}
	v.owners = append(slices.Clip(parent.owners), stored.ObjectMeta)
	if pod, err := c.checkPod(ctx, &child, v); pod != nil || err != nil {
		return pod, err
	}
	return v, nil
}

// sendAsController creates an object that no file has, even if the cluster has one of its name.
func (a *attempt) sendAsController() error {
	mapping, err := a.locate(a.object)
	if err != nil {
		return err
	}
	a.session.AssumesReferences = true
	a.session.Remove(mapping.Resource.GroupResource(), keyOf(mapping, a.object).name)
	return a.write(mapping, &oldVersion{}, "")
}
