package flux

import (
	"sort"
	"strings"
	"sync"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/normalize"
	ssautils "github.com/fluxcd/pkg/ssa/utils"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// preparedObject is an object as kustomize-controller applies it.
type preparedObject struct {
	gitops.Object
	// Warnings name what Flux drops in silence. Refusal is why it does not send the object, or "".
	Warnings []string
	Refusal  string
	// IsIgnored is true if a label or annotation tells Flux not to apply it.
	IsIgnored bool

	// content is set only in the worker.
	content *unstructured.Unstructured
}

// builtInTypes are those that Flux normalizes. Helm adds others to client-go's own scheme.
var builtInTypes = sync.OnceValue(func() *runtime.Scheme {
	types := runtime.NewScheme()
	_ = scheme.AddToScheme(types) // client-go has done the same at startup
	return types
})

// sopsField marks an encrypted object.
const sopsField = "sops"

// prepare mirrors what KustomizationReconciler does to an object between the build and the dry run.
func prepare(k *kustomizev1.Kustomization, d *manifests.Document) *preparedObject {
	p := &preparedObject{content: d.Object}
	list := []*unstructured.Unstructured{d.Object}
	sops, isEncrypted := d.Object.Object[sopsField]
	staysEncrypted := strings.EqualFold(d.Object.GetAnnotations()[kustomize.FluxGroup+"/decrypt"], kustomizev1.DisabledValue)
	isDecrypted := isEncrypted && k.Spec.Decryption != nil && !staysEncrypted
	if isDecrypted {
		delete(d.Object.Object, sopsField)
	}
	p.noteLostMetadata("labels")
	ssa.NewResourceManager(nil, nil, owner).SetOwnerLabels(list, k.Name, k.Namespace)
	// Normalizing would encode the unknown values of a Secret, so that they seem known.
	if !ssautils.IsSecret(d.Object) || !isEncrypted && len(d.Unresolved) == 0 {
		p.noteUnknownFields()
		if err := normalize.UnstructuredListWithScheme(list, builtInTypes()); err != nil {
			p.Refusal = err.Error()
		}
	}
	if common := k.Spec.CommonMetadata; common != nil {
		if len(common.Annotations) > 0 {
			p.noteLostMetadata("annotations")
		}
		ssautils.SetCommonMetadata(list, common.Labels, common.Annotations)
	}
	switch problem := "it is SOPS encrypted, but Kustomization " + k.Name + " has no spec.decryption"; {
	case isDecrypted:
		d.Object.Object[sopsField] = sops // it tells the cluster that values are unknown
	case !isEncrypted || staysEncrypted:
	case ssautils.IsSecret(d.Object):
		p.Refusal = problem
	case d.Object.Object[sopsField] != nil && d.Object.GetKind() != "SopsSecret": // an operator decrypts that kind
		p.Warnings = append(p.Warnings, problem)
	}
	ssautils.RemoveCABundleFromCRD(d.Object)
	p.IsIgnored = ssautils.AnyInMetadata(d.Object, exclusionSelector)
	p.Object = gitops.NewObject(d)
	return p
}

// noteLostMetadata warns about a map that Flux cannot read, and replaces when it adds to it.
func (p *preparedObject) noteLostMetadata(field string) {
	if _, _, err := unstructured.NestedNullCoercingStringMap(p.content.Object, "metadata", field); err != nil {
		p.Warnings = append(p.Warnings, "Flux drops all of metadata."+field+", as a value is not a string. Put it in quotes")
	}
}

// noteUnknownFields warns about the fields that are lost when Flux converts an object to its Go type.
func (p *preparedObject) noteUnknownFields() {
	typed, err := builtInTypes().New(p.content.GroupVersionKind())
	if err != nil {
		return
	}
	err = runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(p.content.Object, typed, true)
	if strict, ok := runtime.AsStrictDecodingError(err); ok {
		for _, unknown := range strict.Errors() {
			p.Warnings = append(p.Warnings, unknown.Error()+", which Flux drops")
		}
	}
}

// sortForApply mirrors the order of ResourceManager.ApplyAllStaged, which stops at the first denial.
func sortForApply(objects []*preparedObject) {
	sort.SliceStable(objects, func(i, j int) bool {
		pair := ssa.SortableUnstructureds{objects[i].content, objects[j].content}
		if stageOf(pair[0]) != stageOf(pair[1]) {
			return stageOf(pair[0]) < stageOf(pair[1])
		}
		return pair.Less(0, 1)
	})
}

func stageOf(object *unstructured.Unstructured) int {
	switch {
	case ssautils.IsClusterDefinition(object):
		return 0
	case ssautils.IsClassDefinition(object):
		return 1
	}
	return 2
}
