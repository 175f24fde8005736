package comparison

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// This file hides the values of Secrets in the fields of other objects, such as the values of a HelmRelease.

// secretValue is a value of a Secret, or one of its lines.
type secretValue struct{ secret, text string }

// minSecretLength keeps values such as "false" and "5432" visible in other objects.
const minSecretLength = 6

// collectSecrets covers all deployments, as an Application may be in another than the Secret that it makes.
func (c *Comparison) collectSecrets() {
	of := func(part *deployment.Part) (found []map[string]any) {
		for _, m := range lists.Filter(objectsOf(part), func(m deployment.Manifest) bool { return m.Kind.Kind == "Secret" }) {
			secret := decode(m)
			decodeData(secret)
			found = append(found, secret)
		}
		return found
	}
	for _, p := range c.pairs {
		if len(p.changed) == 0 {
			continue
		}
		for id := range p.ids() {
			old := of(p.old.parts[id])
			current := of(p.current.parts[id])
			addDiffering(&c.changedSecrets, old, current)
			addDiffering(&c.allSecrets, nil, slices.Concat(old, current))
		}
	}
}

// hideSecrets also covers the Secrets that only installing a release shows.
func (c *Comparison) hideSecrets(p *pair) {
	of := func(all []*cluster.Verdict) (found []map[string]any) {
		for _, v := range lists.Filter(all, func(v *cluster.Verdict) bool { return v.Kind == "Secret" && v.Template != "" }) {
			found = append(found, manifestContent(v))
		}
		return found
	}
	var changed, all secrets.Values
	addDiffering(&changed, of(p.base), of(p.fresh))
	addDiffering(&all, nil, slices.Concat(of(p.base), of(p.fresh)))
	for _, v := range p.results {
		hidden := []*secrets.Values{&c.changedSecrets, &changed}
		// These objects can have the values from which Secrets are made. In others, an unchanged value is mostly a name.
		if deployment.IsUnit(v.GroupVersionKind().GroupKind()) || v.Kind == "ConfigMap" && v.Template == "" {
			hidden = []*secrets.Values{&c.allSecrets, &all}
		}
		for _, values := range hidden {
			h := &hider{all: values}
			for i, f := range v.Effect.Fields {
				v.Effect.Fields[i].Path = values.Hide(f.Path)
				v.Effect.Fields[i].Old = h.value(f.Old, false)
				v.Effect.Fields[i].New = h.value(f.New, false)
			}
		}
	}
}

func addDiffering(to *secrets.Values, old, current []map[string]any) {
	for value := range valuesOf(old).SymmetricDifference(valuesOf(current)) {
		if len(value.text) >= minSecretLength {
			to.Add(value.text)
		}
	}
}

func valuesOf(decoded []map[string]any) sets.Set[secretValue] {
	values := sets.New[secretValue]()
	for _, secret := range decoded {
		name := fmt.Sprint(at(secret, "metadata", "name"))
		data, _ := secret["data"].(map[string]any)
		for _, value := range data {
			text := fmt.Sprint(value)
			values.Insert(secretValue{name, text})
			for line := range strings.Lines(text) {
				values.Insert(secretValue{name, strings.TrimSpace(line)})
			}
		}
	}
	return values
}

// addOldSecrets keeps a verdict from quoting the secret values of the old object.
func (c *Comparison) addOldSecrets(p *pair, v *cluster.Verdict) {
	for _, old := range slices.Concat(p.oldByIdentity[identityOf(v)], c.orphans[identityOf(v)]) {
		v.Secrets.AddAll(old.Secrets)
		if strings.Contains(old.Object(), secrets.Hidden) {
			v.Namespace = old.Namespace
			v.Name = old.Name
		}
		if v.Evaluated.Inherited != nil {
			v.Evaluated.Inherited.AddAll(old.Evaluated.Inherited)
		}
	}
}
