package lint

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

func TestMain(m *testing.M) {
	klog.SetLogger(klog.Logger{}) // the server's log
	os.Exit(m.Run())
}

// want is a comment at the end of a line that has findings: "# want: rule", or "// want: rule" in CEL. A text in quotes is
// part of the effect of one of them, or the end of its advice.
var want = regexp.MustCompile(`(?:#|//) want: ([a-z -]+?)(?: "(.+)")?$`)

func fileSource(name string) []manifests.Source {
	return []manifests.Source{{Files: files.New(name), Name: name, Named: true}}
}

func textSource(text string) []manifests.Source {
	sources := fileSource(files.Stdin)
	sources[0].Files.AllowArgument(files.Stdin, strings.NewReader(text))
	return sources
}

// TestRules compares the findings in each file of testdata with its comments. Each file has the name of a rule, a policy
// or binding with the mistake, and one without it.
func TestRules(t *testing.T) {
	for _, rule := range Rules {
		t.Run(rule.Name, func(t *testing.T) {
			file := filepath.Join("testdata", rule.Name+".yaml")
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			var expected []string
			expectedTexts := map[int]string{}
			for i, line := range strings.Split(string(text), "\n") {
				if found := want.FindStringSubmatch(line); found != nil {
					for _, name := range strings.Fields(found[1]) {
						expected = append(expected, fmt.Sprintf("%d %s", i+1, name))
					}
					expectedTexts[i+1] = found[2]
				}
			}
			if !slices.ContainsFunc(expected, func(line string) bool { return strings.HasSuffix(line, " "+rule.Name) }) {
				t.Errorf("%s expects no finding of its rule", file)
			}
			// For brevity, the examples of other rules have no bindings and check no init containers.
			ignored := slices.DeleteFunc([]string{NoBinding, InitContainers}, func(name string) bool { return name == rule.Name })
			options := &Options{Policies: fileSource(file), Ignore: ignored}
			findings, _, err := Run(context.Background(), options)
			if err != nil {
				t.Fatal(err)
			}
			var got, texts []string
			for _, finding := range findings {
				got = append(got, fmt.Sprintf("%d %s", finding.Line, finding.Rule))
				texts = append(texts, fmt.Sprintf("%s %s: %s\n%s", finding.Place, finding.Rule, finding.Effect, finding.Advice))
			}
			for line, text := range expectedTexts {
				if !slices.ContainsFunc(findings, func(f Finding) bool {
					return f.Line == line && (strings.Contains(f.Effect, text) || strings.HasSuffix(f.Advice, text))
				}) {
					t.Errorf("no finding of line %d has the text %q", line, text)
				}
			}
			slices.Sort(got)
			slices.Sort(expected)
			if !slices.Equal(got, expected) {
				t.Errorf("findings %q, want %q", got, expected)
			}
			if t.Failed() {
				t.Log(strings.Join(texts, "\n"))
			}
		})
	}
}

// TestOptions reads a pipe, and has policies that are not linted themselves.
func TestOptions(t *testing.T) {
	const text = `a: b: c
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: pipe}
spec:
  policyName: reads-optional-fields
  validationActions: [Deny]
  paramRef: {name: limits}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: misspelt}
spec:
  policyName: reads-optional-field
  validationActions: [Deni]
`
	findings, _, err := Run(context.Background(), &Options{
		Policies: textSource(text), With: fileSource("testdata/optional-field.yaml"), Ignore: []string{ParamNotFoundAction},
	})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, finding := range findings {
		got = append(got, fmt.Sprintf("%s %s", finding.Place, finding.Rule))
	}
	if expected := []string{"-:1 invalid", "-:15 no-such-policy", "-:16 invalid"}; !slices.Equal(got, expected) {
		t.Errorf("findings %q, want %q", got, expected)
	}
}

func TestFindingsOfOneLineAreSorted(t *testing.T) {
	var text strings.Builder
	for _, name := range "hgfedcba" {
		fmt.Fprintf(&text, `{"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicyBinding",`+
			`"metadata": {"name": "%c"}, "spec": {"policyName": "p", "validationActions": ["Deny"], "paramRef": {"name": "a"}}}`, name)
	}
	findings, _, err := Run(t.Context(), &Options{Policies: textSource(text.String())})
	names := ""
	for _, finding := range must(findings, err) {
		names += finding.Name
	}
	if names != "abcdefgh" {
		t.Errorf("the findings are in the order %s", names)
	}
}

// TestSamples fails if the server refuses an object of samples.yaml.
func TestSamples(t *testing.T) {
	l := &linter{ctx: context.Background(), found: map[Finding]Finding{}}
	if err := l.prepare(); err != nil {
		t.Fatal(err)
	}
	if len(l.sampleKinds) == 0 {
		t.Fatal("there are no samples")
	}
	for _, kind := range l.sampleKinds {
		if _, err := l.samplesOf(kind); err != nil {
			t.Errorf("%s: %s", kind.Kind, err)
		}
	}
}
