package helmtest

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
)

// changeResult is an element of celgate's JSON output with a base.
type changeResult struct {
	result
	APIVersion string
	Existing   bool
	Warnings   []string
	Effect     struct {
		Type     string
		Restarts bool
		Fields   []struct {
			Path     string
			Old, New any
		}
	}
	// text is the whole element.
	text string
}

func (r changeResult) path() string {
	return pathOf(&object{Object: map[string]any{"apiVersion": r.APIVersion, "kind": r.Kind, "metadata": map[string]any{"namespace": r.Namespace, "name": r.Name}}})
}

func (c *pairComparison) celgate(args ...string) output {
	args = append([]string{"check", "--base=HEAD~", "."}, args...)
	environment := []string{"HOME=" + c.dir, "PATH=" + os.Getenv("PATH"), "GOGC=1000", "GOMAXPROCS=" + os.Getenv("GOMAXPROCS")}
	got := execute(os.Getenv("CELGATE_COMMAND"), c.dir, environment, args)
	for _, secret := range []string{secretWord, base64.StdEncoding.EncodeToString([]byte(secretWord))} {
		if strings.Contains(got.stdout+got.stderr, secret) {
			c.Errorf("celgate %s shows the value of a Secret", args)
		}
	}
	return got
}

func (c *pairComparison) resultsOf(got output) (results []changeResult) {
	var report struct{ Results []json.RawMessage }
	if err := json.Unmarshal([]byte(got.stdout), &report); err != nil {
		c.Fatalf("celgate's JSON output: %s\n%.1500s", err, got.stderr)
	}
	for _, text := range report.Results {
		r := changeResult{text: string(must(json.Marshal(text)))}
		check(json.Unmarshal(text, &r))
		results = append(results, r)
	}
	return results
}

func (c *pairComparison) compare() {
	full := c.celgate("-o", "json", "--full")
	selective := c.celgate("-o", "json")
	stored := c.celgate("-o", "yaml")
	results := c.resultsOf(full)
	c.compareResults(results)
	c.compareSelection(c.resultsOf(selective), results)
	c.compareStored(parseObjects(stored.stdout))
	want := 0
	if slices.ContainsFunc(results, func(r changeResult) bool { return r.Decision == "denied" && !r.Existing && !r.Excepted }) {
		want = 1
	}
	c.counts[fmt.Sprint("exit status ", want)]++
	if full.status != want || selective.status != want || stored.status != want {
		c.Errorf("exit status %d, with --full %d, with -o yaml %d, want %d", selective.status, full.status, stored.status, want)
	}
}

// compareSelection allows the selective check to leave out unchanged objects without a new finding.
func (c *pairComparison) compareSelection(selective, full []changeResult) {
	news := func(results []changeResult) (texts []string) {
		for _, r := range results {
			if r.Effect.Type != "unchanged" || !r.Existing && (r.Decision != "admitted" || len(r.Warnings) > 0) {
				texts = append(texts, r.text)
			}
		}
		return texts
	}
	c.counts["objects that only --full checks"] += len(full) - len(selective)
	if got, want := news(selective), news(full); !slices.Equal(got, want) {
		c.Errorf("only the selective check has %.1000s, and only --full has %.1000s", without(got, want), without(want, got))
	}
}

// isUnreached reports whether Helm has failed before it came to an object. celgate goes on.
func (c *pairComparison) isUnreached(path string) bool {
	f := cmp.Or(c.Fates[path], &fate{})
	return f.trace == trace{} && slices.ContainsFunc(c.Stopped, func(release command) bool { return release.declares(path) || release.Release == f.Deployer.Release })
}

func (c *pairComparison) compareResults(results []changeResult) {
	reported := map[string]bool{}
	for _, r := range results {
		f := c.Fates[r.path()]
		switch {
		case c.isUnreached(r.path()):
			c.counts["results skipped, as Helm has stopped before them"]++
		case reported[r.path()]:
			c.Errorf("%s has a second result: %s, %s", r.id(), r.Effect.Type, r.Decision)
		case f == nil && r.Phase == "pre-upgrade" && r.Effect.Type == "unchanged":
			c.counts["results skipped, as an install only tries the hooks of an upgrade"]++
		case f == nil:
			c.Errorf("%s is %s and %s, but no tool sends it: %s", r.id(), r.Effect.Type, r.Decision, r.Message)
		default:
			c.compareDecision(r, f)
			c.compareEffect(r, f)
		}
		reported[r.path()] = true
	}
	for path, f := range c.Fates {
		if !reported[path] && !c.isUnreached(path) && (f.after() != nil || f.Denial != "") {
			c.Errorf("%s has no result, want %s", path, f.effects())
		}
	}
	for _, message := range c.Refusals {
		c.counts["refusals of the tool itself"]++
		if !slices.ContainsFunc(results, func(r changeResult) bool { return hasCause(r.Message, helmContext.ReplaceAllString(message, "")) }) {
			c.Errorf("no finding has the cause %.1000q", message)
		}
	}
}

func (c *pairComparison) compareDecision(r changeResult, f *fate) {
	denial := f.Denial
	if denial == "" && f.effects()[0] == "unchanged" {
		denial = f.CopyDenial
		if f.Before == nil {
			denial = f.OldDenial
		}
	}
	if denial == "" {
		c.counts["admissions"]++
		if r.Decision != "admitted" {
			c.Errorf("%s is %s, want admitted: %s", r.id(), r.Decision, r.Message)
		}
		return
	}
	c.counts["denials"]++
	for _, class := range denialClasses {
		if strings.Contains(denial, class) {
			c.counts["denial: "+class]++
		}
	}
	if denial == f.OldDenial {
		c.counts["existing denials"]++
	}
	if r.Decision != "denied" || !hasCause(r.Message, denial) {
		c.Errorf("%s is %s: %.600q, want denied: %.600q", r.id(), r.Decision, r.Message, denial)
	} else if r.Existing != (denial == f.OldDenial) {
		c.Errorf("%s: existing is %t for %.300q, and the base has %.300q", r.id(), r.Existing, denial, f.OldDenial)
	}
}

// effects returns the correct effects. For a denied request, the server does not show whether the manifest has changed.
func (f *fate) effects() []string {
	switch {
	case !f.IsDeclared && f.IsDeleted:
		return []string{"deleted"}
	case !f.IsDeclared:
		return []string{"orphaned"}
	case f.trace == trace{}:
		return []string{"unchanged"}
	case f.Before == nil && f.OldDenial != "" && f.Denial != "":
		return []string{"created", "updated", "unchanged"}
	case f.Before == nil:
		return []string{"created"}
	case f.Denial != "" && hookEvents(f.Before) != "":
		return []string{"recreated"}
	case f.Denial != "":
		return []string{"updated", "unchanged"}
	case f.Before.GetUID() != f.after().GetUID():
		return []string{"recreated"}
	case len(f.changes()) > 0:
		return []string{"updated"}
	}
	return []string{"unchanged"}
}

func (c *pairComparison) compareEffect(r changeResult, f *fate) {
	effect := r.Effect.Type
	if !slices.Contains(f.effects(), effect) {
		c.Errorf("%s of %s %s is %s %v, want %s", r.id(), f.Deployer.Format, f.Deployer.Method, effect, r.Effect.Fields, f.effects())
		return
	}
	c.counts["effect: "+effect]++
	switch {
	case effect == "orphaned" && f.Before == nil:
		c.Errorf("%s is orphaned, but does not exist", r.id())
	case effect == "orphaned" && f.Deployer.Format == chartFormat && f.Before.GetAnnotations()["helm.sh/resource-policy"] == "keep":
		c.counts["objects kept by Helm"]++
	case f.Denial != "":
		if effect == "updated" && len(r.Effect.Fields) == 0 {
			c.Errorf("%s: the denied update has no fields", r.id())
		}
	case effect == "deleted" && (r.Kind == "PersistentVolumeClaim" || r.Kind == "Namespace"):
		c.counts["warnings of a loss"]++
		if len(r.Warnings) == 0 {
			c.Errorf("%s is deleted without a warning", r.id())
		}
	case f.Before != nil:
		c.compareFields(r, f)
	}
}

func (c *pairComparison) compareStored(stored []*object) {
	fixedPorts := strings.Join(regexp.MustCompile(`nodePort: \d+`).FindAllString(fmt.Sprint(c.new.files), -1), " ")
	printed := map[string]bool{}
	for _, o := range stored {
		printed[pathOf(o)] = true
		switch f := c.Fates[pathOf(o)]; {
		case c.isUnreached(pathOf(o)):
		case f != nil && f.IsDeclared && f.trace == trace{} && f.Before == nil && hookEvents(o) != "":
			c.counts["objects skipped, as they are deleted hooks of an unchanged release"]++
		case f == nil || f.after() == nil || f.Denial != "" || !f.IsDeclared:
			c.Errorf("%s is printed, but not stored", storedtest.ID(o))
		default:
			c.counts["objects compared"]++
			want := comparablePart(f.after())
			if differences := storedtest.Differences(comparablePart(o), want, want, fixedPorts, c.counts); len(differences) > 0 {
				c.Errorf("differences in a stored object:\n%s", strings.Join(differences[:min(len(differences), 5)], "\n"))
			}
		}
	}
	for path, f := range c.Fates {
		if isCRD(path) && f.Deployer.Format == chartFormat && f.Written == nil {
			continue // an upgrade ignores crds/
		}
		if !printed[path] && f.IsDeclared && f.Denial == "" && f.after() != nil && !c.isUnreached(path) && f.CopyDenial == "" {
			c.Errorf("%s is stored, but not printed", path)
		}
	}
}

// comparablePart leaves out the annotation that celgate does not print, and the status that controllers give a CRD or a Job.
func comparablePart(o *object) *object {
	o = o.DeepCopy()
	annotations := o.GetAnnotations()
	delete(annotations, corev1.LastAppliedConfigAnnotation)
	if len(annotations) == 0 {
		annotations = nil
	}
	o.SetAnnotations(annotations)
	if o.GetKind() == "CustomResourceDefinition" || o.GetKind() == "Job" {
		delete(o.Object, "status")
	}
	return o
}
