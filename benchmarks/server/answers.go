package main

import (
	"bytes"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/benchmarks/realistic"
)

// awaitSameAnswers returns how many requests all servers deny. Answers can differ until each has loaded params and schemas.
// They are compared in the given form.
func awaitSameAnswers(ctx context.Context, servers []*workloadServer, requests []realistic.Request, form func([]byte) string) (denied int, err error) {
	err = retry(ctx, func() error {
		denied = 0
		for _, request := range requests {
			first, err := servers[0].send(ctx, request)
			if err != nil {
				return err
			}
			for _, s := range servers[1:] {
				answer, err := s.send(ctx, request)
				if err != nil {
					return err
				}
				name := request.Object.GetName()
				if a, b := form(first), form(answer); a != b {
					a, b = aroundFirstDifference(a, b)
					return fmt.Errorf("the answers for %s differ:\n%s: %s\n%s: %s", name, servers[0].engine, a, s.engine, b)
				}
				if a, b := servers[0].warnings, s.warnings; !sameWarnings(a, b) {
					return fmt.Errorf("the warnings for %s differ:\n%s: %q\n%s: %q", name, servers[0].engine, a, s.engine, b)
				}
			}
			if isDenial(first) {
				denied++
			}
		}
		return nil
	})
	return denied, err
}

// aroundFirstDifference cuts both texts to the part around the first byte that differs.
func aroundFirstDifference(a, b string) (string, string) {
	const context = 200
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	around := func(text string) string { return text[max(same-context, 0):min(same+context, len(text))] }
	return around(a), around(b)
}

func isDenial(answer []byte) bool { return bytes.Contains(answer, []byte(`"status":"Failure"`)) }

// sameWarnings compares warnings in any order. Beyond 4,096 characters a server truncates and drops some, depending on that order.
func sameWarnings(a, b []string) bool {
	const surelyComplete = 4096 - 256
	if len(strings.Join(a, "")) > surelyComplete && len(strings.Join(b, "")) > surelyComplete {
		return true
	}
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

// generated matches what a server generates: UIDs, times, resource versions, and the name of the service account's volume.
var generated = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\d{4}-\d\d-\d\dT[\d:]+Z|"resourceVersion":"\d+"|kube-api-access-\w+`)

// normalize returns an answer without its generated parts. Upstream lists the errors of a patch in random order.
func normalize(answer []byte) string {
	if isDenial(answer) {
		return sortedWords(answer)
	}
	return generated.ReplaceAllString(string(answer), "…")
}

// sortedWords returns the words of an answer without its generated parts, in alphabetical order.
func sortedWords(answer []byte) string {
	text := strings.ReplaceAll(generated.ReplaceAllString(string(answer), "…"), `\n`, " ")
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(` ,"{}[]`, r) })
	slices.Sort(words)
	return strings.Join(words, " ")
}
