package upgrade

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Explanation says why something changes, and what to do about it.
type Explanation struct {
	// Cause is the name of a row in docs/reference/upstream-behaviour.md.
	Cause  string `json:"cause,omitempty"`
	Reason string `json:"reason,omitempty"`
	Fix    string `json:"fix,omitempty"`
}

// cause is a change in Kubernetes. A difference is attributed to it if both patterns match. An empty pattern matches anything.
type cause struct {
	since kubeversion.Minor
	// expression is a pattern for one of the expressions involved, and message for the error in either version.
	expression, message string
	name, reason, fix   string
}

// fallbackCauses are the names of the causes for which the core falls back.
var fallbackCauses = []string{"joined-lists", "empty-list", "sliced-lists"}

// overLimit matches the errors of cost limits.
const overLimit = "cost limit exceeded|out of cost budget"

// noError matches no message, for a cause that shows only as a fallback.
const noError = `[^\s\S]`

// causes are ordered from specific to general. Reasons complete "since 1.x, …".
var causes = []cause{
	{35, "", "failed to convert original object to typed object", "duplicate-keys",
		"an apply configuration can change an object in which a list has the same key twice",
		"remove the duplicate, such as an environment variable that is set twice"},
	{37, "`", "unsupported syntax", "backticks", "a field name may be written in backticks", "for older versions, write labels['a-b']"},
	{37, `\.includes\s*\(`, "undeclared reference|no such overload", "includes", "lists have the function includes", "for older versions, write x in list"},
	{37, `duration\s*\(`, "no matching overload for 'duration'", "duration-of-int",
		"duration() of an int does not compile", "write duration(string(n) + 's')"},
	{37, `lists\.range`, `lists\.range: `, "lists-range", "lists.range fails for a negative size, and for one above 1,000,000", "test the size first"},
	{37, `(starts|ends)With|matches`, overLimit, "string-cost",
		"startsWith and endsWith cost by the length of their argument instead of their receiver, and matches(a, b) costs as much as a.matches(b)",
		"compare with shorter strings, or loop over fewer"},
	{38, "", overLimit, "call-cost", "calls whose arguments fail, and some functions of lists, have other costs", "loop over fewer elements"},
	{38, `\.isMask\s*\(`, "undeclared reference", "is-mask", "CIDRs have the function isMask", "for older versions, compare the CIDR with its masked()"},
	{38, "", `undeclared reference`, "undeclared-name", "the error about an undeclared name is worded differently", "correct the name"},
	{38, "", "NaN values", "nan", "an ordering of an int and NaN is false instead of an error", "exclude NaN first, such as a division of 0.0 by 0.0"},
	{38, "", "expected iterable type", "empty-range", "a loop over an empty string has no iterations instead of failing", "loop over a list or a map"},
	{38, `\btype\b`, "compilation", "type-types", "the checker tells the types of types apart", "wrap the type in dyn()"},
	{37, `[(,=&|!<>+]\s*\.[a-zA-Z]`, "", "hidden-name", "a name with a leading dot is never the variable of a loop", "rename the loop's variable"},
	{37, `(?i)indexOf\s*\(.*,`, "", "index-of", "a search for '' beyond the end of a string gives its length instead of the offset", "test for '' first"},
	{38, `\.(slice|reverse)\s*\(`, `unsupported conversion to ref\.Val|no such overload: \w+\(list`, "sliced-lists",
		"slice and reverse cannot read the structs in a built-in object's list, and a patch cannot have a null in their result",
		"select the elements with transformList, as in list.transformList(i, e, i < 2, e)"},
	{37, "JSONPatch", `type conversion error from .* to '\*structpb\.Value'`, "patch-values",
		"a list, map or struct of a built-in param, of the namespace or of the request cannot be the value of a JSON patch",
		"copy it, as in params.data.transformMap(k, v, v)"},
	{37, `Object\s*(\.[\w.]+)?\s*\{|JSONPatch`, "unsupported|unexpected type|convert|Go struct|type mismatch", "mutation-values",
		"a mutation may read structs of a built-in object that it cannot put into a list",
		"add only the new element, such as with the path /spec/volumes/-, instead of copying the object's elements"},
	{38, `(?s)Object\s*\{.*\+`, "", "joined-lists",
		"lists that + joins in an apply configuration are checked like a list literal", "give each struct the type of its field, such as Object.spec.volumes"},
	{38, `quantity\s*\(`, "", "quantity-digits", "quantities keep 29 digits", "use quantities with fewer digits"},
	{37, `optional\.of|optMap|optFlatMap`, "", "nested-optional",
		"an optional keeps its value as it is when a variable, branch or selection reads it. " +
			"Before, a nested optional was unwrapped, and a quantity was an error",
		"use optFlatMap for an optional within an optional, and call quantity() after value() or orValue()"},
	{37, `(?s)Object\s*\{.*:\s*(object|oldObject|params|variables)\.`, noError, "empty-list",
		"an empty list that an apply configuration takes from the object becomes null", "leave the field out"},
	{37, `[=!]=|\sin\s|sets\.|distinct|[iI]ndexOf`, "", "typed-values",
		"built-in objects are read as Go values: whole structs compare by meaning, and comparing one with another type is an error",
		"compare single fields of the same type"},
}

// Causes that are not found by patterns.
var (
	orValueCause  = Explanation{Cause: "or-value", Reason: "since 1.37, or and orValue fail on a value that is not optional. Before, they returned it"}
	mutationCause = Explanation{
		"earlier-mutation", "an earlier mutation leaves a different object", "fix the MutatingAdmissionPolicy that this report lists for the same object",
	}
	serverCause = Explanation{"api-server", "the API server's own defaults, validation or admission plugins differ", "read the release notes for this field"}
)

// crosses reports whether one of the two versions has a change and the other does not.
func (c *comparison) crosses(since kubeversion.Minor) bool { return (c.from < since) != (c.to < since) }

// explain returns the most likely cause of a difference.
func (c *comparison) explain(d *difference) Explanation {
	if calls := d.orCallsOf(d.field); len(calls) > 0 && c.crosses(37) && d.mayLackOverload() {
		explanation := orValueCause
		var fixes []string
		for _, call := range calls {
			fixes = lists.AppendNew(fixes, fmt.Sprintf("in %s, %s", call.Field, call.Advice))
		}
		explanation.Fix = strings.Join(fixes, "; ")
		return explanation
	}
	expressions := d.expressionsOf(d.field)
	for _, known := range causes {
		if !c.crosses(known.since) || !c.hasSymptom(d, &known) {
			continue
		}
		if slices.ContainsFunc(expressions, func(x policyset.Expression) bool { return c.pattern(known.expression).MatchString(x.Text) }) {
			return Explanation{known.name, fmt.Sprintf("since %s, %s", known.since, known.reason), known.fix}
		}
	}
	if d.afterMutation {
		return mutationCause
	}
	return Explanation{
		"other", "the versions evaluate the expression differently, in a way that this command has no description of",
		"`celgate explain` shows the values of subexpressions. Rewrite the part that differs",
	}
}

func (c *comparison) pattern(text string) *regexp.Regexp {
	if c.patterns[text] == nil {
		c.patterns[text] = regexp.MustCompile(text)
	}
	return c.patterns[text]
}

// errorText returns the errors of both versions. CEL errors have no code or type, so their text is the only data about
// their cause. It selects an explanation, and never the kind of a change.
func (d *difference) errorText() (text string) {
	for _, o := range []sides.Outcome{d.before, d.after} {
		if o.IsError {
			text += o.Text + "\n"
		}
	}
	return text
}

// mayLackOverload reports whether the difference may come from a call without an overload. No error is recorded for a
// messageExpression, or for match conditions under failurePolicy Ignore.
func (d *difference) mayLackOverload() bool {
	if d.kind == Cost || d.fallback {
		return false
	}
	text := d.errorText()
	return text == "" || d.field == sides.ConditionsField || strings.Contains(text, "no such overload")
}

// hasSymptom reports whether a cause can produce the observed cost, fallback or error.
func (c *comparison) hasSymptom(d *difference, known *cause) bool {
	switch {
	case d.kind == Cost:
		return known.message == overLimit
	case d.fallback:
		return slices.Contains(fallbackCauses, known.name)
	case known.message == "":
		return !d.afterMutation
	}
	return c.pattern(known.message).MatchString(d.errorText())
}
