package comparison

import (
	"encoding/base64"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// A chart gets one seed in the passes base and fresh, which install it, and another in repeat and update, which upgrade it.

// changesAnyway reports whether deploying the base again gives the same value as the update.
func (f field) changesAnyway() bool {
	isRemoved := f.fresh == nil && f.update == nil // repeat may be a manifest, which lacks what the server adds
	return f.isRepeated && !isRemoved && reflect.DeepEqual(f.repeat, f.update)
}

// varies reports whether both versions have a value that depends on the seed, and the seed alone does not explain the
// difference. That happens if a new call of a random function shifts all later results.
func (f field) varies() bool {
	if slices.Contains([]any{f.base, f.repeat, f.fresh, f.update}, nil) {
		return false
	}
	return !reflect.DeepEqual(f.base, f.repeat) && !reflect.DeepEqual(f.fresh, f.update) && !reflect.DeepEqual(f.base, f.fresh)
}

// isRandom reports whether the versions differ only in random parts.
func (f field) isRandom() bool {
	// A checksum of a partly random text does not tell which part has changed. The Pods restart in either case.
	if text, ok := f.update.(string); ok && f.isWithin("spec.template.metadata") && checksum.MatchString(text) {
		return false
	}
	return f.varies() && reflect.DeepEqual(commonPart(f.base, f.repeat), commonPart(f.update, f.fresh))
}

// randomPart is shown in place of a random value.
const randomPart = "(random)"

var (
	checksum = regexp.MustCompile(`^[0-9a-f]{32,}$`)
	// token matches a whole PEM block, as two random certificates have some lines in common.
	token = regexp.MustCompile(`(?s)-----BEGIN [A-Z ]+-----[^-]*-----END [A-Z ]+-----|[\pL\d][\pL\d+/]*|.`)
)

// commonPart returns a value with randomPart in place of what another value lacks.
func commonPart(value, other any) any {
	switch value := value.(type) {
	case string:
		otherText, _ := other.(string)
		return commonText(value, otherText)
	case int64, float64:
		return randomPart
	}
	return value
}

// commonRun is the number of consecutive tokens that two random texts are unlikely to share.
const commonRun = 3

func commonText(text, other string) string {
	if _, err := base64.StdEncoding.DecodeString(text); err == nil && !strings.Contains(text, "\n") && text != other { // its padding varies
		return randomPart
	}
	runs := map[[commonRun]string]bool{}
	for rest := tokensOf(other); len(rest) >= commonRun; rest = rest[1:] {
		runs[[commonRun]string(rest)] = true
	}
	var common strings.Builder
	tokens := tokensOf(text)
	end := commonRun - 1
	for i, current := range tokens {
		if i+commonRun <= len(tokens) && runs[[commonRun]string(tokens[i:])] {
			end = i + commonRun
		}
		if i < end {
			common.WriteString(current)
		} else if i == end {
			common.WriteString(randomPart)
		}
	}
	return common.String()
}

// tokensOf adds empty tokens, so that a run can begin before the text and end after it.
func tokensOf(text string) []string {
	padding := make([]string, commonRun-1)
	return slices.Concat(padding, token.FindAllString(text, -1), padding)
}
