package lint

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

var updateDocs = flag.Bool("update", false, "write docs/reference/lint-rules.md instead of comparing it")

const docsPath = "../../../../../../docs/reference/lint-rules.md"

const docsIntroduction = `<!-- Generated from rules.go and testdata/advice.yaml in go/cmd/celgate/internal/command/lint. CONTRIBUTING.md says how to update it. -->

# Lint rules

[celgate lint](../checking/policies.md#mistakes-that-a-server-accepts) has these rules. Each section shows a policy with the mistake, the effect and advice that
the linter prints for it, and the corrected policy. The examples show only the fields that matter. Unless they say otherwise, the policy is named p,
its failurePolicy is Fail, and it has a binding, with the action Deny if it validates.

`

// TestDocs checks that docs/reference/lint-rules.md shows the first case of each rule in testdata/advice.yaml, which TestAdvice verifies.
func TestDocs(t *testing.T) {
	var cases []adviceCase
	must(0, yaml.UnmarshalStrict(must(os.ReadFile("testdata/advice.yaml")), &cases))
	var index, sections strings.Builder
	index.WriteString("| rule | finds a policy or binding where |\n| --- | --- |\n")
	for _, rule := range Rules {
		at := slices.IndexFunc(cases, func(c adviceCase) bool { return c.Rule == rule.Name })
		if at < 0 {
			t.Fatalf("rule %s has no case in testdata/advice.yaml", rule.Name)
		}
		fmt.Fprintf(&index, "| [%s](#%[1]s) | %s |\n", rule.Name, strings.ReplaceAll(rule.Summary, "|", `\|`))
		sections.WriteString(docsSection(t, &cases[at]))
	}
	// The page must be the same for each supported version of Kubernetes.
	page := docsIntroduction + index.String() + regexp.MustCompile(`Kubernetes 1\.\d+`).ReplaceAllString(sections.String(), "Kubernetes")
	if *updateDocs {
		must(0, os.WriteFile(docsPath, []byte(page), 0o644))
	} else if string(must(os.ReadFile(docsPath))) != page {
		t.Error("docs/reference/lint-rules.md is stale: run `make go-test DIR=go/cmd/celgate/internal/command/lint ARGS=-update`")
	}
}

func docsSection(t *testing.T, c *adviceCase) string {
	text := c.Policy.text("p")
	findings, _, err := Run(t.Context(), &Options{Policies: textSource(text + param)})
	at := slices.IndexFunc(must(findings, err), func(f Finding) bool { return f.Rule == c.Rule })
	if at < 0 {
		t.Fatalf("rule %s finds nothing in its case: %v", c.Rule, findings)
	}
	finding := findings[at]
	bad, good := objectsByKindAndName(text), objectsByKindAndName(c.follow(t, text, finding.Advice))
	for key, object := range bad {
		if strings.Contains(key, "Binding/") && reflect.DeepEqual(object, good[key]) {
			delete(bad, key)
			delete(good, key)
		} else {
			dropBoilerplate(object, good[key])
		}
	}
	return fmt.Sprintf("\n## %s\n\nBad:\n\n```yaml\n%s```\n\n```text\n%s\n%s\n```\n\nGood:\n\n```yaml\n%s```\n",
		c.Rule, shortYAML(bad), finding.Effect, finding.Advice, shortYAML(good))
}

func objectsByKindAndName(text string) map[string]map[string]any {
	objects := map[string]map[string]any{}
	for document, err := range manifests.Read("-", strings.NewReader(text), nil) {
		object := must(document, err).Object
		objects[object.GetKind()+"/"+object.GetName()] = object.Object
	}
	return objects
}

// boilerplate lists the fields that an example shows only if the correction changes them, or if they are wildcards.
var boilerplate = []string{"apiVersion", "metadata", "apiGroups", "apiVersions", "failurePolicy", "reinvocationPolicy", "validationActions"}

func dropBoilerplate(bad, good any) {
	switch bad := bad.(type) {
	case map[string]any:
		good, _ := good.(map[string]any)
		for key, value := range bad {
			if slices.Contains(boilerplate, key) && reflect.DeepEqual(value, good[key]) && !reflect.DeepEqual(value, []any{"*"}) {
				delete(bad, key)
				delete(good, key)
			} else if key != "paramKind" {
				dropBoilerplate(value, good[key])
			}
		}
	case []any:
		good, _ := good.([]any)
		for i := range min(len(bad), len(good)) {
			dropBoilerplate(bad[i], good[i])
		}
	}
}

func shortYAML(objects map[string]map[string]any) string {
	var text bytes.Buffer
	encoder := yamlv3.NewEncoder(&text)
	encoder.SetIndent(2)
	encoder.CompactSeqIndent()
	for _, key := range slices.Sorted(maps.Keys(objects)) {
		var node yamlv3.Node
		must(0, node.Encode(objects[key]))
		restyle(&node)
		must(0, encoder.Encode(&node))
	}
	must(0, encoder.Close())
	return text.String()
}

// restyle puts lists of scalars on one line, and avoids single quotes, which would double those of CEL strings.
func restyle(node *yamlv3.Node) {
	if node.Kind == yamlv3.SequenceNode && len(node.Content) > 0 && node.Content[0].Kind == yamlv3.ScalarNode {
		node.Style = yamlv3.FlowStyle
	} else if node.Style == yamlv3.SingleQuotedStyle {
		node.Style = yamlv3.DoubleQuotedStyle
	}
	for _, child := range node.Content {
		restyle(child)
	}
}
