package verifying

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/internal/answer"
)

// differencesOf returns the fields that differ between two answers. Their parts are verdict, error, warnings, annotations, and for
// mutations the object and whether a second pass is asked for. Upstream evaluates policies and bindings in the order of Go's maps. So
// any of several denials may be reported, and the order of warnings and of joined values does not matter.
func differencesOf(theirs, ours *observed) []answer.Difference {
	differences := answer.Diff("verdict", theirs.isAllowed(), ours.isAllowed())
	if !theirs.isAllowed() && !ours.isAllowed() && !couldBe(theirs.err, ours) {
		differences = answer.Diff("error", decoded(statusOf(theirs.err)), decoded(statusOf(ours.err)))
	}
	differences = append(differences, answer.Diff("warnings", theirs.warningsByBinding(), ours.warningsByBinding())...)
	differences = append(differences, answer.Diff("annotations", theirs.annotationValues(), ours.annotationValues())...)
	if theirs.change != nil && ours.change != nil {
		differences = append(differences, theirs.change.differencesTo(ours.change)...)
	}
	return differences
}

// couldBe reports whether the error is the one that was returned, or another denial of the same request.
func couldBe(err error, ours *observed) bool {
	text := statusOf(err)
	isSame := func(other error) bool { return statusOf(other) == text }
	return isSame(ours.err) || slices.ContainsFunc(ours.denials, isSame)
}

func statusOf(err error) string { return answer.WithoutFieldLists(answer.Status(err)) }

// decoded returns the value of JSON, and any other text as it is.
func decoded(text string) (value any) {
	if json.Unmarshal([]byte(text), &value) != nil {
		return text
	}
	return value
}

// warningsByBinding groups the warnings by their beginning, which names policy and binding.
func (o *observed) warningsByBinding() map[string]answer.Unordered {
	groups := map[string]answer.Unordered{}
	for _, text := range o.warnings.Texts() {
		binding, _, _ := strings.Cut(text, ": ")
		groups[binding] = append(groups[binding], text)
	}
	return groups
}

// annotationValues splits each audit annotation into the failures or values that it lists.
func (o *observed) annotationValues() map[string]answer.Unordered {
	values := map[string]answer.Unordered{}
	for key, text := range o.annotations {
		var list answer.Unordered
		if key != validating.FailuresKey || json.Unmarshal([]byte(text), &list) != nil {
			for value := range strings.SplitSeq(text, ", ") {
				list = append(list, value)
			}
		}
		values[key] = list
	}
	return values
}

// isNotReady reports whether a plugin did not know its policies yet.
func isNotReady(err error) bool {
	return err != nil && strings.HasSuffix(err.Error(), "not yet ready to handle request")
}

// lacksSchema reports whether a plugin for MutatingAdmissionPolicies did not know the kind of the object yet. Each looks for
// new kinds every few seconds.
func lacksSchema(err error) bool {
	return apierrors.IsServiceUnavailable(err) && strings.HasPrefix(err.Error(), "Resource kind ")
}

// denier matches policy and binding in the message of a denial, of which upstream has three forms.
var denier = regexp.MustCompile(`(?:ValidatingAdmissionPolicy|^policy) ['"]([^'"]*)['"](?: with binding '([^']*)')? denied request`)

// verdict describes an answer without any part of the object, which messages can quote.
func (o *observed) verdict() string {
	if o.isAllowed() {
		return "allowed"
	}
	verdict := "error"
	var status apierrors.APIStatus
	if errors.As(o.err, &status) {
		verdict = fmt.Sprintf("%d %s", status.Status().Code, status.Status().Reason)
	}
	if found := denier.FindStringSubmatch(o.err.Error()); found != nil {
		verdict += fmt.Sprintf(" by policy %q, binding %q", found[1], found[2])
	}
	return verdict
}
