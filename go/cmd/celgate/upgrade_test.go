package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade"
)

// upgradeCase is an entry of testdata/upgrades.yaml.
type upgradeCase struct {
	Cause, To, Validation, Mutation string
	Change                          upgrade.Kind
	Spec, Binding, Pod              map[string]any
	Stored                          bool
	More                            []any
}

func (c *upgradeCase) documents() []byte {
	type object = map[string]any
	kind, binding := "ValidatingAdmissionPolicy", object{"policyName": "p"}
	spec := object{"failurePolicy": "Fail", "matchConstraints": object{"resourceRules": []any{
		object{"apiGroups": []any{""}, "apiVersions": []any{"v1"}, "operations": []any{"CREATE"}, "resources": []any{"pods"}},
	}}}
	if c.Mutation != "" {
		kind, spec["reinvocationPolicy"] = "MutatingAdmissionPolicy", "Never"
		spec["mutations"] = []any{object{"patchType": "ApplyConfiguration", "applyConfiguration": object{"expression": c.Mutation}}}
	} else {
		spec["validations"], binding["validationActions"] = []any{object{"expression": c.Validation}}, []any{"Deny"}
	}
	maps.Copy(spec, c.Spec)
	maps.Copy(binding, c.Binding)
	pod := object{"containers": []any{object{"name": "web", "image": "web"}}}
	if more, ok := c.Pod["spec"].(object); ok {
		maps.Copy(pod, more)
	}
	metadata := object{"name": "p"}
	if c.Stored {
		metadata["uid"] = "a"
	}
	var text bytes.Buffer
	for _, document := range append(c.More,
		object{"apiVersion": "admissionregistration.k8s.io/v1", "kind": kind, "metadata": metadata, "spec": spec},
		object{"apiVersion": "admissionregistration.k8s.io/v1", "kind": kind + "Binding", "metadata": object{"name": "p"}, "spec": binding},
		object{"apiVersion": "v1", "kind": "Pod", "metadata": object{"name": "web"}, "spec": pod},
	) {
		_ = json.NewEncoder(&text).Encode(document)
	}
	return text.Bytes()
}

// TestUpgradeFindsEachCause runs the command for each row of the table of versions that names a cause.
func TestUpgradeFindsEachCause(t *testing.T) {
	var cases []upgradeCase
	text, err := os.ReadFile("testdata/upgrades.yaml")
	if err == nil {
		err = yaml.UnmarshalStrict(text, &cases)
	}
	if err == nil {
		text, err = os.ReadFile("../../../docs/reference/upstream-behaviour.md")
	}
	if err != nil {
		t.Fatal(err)
	}
	rows := regexp.MustCompile("(?m)^\\| (1\\.\\d+) \\| `([a-z-]+)` \\|").FindAllStringSubmatch(string(text), -1)
	for _, row := range rows {
		if !slices.ContainsFunc(cases, func(c upgradeCase) bool { return c.To == row[1] && c.Cause == row[2] }) {
			t.Errorf("cause %s of %s has no case", row[2], row[1])
		}
	}
	for _, c := range cases {
		t.Run(c.Cause, func(t *testing.T) {
			t.Parallel()
			if !bytes.Contains(text, []byte("`"+c.Cause+"`")) {
				t.Error("docs/reference/upstream-behaviour.md does not name the cause")
			}
			command := exec.Command("celgate", "upgrade", "--to", c.To, "-o", "json", "-")
			command.Stdin = bytes.NewReader(c.documents())
			output, _ := command.CombinedOutput()
			var report struct{ Results []upgrade.Change }
			if err := json.Unmarshal(output, &report); err != nil {
				t.Fatalf("%s: %s", err, output)
			}
			want := cmp.Or(c.Change, upgrade.Decision)
			if !slices.ContainsFunc(report.Results, func(found upgrade.Change) bool {
				return found.Change == want && found.Cause == c.Cause && found.Fix != ""
			}) {
				t.Fatalf("no change is a %s:\n%s", want, output)
			}
			status := map[upgrade.Kind]int{upgrade.Decision: 1, upgrade.Compilation: 1, upgrade.Unserved: 1, upgrade.Unknown: 2}[want]
			if got := command.ProcessState.ExitCode(); got != status {
				t.Errorf("exit status %d, want %d:\n%s", got, status, output)
			}
		})
	}
}
