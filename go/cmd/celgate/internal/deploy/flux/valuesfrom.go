package flux

import (
	"cmp"
	"encoding/base64"
	"maps"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// findValues collects what spec.valuesFrom refers to. A result that is not nil ends the build.
func (h *helmRelease) findValues() *gitops.Result {
	h.sources = valueSources{Texts: map[string]map[string]*string{}, Unresolved: unknownIn(h.document, asJSON(h.Spec))}
	for _, ref := range h.Spec.ValuesFrom {
		key := gitops.Key{GroupKind: schema.GroupKind{Kind: ref.Kind}, Namespace: h.Namespace, Name: ref.Name}
		if !ref.Optional {
			h.env.Require(key)
		}
		texts := map[string]*string{ref.GetValuesKey(): nil}
		switch found := h.env.GetValues(key); {
		case found != nil:
			texts = wantedText(found, ref.GetValuesKey())
			h.sources.Unresolved = slices.Concat(h.sources.Unresolved, unknownIn(found, asJSON(texts)))
		case h.env.IsHidden(key), h.isMadeByOperator(key):
		case ref.Optional:
			assume(&h.result, "the cluster lacks these optional values of HelmReleases", key.String(), addWith)
			continue
		case h.hashedName(key) != "":
			return gitops.Failed("spec.valuesFrom refers to %s, but kustomize names it %s. Set disableNameSuffixHash in the generator's options, "+
				"or add a nameReference for spec/valuesFrom/name under `configurations`", key, h.hashedName(key))
		case h.env.Settings.Complete && h.env.Settings.Snapshot == "" && ref.Kind == "ConfigMap":
			return cmp.Or(requireKnown(h.document, "spec.valuesFrom", ref.Name), gitops.Failed("spec.valuesFrom refers to %s, which the cluster lacks", key))
		}
		maps.Copy(texts, h.sources.Texts[ref.Kind+"/"+ref.Name])
		h.sources.Texts[ref.Kind+"/"+ref.Name] = texts
	}
	h.sources.StandIns = h.env.Variables()
	return nil
}

// wantedText returns one key of a ConfigMap or Secret as in valueSources.Texts. The map is empty if the key is missing.
func wantedText(d *manifests.Document, key string) map[string]*string {
	if text, found, _ := unstructured.NestedString(d.Object.Object, "stringData", key); found {
		return map[string]*string{key: &text}
	}
	value, found, _ := unstructured.NestedFieldNoCopy(d.Object.Object, "data", key)
	if !found {
		return map[string]*string{}
	}
	text, _ := value.(string) // the object's own verdict reports another type
	if d.Object.GetKind() != "Secret" {
		return map[string]*string{key: &text}
	}
	decoded, err := base64.StdEncoding.DecodeString(text)
	if err != nil { // it is encrypted, or a variable
		return map[string]*string{key: nil}
	}
	return map[string]*string{key: new(string(decoded))}
}

// isMadeByOperator reports whether the cluster gets a Secret from an ExternalSecret or a SealedSecret.
func (h *helmRelease) isMadeByOperator(key gitops.Key) bool {
	if key.Kind != "Secret" {
		return false
	}
	for _, d := range h.env.List(schema.GroupKind{Group: "external-secrets.io", Kind: "ExternalSecret"}, nil) {
		target, _, _ := unstructured.NestedString(d.Object.Object, "spec", "target", "name")
		if d.Object.GetNamespace() == key.Namespace && cmp.Or(target, d.Object.GetName()) == key.Name {
			return true
		}
	}
	key.GroupKind = schema.GroupKind{Group: "bitnami.com", Kind: "SealedSecret"}
	return h.env.Get(key) != nil
}

// generatorSuffix matches the hash that kustomize appends to a generated name.
var generatorSuffix = regexp.MustCompile(`-[2456789bcdfghkmt]{10}$`)

// hashedName returns the name that a generator beside the release gives to a missing object, or "".
func (h *helmRelease) hashedName(key gitops.Key) string {
	const owner = "kustomize.toolkit.fluxcd.io/name"
	siblings := labels.Set{}
	if name := h.Labels[owner]; name != "" {
		siblings[owner] = name
	}
	for _, d := range h.env.List(key.GroupKind, siblings) {
		name := d.Object.GetName()
		if d.Object.GetNamespace() == key.Namespace && generatorSuffix.ReplaceAllString(name, "") == generatorSuffix.ReplaceAllString(key.Name, "") {
			return name
		}
	}
	return ""
}
