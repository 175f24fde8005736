// Package diagnosis describes why a server or a policy rejects an object, as data: a rule, a field and a value. The
// server's own message may name no field, stop at the first mistake, or list its mistakes in random order.
package diagnosis

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/trace"
)

// Finding is one mistake in an object.
type Finding struct {
	// Rule is a policy's name, the type of a cause in the server's status, that status' reason, or one of the rules below.
	Rule string `json:"rule" redact:"public"`
	// Field is empty if the finding is about the whole object.
	Field string `json:"field,omitempty"`
	// Value is nil unless the field has a scalar that is the mistake.
	Value any `json:"value,omitempty"`
	// Message is one sentence, which names the field.
	Message string `json:"message"`
	// Source is the line to edit. It is set only for output, and only if it is known.
	Source *Source `json:"source,omitempty" redact:"public"`

	// Path leads to the field in the manifest. If IsMissing, it leads to the closest ancestor that the manifest has.
	Path      Path `json:"-"`
	IsMissing bool `json:"-"`
	// ID is equal for the same mistake in two versions of an object, even if the element of a list has moved. It may have secrets.
	ID string `json:"-"`
	// Failure is nil unless the finding is for a policy's violation.
	Failure *trace.Failure `json:"-"`
	breach  *breach
	// Suspects are fields below the path, or beside it, of which one is to blame.
	Suspects []Finding `json:"-"`
	// IsDoubtful is true if it was found without other invalid fields, whose absence may be its cause. It is then not shown.
	IsDoubtful bool `json:"-"`
}

// The rules of the fields that the server cannot decode. They appear in JSON output.
const (
	UnknownField = "UnknownField"
	WrongType    = "WrongType"
	Malformed    = "Malformed"
)

// Unsearched is the rule of a finding that says that an object may have more.
const Unsearched = "Unsearched"

// IsUndecodable reports whether the finding ends a request before validation and admission.
func (f *Finding) IsUndecodable() bool {
	return f.Rule == UnknownField || f.Rule == WrongType || f.Rule == Malformed
}

// Source is a line of a file.
type Source struct {
	manifests.Place
	// Excerpt is the line up to Marked, which is the offending key or value. Both are empty if the line cannot be shown.
	Excerpt, Marked string `json:"-"`
}

// at returns a finding on the field at a path, which goes on with missing if the object lacks the field. The detail is for its ID.
func at(object map[string]any, path Path, missing, rule string, detail any) Finding {
	return Finding{
		Rule: rule, Field: strings.TrimPrefix(path.String()+missing, "."), Path: path, IsMissing: missing != "",
		ID: fmt.Sprintf("%s %s %#v", rule, path.named(object)+missing, detail),
	}
}

// Scalar returns nil for a map or a list.
func Scalar(value any) any {
	switch value.(type) {
	case map[string]any, []any:
		return nil
	}
	return value
}

// Number makes the IDs of an object's findings distinct, so that one more of the same mistake is a new finding.
func Number(all []Finding) {
	seen := map[string]int{}
	for i, f := range all {
		if seen[f.ID] > 0 {
			all[i].ID += fmt.Sprint(" #", seen[f.ID])
		}
		seen[f.ID]++
	}
}

// breach has what the ID of a policy's finding consists of.
type breach struct {
	// policy also has the actions. message is that for the whole object.
	policy, expression, message string
	// isComputed is true if the message tells something about the object.
	isComputed bool
	// place leads to an element of a list, or is "". value and detail, which is its own message, are "" unless they count.
	place, value, detail string
	extent               extent
}

// extent says how much is known about the elements below the place of a breach.
type extent int

const (
	exact extent = iota
	// vague means that they may have mistakes of their own.
	vague
	unsearched
)

// Added returns the findings on an object that its old version lacks.
func Added(old, current []Finding) []Finding {
	idOf := func(f Finding) string { return f.ID }
	oldIDs := sets.New(lists.Map(old, idOf)...)
	currentIDs := sets.New(lists.Map(current, idOf)...)
	return lists.Filter(current, func(f Finding) bool {
		continues := func(before Finding) bool { return before.breach.covers(f.breach, !currentIDs.Has(before.ID)) }
		return !oldIDs.Has(f.ID) && (f.breach == nil || !slices.ContainsFunc(old, continues))
	})
}

// covers reports whether an old breach, which may be nil, stands for one with another ID. A validation has no name. It
// stays the same if its expression does, or if that is gone and its message stays.
func (old *breach) covers(b *breach, isGone bool) bool {
	hasSameMessage := old != nil && old.message == b.message
	switch {
	case old == nil || old.policy != b.policy, old.expression != b.expression && !(isGone && hasSameMessage):
		return false
	case old.extent == unsearched, b.extent == unsearched,
		old.extent == vague && strings.HasPrefix(b.place, old.place) && b.place != old.place:
		return hasSameMessage || !b.isComputed
	}
	list, name := splitPlace(b.place)
	oldList, oldName := splitPlace(old.place)
	return isGone && list == oldList && agree(name, oldName) && agree(old.value, b.value) && old.detail == b.detail
}

// agree is true for equal texts, and if one is not known.
func agree(a, b string) bool { return a == b || a == "" || b == "" }

// splitPlace separates the name of the last element, which may be empty.
func splitPlace(place string) (list, name string) {
	at := max(strings.LastIndex(place, `["`), 0)
	return place[:at], strings.Trim(place[at:], `["]`)
}
