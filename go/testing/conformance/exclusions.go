package conformance

import (
	"bufio"
	_ "embed"
	"fmt"
	"strings"

	"github.com/celgate/celgate/go/internal/serverversion"
)

//go:embed excluded.txt
var excluded string

//go:embed excluded-1.38.txt
var excludedSince138 string

// Exclusions has the reasons of tests that cannot pass in Kubernetes' environment, by the name of a test, section or
// file.
type Exclusions map[string]string

// Excluded reads the exclusions for the linked Kubernetes version. Each line has a name and a reason.
func Excluded() (Exclusions, error) {
	text := excluded
	if serverversion.Minor >= 38 {
		text += excludedSince138
	}
	exclusions := Exclusions{}
	lines := bufio.NewScanner(strings.NewReader(text))
	for lines.Scan() {
		line := lines.Text()
		if line == "" || strings.HasPrefix(line, "# ") {
			continue
		}
		name, reason, found := strings.Cut(line, ": ")
		if !found || reason == "" {
			return nil, fmt.Errorf("excluded.txt: %q has no reason", line)
		}
		exclusions[name] = reason
	}
	return exclusions, lines.Err()
}

// find returns the entry of a test, its section or its file.
func (e Exclusions) find(name string) (entry string, found bool) {
	for entry = name; ; {
		if _, found := e[entry]; found {
			return entry, true
		}
		slash := strings.LastIndexByte(entry, '/')
		if slash < 0 {
			return "", false
		}
		entry = entry[:slash]
	}
}
