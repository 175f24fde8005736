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

// differencesOf names what differs between two answers: verdict, error, warnings, annotations, and for mutations the
// object and whether a second pass is asked for. Upstream evaluates policies and bindings in the order of Go's maps. So any
// of several denials may be reported, and the order of warnings and of joined values does not matter.
func differencesOf(theirs, ours *observed) []string {
	var differences []string
	switch {
	case (theirs.err == nil) != (ours.err == nil):
		differences = append(differences, "verdict")
	case theirs.err != nil && !couldBe(theirs.err, ours):
		differences = append(differences, "error")
	}
	if !slices.Equal(sorted(theirs.warnings.Texts()), sorted(ours.warnings.Texts())) {
		differences = append(differences, "warnings")
	}
	if !sameAnnotations(theirs.annotations, ours.annotations) {
		differences = append(differences, "annotations")
	}
	if theirs.change != nil && ours.change != nil {
		differences = append(differences, theirs.change.differencesTo(ours.change)...)
	}
	return differences
}

// couldBe reports whether the error is the one that was returned, or another denial of the same request.
func couldBe(err error, ours *observed) bool {
	text := answer.WithoutFieldLists(answer.Status(err))
	isSame := func(other error) bool { return answer.WithoutFieldLists(answer.Status(other)) == text }
	return isSame(ours.err) || slices.ContainsFunc(ours.denials, isSame)
}

func sameAnnotations(theirs, ours map[string]string) bool {
	if len(theirs) != len(ours) {
		return false
	}
	for key, value := range theirs {
		other, found := ours[key]
		if !found || value != other && !sameValues(key, value, other) {
			return false
		}
	}
	return true
}

// sameValues reports whether two annotations have the same values in another order.
func sameValues(key, theirs, ours string) bool {
	if key != validating.FailuresKey {
		return slices.Equal(sorted(strings.Split(theirs, ", ")), sorted(strings.Split(ours, ", ")))
	}
	var one, other []json.RawMessage
	if json.Unmarshal([]byte(theirs), &one) != nil || json.Unmarshal([]byte(ours), &other) != nil {
		return false
	}
	texts := func(list []json.RawMessage) (texts []string) {
		for _, failure := range list {
			texts = append(texts, string(failure))
		}
		return sorted(texts)
	}
	// If there are too many failures, the order decides which are listed.
	return slices.Equal(texts(one), texts(other)) || len(one) == validating.MaxFailures && len(other) == validating.MaxFailures
}

func sorted(texts []string) []string { return slices.Sorted(slices.Values(texts)) }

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
	if o.err == nil {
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
