package appset

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	strictjson "sigs.k8s.io/json"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
)

// spec is the spec of an ApplicationSet.
type spec struct {
	// Generators are decoded one by one, so that an unknown field affects only its own generator.
	Generators        []json.RawMessage   `json:"generators"`
	Template          applicationTemplate `json:"template"`
	TemplatePatch     *string             `json:"templatePatch"`
	GoTemplate        bool                `json:"goTemplate"`
	GoTemplateOptions []string            `json:"goTemplateOptions"`
	SyncPolicy        syncPolicy          `json:"syncPolicy"`

	// These fields say when and how existing Applications are updated.
	Strategy                     any `json:"strategy"`
	PreservedFields              any `json:"preservedFields"`
	IgnoreApplicationDifferences any `json:"ignoreApplicationDifferences"`
	// ApplyNestedSelectors is ignored by Argo CD, too.
	ApplyNestedSelectors bool `json:"applyNestedSelectors"`
}

type syncPolicy struct {
	PreserveResourcesOnDeletion bool   `json:"preserveResourcesOnDeletion"`
	ApplicationsSync            string `json:"applicationsSync"`
}

type applicationTemplate struct {
	Metadata templateMetadata    `json:"metadata"`
	Spec     api.ApplicationSpec `json:"spec"`
}

type templateMetadata struct {
	Name        string            `json:"name"`
	Namespace   string            `json:"namespace"`
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
	Finalizers  []string          `json:"finalizers"`
}

// entry is an item in a list of generators.
type entry struct {
	List     *listGenerator        `json:"list"`
	Clusters *clusterGenerator     `json:"clusters"`
	Git      *gitGenerator         `json:"git"`
	Matrix   *matrixGenerator      `json:"matrix"`
	Merge    *mergeGenerator       `json:"merge"`
	Selector *metav1.LabelSelector `json:"selector"`

	SCMProvider             *json.RawMessage `json:"scmProvider"`
	ClusterDecisionResource *json.RawMessage `json:"clusterDecisionResource"`
	PullRequest             *json.RawMessage `json:"pullRequest"`
	Plugin                  *json.RawMessage `json:"plugin"`
	OCI                     *json.RawMessage `json:"oci"`
}

// decode decodes the JSON of a field. Unknown fields make it unchecked, as a newer Argo CD may know them.
func decode(encoded []byte, into any) error {
	unknown, err := strictjson.UnmarshalStrict(encoded, into, strictjson.DisallowUnknownFields)
	if err == nil && len(unknown) > 0 {
		return uncheckedf(cause.NotRendered, "celgate does not implement the %s", unknown[0])
	}
	return err
}

// convert returns a deep copy, by way of JSON.
func convert[T any](original any) (*T, error) {
	encoded, err := json.Marshal(original)
	if err != nil {
		return nil, err
	}
	copied := new(T)
	return copied, json.Unmarshal(encoded, copied)
}
