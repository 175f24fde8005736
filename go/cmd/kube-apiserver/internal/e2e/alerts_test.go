package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/client-go/rest"
	baseversion "k8s.io/component-base/version"
	"sigs.k8s.io/yaml"
)

const (
	alertsFile     = "packaging/prometheus/alerts.yaml"
	alertTestsFile = "packaging/prometheus/alerts_test.yaml"
	operationsPage = "docs/server/operations.md"
)

// projectFile returns the content of a file, whose path starts at the repository's root.
func projectFile(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("../../../../..", path))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

type alertRule struct {
	Alert, Expr string
	Annotations map[string]string
}

func alertRules(t *testing.T) (rules []alertRule) {
	t.Helper()
	var file struct{ Groups []struct{ Rules []alertRule } }
	if err := yaml.Unmarshal([]byte(projectFile(t, alertsFile)), &file); err != nil {
		t.Fatal(err)
	}
	for _, group := range file.Groups {
		rules = append(rules, group.Rules...)
	}
	return rules
}

// captures returns the first group of each match of a pattern.
func captures(pattern, text string) (found []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

func documentedQueries(t *testing.T) []string {
	return captures("(?s)```promql\n(.*?)\n```", projectFile(t, operationsPage))
}

// Each alert has a section in the docs and a test that makes it fire. The docs have no other alerts, and no query without a test.
func TestAlertsAreDocumentedAndTested(t *testing.T) {
	tests := projectFile(t, alertTestsFile)
	var names []string
	for _, rule := range alertRules(t) {
		names = append(names, rule.Alert)
		if link := rule.Annotations["runbook_url"]; !strings.HasSuffix(link, "/"+operationsPage+"#"+strings.ToLower(rule.Alert)) {
			t.Errorf("%s links to %s", rule.Alert, link)
		}
		if !strings.Contains(tests, fmt.Sprintf("alertname=%q", rule.Alert)) {
			t.Errorf("%s never fires in %s", rule.Alert, alertTestsFile)
		}
	}
	if sections := captures(`(?m)^### (Celgate\w+)$`, projectFile(t, operationsPage)); len(names) == 0 || !slices.Equal(sections, slices.Compact(names)) {
		t.Errorf("%s has sections for %v, and %s has rules for %v", operationsPage, sections, alertsFile, names)
	}
	for _, query := range documentedQueries(t) {
		if !strings.Contains(tests, "expr: "+query+"\n") {
			t.Errorf("%s does not run the query %s", alertTestsFile, query)
		}
	}
}

// startEmbedded starts a server with its own etcd and controllers.
func startEmbedded(t *testing.T, engine string) *cluster {
	t.Helper()
	p := start(t, t.TempDir(), "--admission-engine="+engine)
	admin := config(t, p.kubeconfig, "admin")
	transport, err := rest.TransportFor(admin)
	if err != nil {
		t.Fatal(err)
	}
	return &cluster{url: admin.Host, http: &http.Client{Transport: transport}, tokens: map[string]string{"admin": admin.BearerToken}}
}

// seriesPattern matches a metric in a query or in the docs, with its labels, if any.
var seriesPattern = regexp.MustCompile(`\b((?:celgate|apiserver)_[a-z_]+[a-z])\b(?:\{([^}]*)\})?`)

// selector is a metric, and a label that one of its series must have, such as `mode="plain"` or only `mode=`. The label may be empty.
type selector struct{ metric, label string }

func (s selector) in(scraped metrics) bool {
	return slices.ContainsFunc(scraped, func(line string) bool {
		name, labels, _ := strings.Cut(strings.Replace(line, " ", "{", 1), "{")
		return (name == s.metric || name == s.metric+"_count") && strings.Contains(","+labels, ","+s.label)
	})
}

// selectorsIn returns what a text says about metrics. Each value of `result=~"a|b"` is a selector of its own.
func selectorsIn(text string) (selectors []selector) {
	text = regexp.MustCompile(`grep \S+`).ReplaceAllString(text, "") // commands search for parts of names
	for _, match := range seriesPattern.FindAllStringSubmatch(text, -1) {
		selectors = append(selectors, selector{metric: match[1]})
		for _, label := range regexp.MustCompile(`(\w+)(?:[=!~]+"([^"]*)")?`).FindAllStringSubmatch(match[2], -1) {
			for value := range strings.SplitSeq(label[2], "|") {
				if value != "" {
					value = fmt.Sprintf("%q", value)
				}
				selectors = append(selectors, selector{match[1], label[1] + "=" + value})
			}
		}
	}
	return selectors
}

// enginesWith returns the engines whose servers must have a series.
func enginesWith(s selector) []string {
	switch {
	case s.label == `mode="plain"`:
		return []string{"plain"}
	case s.label == `mode="upstream"`:
		return []string{"upstream"}
	case s.metric == "celgate_build_info" || s.metric == "celgate_mode_info":
		return []string{"celgate", "plain", "verify", "upstream"}
	case strings.HasPrefix(s.metric, "celgate_verify_"):
		return []string{"verify"}
	case strings.HasPrefix(s.metric, "celgate_webhook"):
		return []string{"celgate", "plain"}
	case s.metric == "celgate_mutation_fallbacks_total":
		return []string{"celgate", "verify"}
	}
	return []string{"celgate", "plain", "verify"}
}

// Each metric, label and label value that the rules and the docs name exists on a real server in the modes concerned, and the docs
// name each of celgate's metrics.
func TestNamedMetricsExist(t *testing.T) {
	documented := selectorsIn(projectFile(t, operationsPage) + projectFile(t, "docs/server/clusters.md"))
	selectors := slices.Clone(documented)
	for _, rule := range alertRules(t) {
		named := selectorsIn(rule.Expr)
		if len(named) == 0 {
			t.Fatalf("%s names no metric", rule.Alert)
		}
		selectors = append(selectors, named...)
		for _, label := range captures(`\$labels\.(\w+)`, rule.Annotations["summary"]) {
			if label != "instance" { // Prometheus adds it
				selectors = append(selectors, selector{named[0].metric, label + "="})
			}
		}
	}
	for engine, mode := range map[string]string{"celgate": "normal", "plain": "plain", "verify": "verify", "upstream": "upstream"} {
		t.Run(engine, func(t *testing.T) {
			t.Parallel()
			c := startEmbedded(t, engine)
			scraped := c.awaitSeries(t, slices.DeleteFunc(slices.Clone(selectors), func(s selector) bool { return !slices.Contains(enginesWith(s), engine) }))
			text := strings.Join(scraped, "\n")
			for _, name := range captures(`(?m)^# TYPE (celgate_\w+)`, text) {
				if s := (selector{metric: name}); !slices.Contains(documented, s) {
					t.Errorf("%s does not describe %s", operationsPage, name)
				} else if engine == "upstream" && !slices.Contains(enginesWith(s), engine) {
					t.Errorf("a server that does not use celgate has %s", name)
				}
			}
			if modes := captures(`(?m)^celgate_mode_info\{mode="(\w+)"\} 1$`, text); !slices.Equal(modes, []string{mode}) {
				t.Errorf("the modes are %v, want %s", modes, mode)
			}
			version := captures(`(?m)^version = "(.*)"`, projectFile(t, "Cargo.toml"))[0]
			if want := fmt.Sprintf("celgate_build_info{kubernetes=%q,version=%q} 1", baseversion.DefaultKubeBinaryVersion, version); !slices.Contains(scraped, want) {
				t.Errorf("there is no %s", want)
			}
		})
	}
}

// awaitSeries sends requests under policies of both kinds until the server has all series, as some appear only with their first event.
func (c *cluster) awaitSeries(t *testing.T, missing []selector) (scraped metrics) {
	t.Helper()
	objects := readObjects(t, "testdata/metrics.yaml")
	for _, object := range objects[1:] {
		c.mustPut(t, object)
	}
	defer func() {
		if len(missing) > 0 {
			t.Errorf("missing: %v", missing)
		}
	}()
	eventually(t, "the server has all series", func() bool {
		for range 50 {
			c.dryRun(objects[0])
		}
		scraped = c.metrics(t)
		missing = slices.DeleteFunc(missing, func(s selector) bool { return s.in(scraped) })
		return len(missing) == 0
	})
	return scraped
}
