package comparison

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// This file hides the values of Secrets in changed fields, also in those of other objects such as a HelmRelease.

// secretValue is a value of a Secret, or one of its lines.
type secretValue struct{ secret, text string }

// minSecretLength keeps values such as "false" and "5432" visible in other objects.
const minSecretLength = 6

// collectSecrets covers all deployments, as an Application may be in another than the Secret that it makes.
func (c *Comparison) collectSecrets() {
	of := func(part *deployment.Part) (found []map[string]any) {
		for _, m := range lists.Filter(part.Objects, func(m deployment.Manifest) bool { return m.Kind.Kind == "Secret" }) {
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
			old := of(p.old.part(id))
			current := of(p.current.part(id))
			addDiffering(&c.changedSecrets, old, current)
			addDiffering(&c.allSecrets, nil, slices.Concat(old, current))
		}
	}
}

// hideSecrets also covers the Secrets that only installing a release shows.
func (c *Comparison) hideSecrets(p *pair) {
	isRendered := func(v *verdict) bool { return v.Kind == "Secret" && v.Template != "" }
	old := lists.Map(lists.Filter(p.base, isRendered), manifestContent)
	current := lists.Map(lists.Filter(p.fresh, isRendered), manifestContent)
	var changed, all secrets.Values
	addDiffering(&changed, old, current)
	addDiffering(&all, nil, slices.Concat(old, current))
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
func (c *Comparison) addOldSecrets(p *pair, v *verdict) {
	for _, old := range slices.Concat(p.oldByIdentity[identityOf(v)], c.orphans[identityOf(v)]) {
		v.HideLike(old.Response)
	}
}

// hider keeps the secret values of all passes out of the changed fields.
type hider struct {
	all *secrets.Values
	// inherited are the values that a template could read. Only these can have become a key of a Secret.
	inherited secrets.Values
}

func (o versions) newHider() *hider {
	h := &hider{all: &secrets.Values{}}
	for _, v := range []*verdict{o.base, o.repeat, o.fresh, o.update} {
		if v == nil {
			continue
		}
		h.all.AddAll(v.Secrets)
		h.inherited.AddAll(v.Evaluated.Inherited)
		if v.Entry.Document != nil {
			h.inherited.AddAll(secrets.Of(v.Entry.Document.Secrets))
		}
	}
	h.all.AddAll(&h.inherited)
	h.all.AddLines()
	return h
}

// change returns a field as it may be shown.
func (h *hider) change(f field) assessment.FieldChange {
	path := slices.Clone(f.path)
	for i, step := range path {
		switch step := step.(type) {
		case string:
			path[i] = h.key(step, f.isSecret)
		case elementName:
			path[i] = elementName(h.text(string(step), f.isSecret))
		}
	}
	change := assessment.FieldChange{Path: objectdiff.PathText(path), Old: h.value(f.base, f.isSecret), New: h.value(f.update, f.isSecret)}
	if f.varies() { // after hiding, which would not recognise the remains of a value
		before := commonPart(change.Old, h.value(f.repeat, f.isSecret))
		after := commonPart(change.New, h.value(f.fresh, f.isSecret))
		if !reflect.DeepEqual(before, after) {
			change.Old = before
			change.New = after
		}
	}
	return change
}

func (h *hider) key(key string, isSecret bool) string {
	if isSecret && !h.all.HasKey(key) {
		return h.inherited.Hide(key)
	}
	return h.all.Hide(key)
}

var (
	ciphertext = regexp.MustCompile(regexp.QuoteMeta(manifests.Encrypted) + `[^\]]*\]?`)
	// A text can have a Secret's manifest, as the patches of a Kustomization do.
	secretKind = regexp.MustCompile(`\bkind"?: *["']?Secret\b`)
	secretData = regexp.MustCompile(`\b(data|stringData)"?:`)
)

func (h *hider) text(text string, isSecret bool) string {
	if isSecret || secretKind.MatchString(text) && secretData.MatchString(text) {
		return secrets.Hidden
	}
	return secrets.HideInURLs(h.all.Hide(ciphertext.ReplaceAllString(text, secrets.Hidden)))
}

func (h *hider) value(value any, isSecret bool) any {
	switch value := value.(type) {
	case nil:
		return nil
	case map[string]any:
		shown := map[string]any{}
		for _, key := range slices.Sorted(maps.Keys(value)) { // hidden keys may collide
			shown[h.key(key, isSecret)] = h.value(value[key], isSecret || secrets.HoldsValues(value, key))
		}
		return shown
	case []any:
		shown := make([]any, len(value))
		for i, element := range value {
			shown[i] = h.value(element, isSecret)
		}
		return shown
	}
	text := fmt.Sprint(value)
	if shown := h.text(text, isSecret); shown != text {
		return shown
	}
	return value
}
