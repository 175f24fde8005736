// Package diagnosis describes why a server or a policy rejects an object, as data: a rule, a field and a value. The server's own
// message may name no field, stop at the first mistake, or list its mistakes in random order.
package diagnosis

import (
	"fmt"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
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
	// Alias, unless it is empty, is a second such ID.
	Alias string `json:"-"`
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

// scalar returns nil for a map or a list.
func scalar(value any) any {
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
			all[i].Alias = ""
		}
		seen[f.ID]++
	}
}
