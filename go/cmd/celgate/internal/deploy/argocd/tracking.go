package argocd

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
)

const (
	trackingAnnotation     = "argocd.argoproj.io/tracking-id"
	installationAnnotation = "argocd.argoproj.io/installation-id"
	maxLabelValue          = 63
)

// tracking says how objects are marked as those of an Application.
type tracking struct {
	// Instance is the Application's name, with its namespace if that is not Argo CD's. Namespace is the destination's.
	Instance, Namespace string
	// Label is a key, or "" if there is no label.
	Label          string
	Annotates      bool
	InstallationID string
}

func (in *installation) tracking(instance, namespace string) tracking {
	method := in.config["application.resourceTrackingMethod"]
	t := tracking{Instance: instance, Namespace: namespace, Annotates: method != "label", InstallationID: in.config["installationID"]}
	if method == "label" || method == "annotation+label" {
		t.Label = cmp.Or(in.config["application.instanceLabelKey"], "app.kubernetes.io/instance")
	}
	return t
}

// mark mirrors Argo CD's SetAppInstance.
func (t tracking) mark(object *unstructured.Unstructured) error {
	key := gitops.KeyOf(object)
	label := t.Instance
	if t.Annotates {
		added := map[string]string{
			trackingAnnotation: fmt.Sprintf("%s:%s/%s:%s/%s", t.Instance, key.Group, key.Kind, cmp.Or(key.Namespace, t.Namespace), key.Name),
		}
		unstructured.RemoveNestedField(object.Object, "metadata", "annotations", installationAnnotation)
		if t.InstallationID != "" {
			added[installationAnnotation] = t.InstallationID
		}
		if err := addMetadata(object, "annotations", added); err != nil {
			return err
		}
		label = strings.TrimRight(label[:min(len(label), maxLabelValue)], "-_.")
	}
	if t.Label == "" {
		return nil
	}
	return addMetadata(object, "labels", map[string]string{t.Label: label})
}

// isMarked is false for most CRDs, and for the namespace of CreateNamespace=true.
func (t tracking) isMarked(object *unstructured.Unstructured) bool {
	return object.GetAnnotations()[trackingAnnotation] != "" || !t.Annotates && object.GetLabels()[t.Label] == t.Instance
}

// addMetadata adds labels or annotations. Unlike kubectl, Argo CD refuses a null among their values.
func addMetadata(object *unstructured.Unstructured, field string, added map[string]string) error {
	found, _, _ := unstructured.NestedFieldNoCopy(object.Object, "metadata", field)
	existing, isMap := found.(map[string]any)
	if found != nil && !isMap {
		return fmt.Errorf("metadata.%s must be a mapping", field)
	}
	for _, key := range slices.Sorted(maps.Keys(existing)) {
		if _, isString := existing[key].(string); !isString {
			return fmt.Errorf("metadata.%s: the value of %q must be a string. Put it in quotes", field, key)
		}
	}
	texts, _, _ := unstructured.NestedStringMap(object.Object, "metadata", field)
	if unstructured.SetNestedStringMap(object.Object, labels.Merge(texts, added), "metadata", field) != nil {
		return errors.New("metadata must be a mapping")
	}
	return nil
}
