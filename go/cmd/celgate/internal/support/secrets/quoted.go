package secrets

import (
	"regexp"
	"strings"
)

const invalidValue = "Invalid value: "

// quotedObject matches what a server's message has of a patched object that it cannot decode: all of it, as JSON or as
// a Go map.
var quotedObject = regexp.MustCompile(invalidValue + `"(?:\{|map\[)(?:[^"\\]|\\.)*metadata(?:\\":\{|:map\[)(?:[^"\\]|\\.)*"`)

// hideQuotedObjects removes such objects. They may have passwords in inline values, or in fields that are misplaced.
func hideQuotedObjects(text string) string {
	if !strings.Contains(text, invalidValue) {
		return text
	}
	return quotedObject.ReplaceAllLiteralString(text, invalidValue+`"`+Hidden+`"`)
}
