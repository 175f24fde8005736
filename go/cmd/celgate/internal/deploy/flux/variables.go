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
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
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
	sources := &variableSources{env: k.env, variables: v}
	loaded, err := fluxkustomize.LoadVariables(ctx, sources, asUnstructured(k.Kustomization))
	if err != nil {
		return nil, err
	}
	for _, from := range k.Spec.PostBuild.SubstituteFrom {
		if !from.Optional {
			k.env.Require(k.keyOf(from))
		}
		if key := k.keyOf(from); k.env.GetValues(key) == nil {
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
		v.Values[name] = sources.valueOf(k.document, name, value)
	}
	v.IsActive = len(v.Values) > 0 || v.LacksRequired || k.GetSubstituteStrategy() == kustomizev1.SubstituteStrategyAlways
	return v, nil
}

func (k *kustomization) keyOf(from kustomizev1.SubstituteReference) gitops.Key {
	return gitops.Key{GroupKind: schema.GroupKind{Kind: from.Kind}, Namespace: k.Namespace, Name: from.Name}
}

// checkVariableSources adds to a result what the objects in substituteFrom leave in doubt.
func (k *kustomization) checkVariableSources(result *gitops.Result) {
	if k.Spec.PostBuild == nil {
		return
	}
	for _, from := range k.Spec.PostBuild.SubstituteFrom {
		key := k.keyOf(from)
		assume := func(fact, advice string) {
			result.Assumptions = append(result.Assumptions, apiserver.Assumption{Fact: fact, Subject: key.String(), Advice: advice})
		}
		switch {
		case !from.Optional && slices.ContainsFunc(result.Objects, func(o gitops.Object) bool { return o.Key == key }):
			assume("these sources of variables exist before the Kustomization that needs and deploys them", "In a new cluster, apply them by hand")
		case k.env.Get(key) != nil:
		case k.env.IsHidden(key):
			assume("these sources of variables, which the cluster does not show, override no value in the repository", "Add them with --with FILE")
		case from.Optional:
			assume("these optional sources of variables override no value or default in the repository", "Add them with --with FILE")
		// Snapshots lack most ConfigMaps, and operators make Secrets.
		case k.env.Settings.Complete && k.env.Settings.Snapshot == "" && from.Kind == "ConfigMap":
			result.Failures = append(result.Failures, gitops.Failed("spec.postBuild.substituteFrom needs %s, which the cluster lacks", key).Failures...)
		default:
			assume("these sources of variables exist, and override no value in the repository", "Add them with --with FILE")
		}
	}
}

// variableSources is the client for LoadVariables, which calls only Get.
type variableSources struct {
	client.Client
	env       *gitops.Environment
	variables *variables
}

// Get implements client.Client. An absent object is empty.
func (s *variableSources) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	switch into := into.(type) {
	case *corev1.ConfigMap:
		into.Data = s.dataOf("ConfigMap", key)
	case *corev1.Secret:
		into.Data = map[string][]byte{}
		for name, value := range s.dataOf("Secret", key) {
			into.Data[name] = []byte(value)
		}
	}
	return nil
}

func (s *variableSources) dataOf(kind string, key client.ObjectKey) map[string]string {
	d := s.env.Get(gitops.Key{GroupKind: schema.GroupKind{Kind: kind}, Namespace: key.Namespace, Name: key.Name})
	if d == nil {
		return nil
	}
	var hidden secrets.Values
	hidden.AddObject(d.Object)
	values := map[string]string{}
	for _, field := range []string{"data", "stringData"} {
		data, _ := d.Object.Object[field].(map[string]any)
		for name, value := range data {
			if hidden.HasKey(name) {
				name = secrets.Hidden // Flux quotes an invalid name
			}
			values[name] = s.valueOf(d, name, fmt.Sprint(cmp.Or(value, "")))
		}
	}
	return values
}

// valueOf returns what is substituted for a value in a document. That of a Secret counts as unknown, as messages could quote it.
func (s *variableSources) valueOf(d *manifests.Document, name, written string) string {
	if d.Object.GetKind() == "Secret" || strings.HasPrefix(written, manifests.Encrypted) {
		if configured, ok := s.env.Variables()[name]; ok {
			return configured
		}
		s.variables.Unknown = append(s.variables.Unknown, name)
		return unknownValue(name)
	}
	s.variables.Unknown = append(s.variables.Unknown, unknownIn(d, written)...)
	return written
}
