// Package lint finds mistakes in ValidatingAdmissionPolicies, MutatingAdmissionPolicies and their bindings that a server
// accepts.
//
// Most rules try policies on requests: the package has valid sample objects of each common kind, some minimal and some
// with many fields. The server's engine evaluates the policy for each, and its trace shows what matches, fails and
// changes, so a finding is backed by a request that proves it. cel-go then locates the failing subexpression. It treats
// unknown params as unknown values, and nothing that depends on them is reported.
package lint

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Finding is a mistake in an object.
type Finding struct {
	manifests.Place
	// Rule is the name of a rule, or Invalid.
	Rule string `json:"rule"`
	// Kind and Name identify the policy or binding.
	Kind string `json:"kind,omitempty"`
	Name string `json:"name,omitempty"`
	// Field is where the mistake is in the object.
	Field string `json:"field,omitempty"`
	// Effect is what happens on a server, and Advice what to write instead.
	Effect string `json:"effect"`
	Advice string `json:"advice,omitempty"`
}

// Invalid is the rule of findings about documents that cannot be read, or that the server rejects.
const Invalid = "invalid"

// Options select what is linted.
type Options struct {
	// Policies have policies, bindings and other objects. Findings are about them.
	Policies []manifests.Source
	// Rendered are the objects of charts. They count like those of Policies.
	Rendered []*manifests.Document
	// With and CRDs have other existing objects.
	With []manifests.Source
	CRDs []*manifests.Document
	// Ignore are names of rules.
	Ignore []string
}

// Run returns the findings sorted by position, and the number of policies and bindings. NoBinding and Finalizer
// findings come last, because most policies of a library have them.
func Run(ctx context.Context, options *Options) ([]Finding, int, error) {
	l := &linter{ctx: ctx, found: map[Finding]Finding{}}
	if err := l.read(options); err != nil {
		return nil, 0, err
	}
	if err := l.prepare(); err != nil {
		return nil, 0, err
	}
	defer l.server.Close()
	for _, policy := range l.policies {
		if err := cmp.Or(checkSubresources(l, policy), tryRequests(l, policy)); err != nil {
			return nil, 0, fmt.Errorf("%s: policy %s: %w", policy.Place, policy.Name, err)
		}
		for _, check := range policyChecks {
			check(l, policy)
		}
	}
	for _, binding := range l.bindings {
		for _, check := range bindingChecks {
			check(l, binding)
		}
	}
	isIgnored := func(f Finding) bool { return slices.Contains(options.Ignore, f.Rule) }
	findings := slices.DeleteFunc(slices.Collect(maps.Values(l.found)), isIgnored)
	group := func(f Finding) int { return slices.Index([]string{NoBinding, Finalizer}, f.Rule) }
	slices.SortFunc(findings, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(group(a), group(b)), cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line),
			cmp.Compare(a.Rule, b.Rule), cmp.Compare(a.Effect, b.Effect), cmp.Compare(a.Name, b.Name),
			cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Field, b.Field), cmp.Compare(a.Advice, b.Advice))
	})
	return findings, len(l.policies) + len(l.bindings), nil
}

// report adds a finding about a field of an object, unless the object comes from --with. line is relative to the first
// line of the field's text.
func (l *linter) report(about *document, rule, field string, line int, effect, advice string) {
	if !about.with {
		l.add(Finding{
			Place: about.lines.Place(about.Place, field, line), Rule: rule, Kind: about.Object.GetKind(), Name: about.Object.GetName(), Field: field,
			Effect: effect, Advice: advice,
		})
	}
}

// add keeps the first of the findings that differ only in their effect, such as the kind of object on which an expression
// fails.
func (l *linter) add(finding Finding) {
	key := finding
	if finding.Rule != Invalid {
		key.Effect = ""
	}
	if _, ok := l.found[key]; !ok {
		l.found[key] = finding
	}
}

// combinedEffects replace, in combined findings, the effects that name a kind or a single policy.
var combinedEffects = map[string]string{
	Finalizer: "objects that already violate these policies cannot be deleted if they have finalizers: the UPDATE that removes them is denied",
	NoBinding: "these policies have no binding: they have no effect",
}

// Combine merges identically worded findings of several policies or bindings. The merged finding takes the position of
// the first, and names the others.
func Combine(findings []Finding) (combined []Finding) {
	type key struct{ rule, kind, effect, advice string }
	keyOf := func(f Finding) key { return key{f.Rule, f.Kind, cmp.Or(combinedEffects[f.Rule], f.Effect), f.Advice} }
	groups := lists.Index(findings, keyOf)
	for _, f := range findings {
		group := groups[keyOf(f)]
		var names, places []string
		for _, other := range group {
			names = lists.AppendNew(names, other.Name)
			places = append(places, fmt.Sprintf("%s (%s)", other.Name, other.Place))
		}
		switch {
		case len(names) == 1 || f.Rule == Invalid:
		case f != group[0]:
			continue
		default:
			label := "policies"
			plural := strings.TrimSuffix(f.Kind, "y") + "ies"
			if strings.HasSuffix(f.Kind, "Binding") {
				label = "bindings"
				plural = f.Kind + "s"
			}
			f.Kind = fmt.Sprint(len(names))
			f.Name = plural
			f.Effect = keyOf(f).effect
			if combinedEffects[f.Rule] == "" {
				names = places
			}
			f.Advice += "\n" + label + ": " + display.Names(names)
			if display.Names(names) != strings.Join(names, ", ") {
				f.Advice += ", listed by --output=json"
			}
		}
		combined = append(combined, f)
	}
	return combined
}
