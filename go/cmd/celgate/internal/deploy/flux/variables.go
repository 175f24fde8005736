package flux

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	fluxkustomize "github.com/fluxcd/pkg/kustomize"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/kustomize/api/resource"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// variables are what is known about those of a Kustomization. An unknown value is written as ${NAME}, so that it survives
// the substitution, and hides a default.
type variables struct {
	Values map[string]string
	// Unknown are the names that stand for unknown values, in Values or elsewhere in the Kustomization.
	Unknown []string
	// LacksRequired is true if any other variable may come from an object that is not in the repository. With LacksOptional,
	// that holds for those without a default.
	LacksRequired, LacksOptional bool
	// IsActive is false if Flux substitutes nothing.
	IsActive, IsStrict bool
}

func unknownValue(name string) string { return "${" + name + "}" }

func (k *kustomization) loadVariables(ctx context.Context) (*variables, error) {
	v := &variables{Unknown: slices.Clone(k.document.Unresolved), IsStrict: k.flags.strictSubstitution}
	if k.Spec.PostBuild == nil {
		return v, nil
	}
	sources := dataClient{dataOf: func(kind string, key client.ObjectKey) map[string]string {
		return v.dataOf(k.env, k.keyOf(kind, key.Name))
	}}
	loaded, err := fluxkustomize.LoadVariables(ctx, sources, asUnstructured(k.Kustomization))
	if err != nil {
		return nil, err
	}
	for _, from := range k.Spec.PostBuild.SubstituteFrom {
		key := k.keyOf(from.Kind, from.Name)
		if !from.Optional {
			k.env.Require(key)
		}
		if k.env.GetValues(key) == nil {
			countsAsAbsent := from.Optional && !k.env.IsHidden(key)
			v.LacksOptional = v.LacksOptional || countsAsAbsent
			v.LacksRequired = v.LacksRequired || !countsAsAbsent
		}
	}
	v.Values = map[string]string{}
	if v.LacksRequired || v.LacksOptional {
		maps.Copy(v.Values, k.env.Variables())
	}
	maps.Copy(v.Values, loaded)
	for name, value := range k.Spec.PostBuild.Substitute {
		v.Values[name] = v.valueOf(k.env, k.document, name, value)
	}
	v.IsActive = len(v.Values) > 0 || v.LacksRequired || k.GetSubstituteStrategy() == kustomizev1.SubstituteStrategyAlways
	return v, nil
}

func (k *kustomization) keyOf(kind, name string) gitops.Key {
	return gitops.Key{GroupKind: schema.GroupKind{Kind: kind}, Namespace: k.Namespace, Name: name}
}

// checkVariableSources adds to a result what the objects in substituteFrom leave in doubt.
func (k *kustomization) checkVariableSources(result *gitops.Result) {
	if k.Spec.PostBuild == nil {
		return
	}
	for _, from := range k.Spec.PostBuild.SubstituteFrom {
		key := k.keyOf(from.Kind, from.Name)
		assume := func(fact, advice string) { assume(result, fact, key.String(), advice) }
		switch {
		case !from.Optional && slices.ContainsFunc(result.Objects, func(o gitops.Object) bool { return o.Key == key }):
			assume("these sources of variables exist before the Kustomization that needs and deploys them", "In a new cluster, apply them by hand")
		case k.env.Get(key) != nil:
		case k.env.IsHidden(key):
			assume("these sources of variables, which the cluster does not show, override no value in the repository",
				addWith)
		case from.Optional:
			assume("these optional sources of variables override no value or default in the repository", addWith)
		// Snapshots lack most ConfigMaps, and operators make Secrets.
		case k.env.Settings.Complete && k.env.Settings.Snapshot == "" && from.Kind == "ConfigMap":
			result.Failures = append(result.Failures, gitops.Failed("spec.postBuild.substituteFrom needs %s, which the cluster lacks", key).Failures...)
		default:
			assume("these sources of variables exist, and override no value in the repository", addWith)
		}
	}
}

// dataOf returns the variables in a ConfigMap or Secret. An absent object is empty.
func (v *variables) dataOf(env *gitops.Environment, key gitops.Key) map[string]string {
	values := map[string]string{}
	d := env.Get(key)
	if d == nil {
		return values
	}
	var hidden secrets.Values
	hidden.AddObject(d.Object)
	for _, field := range []string{"data", "stringData"} {
		for name, value := range mapAt(d.Object.Object, field) {
			if hidden.HasKey(name) {
				name = secrets.Hidden // Flux quotes an invalid name
			}
			values[name] = v.valueOf(env, d, name, fmt.Sprint(cmp.Or(value, "")))
		}
	}
	return values
}

// valueOf returns what is substituted for a value in a document. That of a Secret counts as unknown, as messages could quote it.
func (v *variables) valueOf(env *gitops.Environment, d *manifests.Document, name, written string) string {
	if d.Object.GetKind() == "Secret" || strings.HasPrefix(written, manifests.Encrypted) {
		if configured, ok := env.Variables()[name]; ok {
			return configured
		}
		v.Unknown = append(v.Unknown, name)
		return unknownValue(name)
	}
	v.Unknown = append(v.Unknown, unknownIn(d, written)...)
	return written
}

// Both patterns also match an escaped $, to skip it.
var (
	// variableUse captures a name, and the operator of a default.
	variableUse = regexp.MustCompile(`\$\$|\$\{#?([_[:alpha:]]\w*)(=|:[-=+?])?`)
	// transformation captures the name in an expression that computes with a value, such as ${NAME:0:3}.
	transformation = regexp.MustCompile(`\$\$|\$\{#(\w+)\}|\$\{(\w+)(?:[,^/#%]|:\d)[^{}"]*\}`)
)

// checkNames fails if Flux rejects the name of a variable, as it would for every object.
func (v *variables) checkNames(ctx context.Context) error {
	for _, name := range slices.Sorted(maps.Keys(v.Values)) { // Flux would report a random one
		if slices.Contains(manifests.VariablesIn(unknownValue(name)), name) {
			continue
		}
		if _, err := v.evaluate(ctx, []byte(`{"kind":"ConfigMap"}`), map[string]string{name: ""}); err != nil {
			return err
		}
	}
	return nil
}

// substitute returns an object with the values of its variables, and the names of those that are left.
func (v *variables) substitute(ctx context.Context, object []byte) (substituted []byte, unresolved []string, err error) {
	if !bytes.Contains(object, []byte("${")) && !bytes.Contains(object, []byte("$$")) {
		return object, nil, nil
	}
	values, unknown := v.valuesFor(object)
	if !v.IsActive {
		return object, namesAmong(unknown, string(object)), nil
	}
	plain := transformation.ReplaceAllFunc(object, func(expression []byte) []byte {
		if name := string(transformation.ReplaceAll(expression, []byte("$1$2"))); len(namesAmong(unknown, values[name])) > 0 {
			return []byte(unknownValue(name)) // the result is unknown, too
		}
		return expression
	})
	if substituted, err = v.evaluate(ctx, plain, values); err != nil {
		return nil, nil, describeSubstitution(object, err)
	}
	if substituted == nil {
		return object, nil, nil
	}
	return substituted, namesAmong(unknown, string(substituted)), nil
}

// valuesFor returns the values of the variables that an object uses, and the names that stand for unknown values.
func (v *variables) valuesFor(object []byte) (values map[string]string, unknown []string) {
	values = map[string]string{}
	unknown = slices.Clone(v.Unknown)
	for _, use := range variableUse.FindAllSubmatch(object, -1) {
		name := string(use[1])
		hasDefault := v.IsActive && len(use[2]) > 0
		switch value, isSet := v.Values[name]; {
		case name == "":
		case isSet:
			values[name] = value
		case v.LacksRequired || v.LacksOptional && !hasDefault || slices.Contains(v.Unknown, name):
			values[name] = unknownValue(name)
			unknown = append(unknown, name)
		}
	}
	return values, unknown
}

// unsetIn returns the sorted variables of an object that Flux replaces with an empty text, if substitution is not strict.
func (v *variables) unsetIn(object []byte) []string {
	if !v.IsActive || v.IsStrict || !bytes.Contains(object, []byte("${")) || bytes.Contains(object, []byte(`/substitute":"disabled"`)) {
		return nil
	}
	values, _ := v.valuesFor(object)
	unset := sets.New[string]()
	for _, use := range variableUse.FindAllSubmatch(object, -1) {
		if _, isSet := values[string(use[1])]; !isSet && len(use[1]) > 0 && len(use[2]) == 0 {
			unset.Insert(string(use[1]))
		}
	}
	return sets.List(unset)
}

// namesAmong returns the sorted names that a text uses as variables.
func namesAmong(names []string, text string) []string {
	found := slices.DeleteFunc(manifests.VariablesIn(text), func(name string) bool { return !slices.Contains(names, name) })
	slices.Sort(found)
	return slices.Compact(found)
}

// evaluate runs Flux's substitution. It returns nil if the object has disabled it.
func (v *variables) evaluate(ctx context.Context, object []byte, values map[string]string) ([]byte, error) {
	parsed := &resource.Resource{}
	if err := parsed.UnmarshalJSON(object); err != nil {
		return nil, err
	}
	inline := &kustomizev1.Kustomization{Spec: kustomizev1.KustomizationSpec{PostBuild: &kustomizev1.PostBuild{Substitute: values}}}
	substituted, err := fluxkustomize.SubstituteVariables(ctx, nil, asUnstructured(inline), parsed,
		fluxkustomize.SubstituteWithStrict(v.IsStrict), fluxkustomize.SubstituteWithAlways(true))
	if substituted == nil {
		return nil, err
	}
	return substituted.MarshalJSON()
}

// describeSubstitution adds the object and a remedy to Flux's errors, which have no types.
func describeSubstitution(object []byte, err error) error {
	var header metav1.PartialObjectMetadata
	_ = json.Unmarshal(object, &header) // it has the fields that are valid
	text := strings.TrimPrefix(err.Error(), "envsubst error: ")
	switch {
	case strings.Contains(text, "(strict mode)"):
		text += "\nSet the variable, or write $${ to keep the text. For Flux before 2.9, set flux.strictSubstitution to false in celgate.yaml"
	case strings.HasPrefix(text, "variable substitution failed"):
		text += "\nWrite $${ to keep the text, or annotate the object with " + kustomize.FluxGroup + "/substitute: disabled"
	case header.Kind == "Secret":
		text = "it is not valid YAML with the values of its variables"
	}
	return fmt.Errorf("post build failed for %s %s: %s", header.Kind, header.Name, text)
}
