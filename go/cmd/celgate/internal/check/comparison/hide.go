package comparison

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// hider keeps the secret values of all passes out of the changed fields.
type hider struct {
	all *secrets.Values
	// inherited are the values that a template could read. Only these can have become a key of a Secret.
	inherited secrets.Values
}

func (o versions) newHider() *hider {
	h := &hider{all: &secrets.Values{}}
	for _, v := range []*cluster.Verdict{o.base, o.repeat, o.fresh, o.update} {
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
func (h *hider) change(f field) cluster.FieldChange {
	path := slices.Clone(f.path)
	for i, step := range path {
		switch step := step.(type) {
		case string:
			path[i] = h.key(step, f.isSecret)
		case elementName:
			path[i] = elementName(h.text(string(step), f.isSecret))
		}
	}
	change := cluster.FieldChange{Path: objectdiff.PathText(path), Old: h.value(f.base, f.isSecret), New: h.value(f.update, f.isSecret)}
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
