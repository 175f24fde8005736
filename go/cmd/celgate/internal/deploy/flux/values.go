package flux

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	helmv2 "github.com/fluxcd/helm-controller/api/v2"
	"github.com/fluxcd/pkg/chartutil"
	"github.com/go-logr/logr"
	"helm.sh/helm/v4/pkg/chart/common"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// valueSources has what spec.valuesFrom refers to. Its methods run in a worker.
type valueSources struct {
	// Texts has the wanted keys of each object, by KIND/NAME. A nil text is unknown.
	Texts map[string]map[string]*string
	// Unresolved are the variables that are left in the release or in the texts. StandIns are the user's variables.
	Unresolved []string
	StandIns   map[string]string
}

// releaseValues are the values of a release, as far as they are known. Each unknown value has the form of a variable.
type releaseValues struct {
	Tree       map[string]any
	Unresolved []string
	// Lacking describes the documents that are unknown as a whole.
	Lacking []string
	Secrets []string

	standIns map[string]string
}

// compose merges the values with Flux's code. The result has the secrets even after an error.
func (s *valueSources) compose(ctx context.Context, object *helmv2.HelmRelease) (v *releaseValues, err error) {
	v = &releaseValues{Unresolved: s.Unresolved, standIns: s.StandIns}
	texts := map[string]map[string]string{}
	for id := range s.Texts {
		texts[id] = map[string]string{}
	}
	for _, ref := range object.Spec.ValuesFrom {
		if text, exists := s.Texts[ref.Kind+"/"+ref.Name][ref.GetValuesKey()]; exists {
			texts[ref.Kind+"/"+ref.Name][ref.GetValuesKey()] = v.knownPart(ref, text)
		}
	}
	objects := dataClient{dataOf: func(kind string, key client.ObjectKey) map[string]string {
		return texts[kind+"/"+key.Name]
	}}
	v.Tree, err = chartutil.ChartValuesFromReferences(ctx, logr.Discard(), objects, object.Namespace, object.GetValues(), object.Spec.ValuesFrom...)
	if wrong, ok := errors.AsType[*chartutil.ErrValuesReference](err); ok && wrong.Kind == "Secret" {
		wrong.Err = nil // parsers quote parts of their input
	}
	v.Tree = mapLeaves(v.Tree, nil, func(path []string, leaf any) any {
		if text, _ := leaf.(string); strings.HasPrefix(text, manifests.Encrypted) {
			return typed(v.variableFor(object.Name, strings.Join(path, "_")), text)
		}
		return leaf
	}).(map[string]any)
	return v, err
}

// typed gives a stand-in the type that SOPS has noted in a ciphertext.
func typed(standIn, ciphertext string) (value any) {
	if strings.HasSuffix(ciphertext, "type:str]") || json.Unmarshal([]byte(standIn), &value) != nil {
		return standIn
	}
	return value
}

// knownPart returns the text that Flux's code gets for a reference.
func (v *releaseValues) knownPart(ref helmv2.ValuesReference, text *string) string {
	if ref.TargetPath == "" {
		return v.knownDocument(ref, text)
	}
	if text == nil || strings.Contains(*text, manifests.Encrypted) {
		return v.variableFor(ref.Name, ref.GetValuesKey())
	}
	parts := map[string]any{}
	_ = chartutil.ReplacePathValue(parts, "value", *text) // merging reports the error
	v.addSecrets(ref, []any{*text, parts})
	return *text
}

func (v *releaseValues) knownDocument(ref helmv2.ValuesReference, text *string) string {
	if text == nil {
		return v.lack(ref)
	}
	values, err := common.ReadValues([]byte(*text))
	isEncrypted := strings.Contains(*text, manifests.Encrypted)
	if err != nil && (isEncrypted || len(namesAmong(v.Unresolved, *text)) > 0) {
		return v.lack(ref)
	}
	if !isEncrypted {
		v.addSecrets(ref, values.AsMap())
		return *text
	}
	delete(values, "sops")
	if _, isBinary := values["data"].(string); isBinary && len(values) == 1 { // SOPS has encrypted the file as a whole
		return v.lack(ref)
	}
	v.addSecrets(ref, values.AsMap())
	encoded, _ := values.YAML() // it was decoded from YAML
	return encoded
}

// lack returns the user's stand-in for an unknown document, or records that it is lacking.
func (v *releaseValues) lack(ref helmv2.ValuesReference) string {
	name := standInName(ref.Name, ref.GetValuesKey())
	standIn, isGiven := v.standIns[name]
	if !isGiven {
		v.Lacking = append(v.Lacking, fmt.Sprintf("%s of %s %s (${%s})", ref.GetValuesKey(), ref.Kind, ref.Name, name))
	}
	return standIn
}

// variableFor returns the user's stand-in for an unknown value, or a variable by which it can be given.
func (v *releaseValues) variableFor(object, key string) string {
	name := standInName(object, key)
	if standIn, isGiven := v.standIns[name]; isGiven {
		return standIn
	}
	v.Unresolved = append(v.Unresolved, name)
	return unknownValue(name)
}

var notInName = regexp.MustCompile(`^\d|\W`)

func standInName(object, key string) string { return notInName.ReplaceAllString(object+"_"+key, "_") }

func (v *releaseValues) addSecrets(ref helmv2.ValuesReference, tree any) {
	if ref.Kind != "Secret" {
		return
	}
	mapLeaves(tree, nil, func(_ []string, leaf any) any {
		switch leaf := leaf.(type) {
		case string, int64:
			v.Secrets = append(v.Secrets, fmt.Sprint(leaf))
		case float64:
			v.Secrets = append(v.Secrets, fmt.Sprint(leaf), strconv.FormatFloat(leaf, 'f', -1, 64))
		}
		return leaf
	})
}

// hide removes secret values from a message.
func (v *releaseValues) hide(message string) string {
	return secrets.Of(v.Secrets).Hide(manifests.WithoutValues(strings.TrimSpace(message)))
}

// mapLeaves returns a copy of decoded JSON with other scalars.
func mapLeaves(value any, path []string, replace func(path []string, leaf any) any) any {
	switch value := value.(type) {
	case map[string]any:
		mapped := make(map[string]any, len(value))
		for key, inner := range value {
			mapped[key] = mapLeaves(inner, append(path, key), replace)
		}
		return mapped
	case []any:
		mapped := make([]any, len(value))
		for i, element := range value {
			mapped[i] = mapLeaves(element, append(path, strconv.Itoa(i)), replace)
		}
		return mapped
	}
	return replace(path, value)
}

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
	if name := h.document.Object.GetLabels()[owner]; name != "" {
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
