package flux

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	fluxkustomize "github.com/fluxcd/pkg/kustomize"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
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
