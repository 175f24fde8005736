package differential

import (
	"regexp"
	"strings"
)

// isKnown reports whether docs/reference/differences.md lists the difference.
func (c *Compiled) isKnown(upstream, ours string) bool {
	if strings.HasSuffix(upstream, outOfMemory) {
		return strings.HasSuffix(ours, "actual cost limit exceeded")
	}
	// Empty lists are equal as map keys.
	if strings.Contains(c.Source, "[]: ") {
		return true
	}
	// So are maps, structs and lists of an object that are read twice.
	if repeatedKey.MatchString(ours) {
		return true
	}
	// So are timestamps in a zone with an offset of more than whole hours.
	if hasTwice(c.Source, partialHourKey) {
		return true
	}
	if strings.Contains(c.Source, "google.protobuf.") && knownOfMessages(upstream, ours) {
		return true
	}
	// An error may be a field of a message. If its text differs, the message has another error or cost.
	if libraryInMessage.MatchString(c.Source) && strings.HasPrefix(ours, "error\t") {
		return true
	}
	// If upstream recovers from a Go panic, only the text may differ, as it names Go types.
	if theirs, found := strings.CutPrefix(upstream, "error\t"); found && strings.Contains(theirs, "\tinternal error: ") {
		return strings.Contains(ours, "\tinternal error: ") && cost(upstream) == cost(ours)
	}
	// Where upstream cannot convert a part of a built-in object, its text contains the part as Go prints it.
	if before, _, found := strings.Cut(ours, unconvertedStruct); found {
		return strings.HasPrefix(upstream, before+"unsupported conversion to ref.Val: (")
	}
	// If a map key is itself an error, the core returns that error.
	if strings.HasSuffix(upstream, "\tinvalid qualifier type: *types.Err") {
		return strings.HasPrefix(ours, "error\t") && cost(upstream) == cost(ours)
	}
	// An empty list or map that optMap names has another Go type.
	if strings.Contains(upstream, "*types.mutable") && strings.ReplaceAll(upstream, "*types.mutable", "*types.base") == ours {
		return true
	}
	// cel-go 0.33 has a Go type for each type of elements. The core names that of literals.
	if genericType.MatchString(ours) && strings.HasPrefix(ours, "error\t") {
		return goCollection.ReplaceAllString(upstream, "$1") == goCollection.ReplaceAllString(ours, "$1")
	}
	// Error texts print values of library types as the name of the type.
	if unconverted.MatchString(ours) {
		return unconverted.ReplaceAllString(upstream, "$1") == unconverted.ReplaceAllString(ours, "$1")
	}
	if at := libraryType.FindStringIndex(ours); at != nil && strings.HasPrefix(ours, "error\t") && strings.HasPrefix(upstream, ours[:at[0]]) {
		return true
	}
	// Error texts print parts of built-in objects as CEL values, while Go prints maps and addresses.
	if at := goValue.FindStringIndex(upstream); at != nil && strings.HasPrefix(upstream, "error\t") {
		return strings.HasPrefix(ours, upstream[:at[0]])
	}
	// Go prints nested lists of such parts without commas.
	if strings.HasPrefix(upstream, "error\t") && strings.Contains(upstream, "[[") {
		return strings.ReplaceAll(upstream, ",", "") == strings.ReplaceAll(ours, ",", "")
	}
	return false
}

var repeatedKey = regexp.MustCompile(`\tinsert failed: key [{\[]`)

// partialHourKey matches a timestamp as a map key, in a zone with an offset of more than whole hours.
var partialHourKey = regexp.MustCompile(`timestamp\(r?['"]+([^'"()]*[+-]\d\d:(?:0[1-9]|[1-9]\d))['"]+\)\s*:`)

// hasTwice reports whether two matches have the same first group.
func hasTwice(source string, pattern *regexp.Regexp) bool {
	seen := map[string]bool{}
	for _, key := range pattern.FindAllStringSubmatch(source, -1) {
		if seen[key[1]] {
			return true
		}
		seen[key[1]] = true
	}
	return false
}

// libraryInMessage matches a message with a quantity or version in a field.
var libraryInMessage = regexp.MustCompile(`google\.protobuf\.[\w.]+\{[^}]*\b(quantity|semver)\(`)

var (
	genericType  = regexp.MustCompile(`\*types\.(sliceList|nativeMap)\[`)
	goCollection = regexp.MustCompile(`\*types\.(?:base|slice|native)(List|Map)(?:\[[\w./*{}, -]*\])?`)
)

var libraryType = regexp.MustCompile(`kubernetes\.[A-Z]\w+|kubernetes\.authorization\.\w+|net\.(IP|CIDR)`)

// unconverted matches a library's value that cel-go 0.26 has taken out of an optional.
var unconverted = regexp.MustCompile(`(ref\.Val: \((?:\*resource\.Quantity|\*url\.URL|netip\.Addr|netip\.Prefix|semver\.Version)\))(?:\\.|[^"])*`)

// goValue matches the beginning of a Go map, pointer or struct in a text.
var goValue = regexp.MustCompile(`map\[|&[{\[]|0x[0-9a-f]{6,}`)

// knownOfMessages reports whether the difference is one of those that fields of protobuf messages have.
func knownOfMessages(upstream, ours string) bool {
	switch {
	case withoutGoTypes(upstream) == withoutGoTypes(ours):
		// Records do not have the names of Go types.
		return true
	case strings.Contains(upstream, "\tunknown type: '"):
		// The core knows only the well-known types in an Any.
		return strings.Contains(ours, "\tunsupported conversion to ref.Val: (*dynamicpb.Message)type_url:")
	case asText.MatchString(ours):
		// Records do not have the texts of library values.
		return true
	}
	// Error texts print parts of messages as CEL values, not as Go does.
	if at := protoText.FindStringIndex(upstream); at != nil && strings.HasPrefix(upstream, "error\t") {
		return strings.HasPrefix(ours, upstream[:at[0]])
	}
	// A list of built-in objects is not bytes. Upstream panics.
	return goPanic.MatchString(upstream) && strings.HasPrefix(ours, "error\t")
}

// unconvertedStruct is the core's error for a struct in the result of slice or reverse, in Kubernetes 1.38.
const unconvertedStruct = "unsupported conversion to ref.Val: (struct)"

var (
	// builtInPart matches the conversion error of a part of a built-in object. If there are several such parts,
	// upstream reports a random one.
	builtInPart = regexp.MustCompile(`type conversion error from (struct type [\w.]+ to \*?\S*\w|'(list\(dyn\)|map\(dyn, dyn\))' to '\*structpb\.Value')`)
	// joined matches the same error in a list joined by +.
	joined = regexp.MustCompile(`(?s)unsupported conversion to ref\.Val: \(\*?(v1|resource|semver|url|netip)\..*$`)
	// noField matches the conversion error of a map entry.
	noField = regexp.MustCompile(`no such field '[^']+' in type`)
	// protoText matches the beginning of a protobuf message in a text.
	protoText = regexp.MustCompile(`\[*(\w+_value|fields|values|key|value|type_url):`)
	asText    = regexp.MustCompile(`type conversion error from '(Quantity|Semver)' to 'string'`)
	goPanic   = regexp.MustCompile(`\tinternal error: (invalid type|reflect)`)
)

// withoutGoTypes removes the names of Go types from a line, and what is random in upstream's texts.
func withoutGoTypes(line string) string {
	line = builtInPart.ReplaceAllString(line, "type conversion error from a built-in object")
	line = joined.ReplaceAllString(line, "type conversion error from a built-in object")
	line = noField.ReplaceAllString(line, "no such field in type")
	return strings.ReplaceAll(line, `"  value:`, `" value:`)
}
