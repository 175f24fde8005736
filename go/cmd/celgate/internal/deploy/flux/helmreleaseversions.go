package flux

import (
	"cmp"
	"encoding/json"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
)

// decode reads a HelmRelease of any version into the types of v2.
func (h *helmRelease) decode() *gitops.Result {
	spec := mapAt(h.document.Object.Object, "spec")
	if template := mapAt(spec, "chart"); template["kind"] == "OCIRepository" {
		h.inlineSource = new(*h.document)
		h.inlineSource.Object = &unstructured.Unstructured{Object: template}
		h.inlineSource.Object.SetName(h.document.Object.GetName())
		delete(spec, "chart")
	} else if template["kind"] == "HelmChart" { // the default, which our types predate
		delete(template, "kind")
	}
	isBeta := strings.Contains(h.document.Object.GetAPIVersion(), "/v2beta")
	if isBeta {
		convertValuesFile(mapAt(spec, "chart", "spec"))
		steps, _ := spec["postRenderers"].([]any)
		for _, step := range steps {
			convertPatches(mapAt(step, "kustomize"))
		}
	}
	if end := decode(h.document, &h.HelmRelease); end != nil {
		return end
	}
	if isBeta || h.flags.helm3Defaults {
		h.Spec.Install = new(h.GetInstall())
		h.Spec.Install.ServerSideApply = cmp.Or(h.Spec.Install.ServerSideApply, new(false))
		h.Spec.PostRenderStrategy = cmp.Or(h.Spec.PostRenderStrategy, "nohooks")
	}
	return nil
}

// mapAt returns a map inside a value, or nil.
func mapAt(value any, path ...string) map[string]any {
	fields, _ := value.(map[string]any)
	for _, key := range path {
		fields, _ = fields[key].(map[string]any)
	}
	return fields
}

// convertValuesFile moves the valuesFile of beta versions to the front of valuesFiles.
func convertValuesFile(spec map[string]any) {
	if name, _ := spec["valuesFile"].(string); name != "" {
		others, _ := spec["valuesFiles"].([]any)
		spec["valuesFiles"] = append([]any{name}, others...)
	}
	delete(spec, "valuesFile")
}

// convertPatches moves the other patches of beta versions into `patches`, in the order in which kustomize applies them.
func convertPatches(step map[string]any) {
	var patches []any
	for _, field := range []string{"patchesStrategicMerge", "patches", "patchesJson6902"} {
		listed, _ := step[field].([]any)
		delete(step, field)
		for _, patch := range listed {
			switch field {
			case "patchesStrategicMerge":
				patch = map[string]any{"patch": asJSON(patch)}
			case "patchesJson6902":
				patch = map[string]any{"patch": asJSON(mapAt(patch)["patch"]), "target": mapAt(patch, "target")}
			}
			patches = append(patches, patch)
		}
	}
	if len(patches) > 0 {
		step["patches"] = patches
	}
}

func asJSON(value any) string {
	text, _ := json.Marshal(value) // it was decoded from JSON
	return string(text)
}
