package manifests

import (
	"regexp"
	"slices"
	"strings"

	"github.com/fluxcd/pkg/envsubst"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Variables are the values for ${NAME}, in files that no Flux Kustomization deploys. With nil, nothing is substituted.
type Variables map[string]string

var (
	// reference matches an escaped $, and a variable whose default may be another variable.
	reference    = regexp.MustCompile(`\$\$|\$\{(?:\$\{[^{}\n]*\}|[^{}\n])+\}`)
	variableName = regexp.MustCompile(`\$\{#?([_[:alpha:]]\w*)`)
	disabled     = regexp.MustCompile(`kustomize\.toolkit\.fluxcd\.io/substitute["']?:\s*["']?disabled`)
)

// VariablesIn returns the names of the variables in a text.
func VariablesIn(text string) []string {
	if !strings.Contains(text, "${") {
		return nil
	}
	return lists.Map(variableName.FindAllStringSubmatch(text, -1), func(match []string) string { return match[1] })
}

// MayExpandTo reports whether some values for the variables of a text turn it into another text. Those that both have stay as they are.
func MayExpandTo(text, expanded string) bool {
	const wildcard = "\x00"
	pattern := reference.ReplaceAllStringFunc(text, func(variable string) string {
		if strings.Contains(expanded, variable) {
			return variable
		}
		return wildcard
	})
	if pattern == text {
		return false
	}
	matches, _ := regexp.MatchString("^"+strings.ReplaceAll(regexp.QuoteMeta(pattern), wildcard, ".*")+"$", expanded) // only a huge text fails to compile
	return matches
}

// substitute replaces the variables of a document. Those without a value or default stay as they are, where Flux would
// remove them. Lines keep their numbers.
func (v Variables) substitute(document []byte) (text []byte, unresolved []string, err error) {
	if v == nil || disabled.Match(document) {
		return document, nil, nil
	}
	size := len(document)
	text = reference.ReplaceAllFunc(document, func(written []byte) []byte {
		if size > maxDocument {
			return nil
		}
		replaced, err := envsubst.Eval(string(written), func(name string) (string, bool) {
			value, ok := v[name]
			return strings.ReplaceAll(value, "\n", ""), ok // as Flux does
		})
		if err != nil {
			unresolved = append(unresolved, VariablesIn(string(written))...)
			return written
		}
		size += len(replaced)
		return []byte(replaced)
	})
	if size > maxDocument {
		return nil, nil, errTooLarge
	}
	slices.Sort(unresolved)
	return text, slices.Compact(unresolved), nil
}
