// Package provenance leads from a finding to the line to edit. Neither Helm nor kustomize tells where a value comes
// from. So it outlines the files (outline.go), selects the documents that reach the object (reach.go), and
// follows the field's path in them, or else searches them (follow.go). Failures have only a text (failure.go).
package provenance

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// Inputs reads the files of builds, and caches them. It is not safe for concurrent use.
type Inputs struct {
	settings *settings.Settings
	byPath   map[string]*file
}

// New returns the inputs of a run.
func New(s *settings.Settings) *Inputs { return &Inputs{settings: s, byPath: map[string]*file{}} }

const (
	// maxMentions is the number of lines above which a search says nothing.
	maxMentions = 3
	// maxSources is the number of findings on one object whose lines are looked up, and of edits that count.
	maxSources = 100
	// maxClue is the length of the longest value that is searched for, and maxExcerpt that of the longest line that is shown.
	maxClue    = 512
	maxExcerpt = 80
)

// Leads say where to edit.
type Leads struct {
	// Sources has the lines of findings by their IDs.
	Sources map[string]*diagnosis.Source
	// Mentions are lines of patches and values that have what is rejected. If none is found, Inputs has the files that reach the object.
	Mentions []Mention
	Inputs   []string
	// Unset are the variables that Flux has replaced with an empty text, in a rejected object or in its values.
	Unset []string
}

// Mention is a line with a rejected value or field, or one that the change edits.
type Mention struct {
	diagnosis.Source
	// Text is what is rejected. It is empty if the line is only known to be edited, or if Helm names it.
	Text   string `json:"text"`
	IsEdit bool   `json:"edited,omitempty"`
}

// tracer finds the leads for one verdict.
type tracer struct {
	*assessment.Verdict
	*Inputs
	hidden *secrets.Values
	// own is the canonical path of the object's file, and chart that of its chart or "".
	own, chart string
	// built has each file that a failed build has read.
	built []string
	// inputs shape the object. They begin with its own document, and go on towards the entry point. above are the
	// kustomizations and units on that way, which can set names, labels and images for many objects.
	inputs, above []*node
	// subjects are the object, and the units and ConfigMaps with its values.
	subjects []deployment.Unit
	nodes    []*node // these begin with what has the last word
	// edits are empty unless there is a base, and the findings are new.
	edits []manifests.Place
	leads Leads
	// named has all lines that are found, also those that are too many to list.
	named []manifests.Place
}

// Trace returns the leads for a verdict on an object of a deployment.
func (in *Inputs) Trace(v *assessment.Verdict, d *deployment.Deployment) Leads {
	rejected := rejectedPart(v)
	if rejected == nil || v.Entry.Failure == nil && v.Entry.Document == nil {
		return Leads{}
	}
	builds := v.Builds
	if builds == nil {
		builds = d.Builds
	}
	t := in.newTracer(v, builds)
	if v.Effect != nil && !rejected.Existing {
		t.findEdits()
	}
	t.followFindings(rejected)
	t.followText(cmp.Or(rejected.Remaining, rejected.Response))
	isNamed := func(line manifests.Place) bool { return line == t.Place || slices.Contains(t.named, line) }
	if len(t.edits) <= maxMentions && !slices.ContainsFunc(t.edits, isNamed) {
		for _, edit := range t.edits {
			t.mention(Mention{Source: diagnosis.Source{Place: edit}, IsEdit: true})
		}
	}
	if builds == nil || rejected.Decision == cluster.Admitted {
		return Leads{Sources: t.leads.Sources, Mentions: t.leads.Mentions}
	}
	t.leads.Unset = slices.Compact(slices.Sorted(slices.Values(t.leads.Unset)))
	isNamedByTitle := v.Builds == nil && !t.isUnit()                                                           // as in "chart with values.yaml"
	isFound := slices.ContainsFunc(t.named, func(line manifests.Place) bool { return !isTemplate(line.File) }) // values may fill in a template
	for _, n := range t.inputs {
		if n.file != t.own && !isNamedByTitle && (!isFound || len(t.leads.Unset) > 0) {
			t.leads.Inputs = lists.AppendNew(t.leads.Inputs, in.settings.NameOf(n.file))
		}
	}
	return t.leads
}

// rejectedPart returns the verdict on the object or on its Pod that has a finding, or nil.
func rejectedPart(v *assessment.Verdict) *assessment.Verdict {
	switch {
	case v == nil || v.Operation == settings.Delete || v.Removal.Effect != "":
		return nil
	case v.Excepted:
	case v.Decision == cluster.Denied:
		return v
	case v.Decision == cluster.Undecided && slices.Contains([]cause.Cause{cause.BuildFailed, cause.Unreadable, cause.UnknownKind}, v.Cause):
		return v
	case v.Decision == cluster.Admitted && len(warningsWithFields(v)) > 0:
		return cmp.Or(rejectedPart(v.Pod), v)
	}
	return rejectedPart(v.Pod)
}

func warningsWithFields(v *assessment.Verdict) (found []diagnosis.Finding) {
	for _, warning := range v.ServerWarnings() {
		if f := diagnosis.OfWarning(warning, v.Entry.Document.Object.Object); len(f.Path) > 0 && !f.IsMissing {
			found = append(found, f)
		}
	}
	return found
}

func (in *Inputs) newTracer(v *assessment.Verdict, builds []deployment.Build) *tracer {
	t := &tracer{Verdict: v, Inputs: in, hidden: v.AllSecrets(), own: files.Canonical(v.File), leads: Leads{Sources: map[string]*diagnosis.Source{}}}
	if v.Entry.Failure != nil && len(builds) > 0 {
		t.built = slices.Clip(builds[0].Files)
	}
	for _, path := range append([]string{t.own}, t.built...) {
		if at := max(strings.LastIndex(path, "/templates/"), strings.LastIndex(path, "/Chart.yaml")); at >= 0 && t.chart == "" {
			t.chart = path[:at]
		}
	}
	if v.Entry.Failure == nil {
		t.leads.Unset = slices.Clone(v.Entry.Document.Unset)
	} else {
		t.leads.Unset = slices.Clone(v.Entry.Failure.Unset)
		t.built = lists.AppendNew(t.built, t.templates("*")...)
	}
	t.reach(builds)
	// A line of a Secret would confirm a guess.
	skips := func(n *node) bool {
		return n.isPatch() && v.Entry.Failure == nil && !t.isUnit() && !slices.ContainsFunc(t.subjects, n.isFor) || n.key == "secretGenerator" ||
			v.Kind != "Secret" && (n.key == "stringData" || n.key == "data" && n.parent.get("kind").value == "Secret" || n.get("target").get("kind").value == "Secret")
	}
	for _, n := range slices.Backward(slices.Concat(t.documents(t.templates("_*")...), t.above, t.inputs)) {
		t.nodes = append(t.nodes, n.all(skips)...)
	}
	return t
}

func (t *tracer) isUnit() bool { return deployment.IsUnit(t.GroupVersionKind().GroupKind()) }

// templates returns the chart's templates that match a pattern.
func (t *tracer) templates(pattern string) []string {
	paths, _ := filepath.Glob(filepath.Join(t.chart, "templates", pattern)) // Helm reports the error
	return lists.Filter(paths, func(string) bool { return t.chart != "" })
}

// findEdits notes the lines that differ from the base, as the cause of a new finding is mostly among them.
func (t *tracer) findEdits() {
	for _, n := range slices.Concat(t.inputs, t.above, t.documents(append(t.templates("_*"), t.built...)...)) {
		edits := t.read(n.file).edits()
		last := slices.MaxFunc(n.all(nil), func(a, b *node) int { return a.line - b.line }).line
		for at, _ := slices.BinarySearch(edits, n.line); at < len(edits) && edits[at] <= last+1 && len(t.edits) < maxSources; at++ {
			t.edits = lists.AppendNew(t.edits, t.placeOf(n.file, edits[at]))
		}
	}
}

func (t *tracer) isEdit(n *node) bool {
	return len(t.edits) > 0 && slices.Contains(t.read(n.file).edits(), n.line)
}

// followFindings sets the sources of findings. Further lines, and those for warnings, become mentions.
func (t *tracer) followFindings(rejected *assessment.Verdict) {
	findings := rejected.ShownFindings()
	shown := len(findings)
	switch {
	case rejected.Decision == cluster.Admitted:
		findings = slices.Concat(findings, warningsWithFields(rejected))
	case rejected.Cause == cause.UnknownKind && strings.Contains(rejected.Message, "mean "+t.Kind+" of"):
		findings = []diagnosis.Finding{{Path: diagnosis.Path{"apiVersion"}, Value: t.APIVersion}}
	case rejected.Cause == cause.UnknownKind:
		findings = []diagnosis.Finding{{Path: diagnosis.Path{"kind"}, Value: t.Kind}}
	case rejected.Remaining != nil:
		findings = slices.Concat(findings, rejected.Remaining.Findings)
	}
	for i, f := range findings[:min(len(findings), maxSources)] {
		var lines []Mention
		for _, suspect := range f.Suspects[:min(len(f.Suspects), maxSources)] {
			lines = append(lines, t.locate(suspect, rejected)...)
		}
		if len(lines) == 0 {
			lines = t.locate(f, rejected)
		}
		if i < shown && len(lines) > 0 {
			t.named = append(t.named, lines[0].Place)
			t.leads.Sources[f.ID] = &lines[0].Source
			if files.Same(lines[0].File, t.File) || f.Value == nil && !f.IsUndecodable() {
				lines = lines[1:]
			}
		}
		t.mention(lines...)
	}
}

// locate returns the lines of a finding on the object or on its Pod.
func (t *tracer) locate(f diagnosis.Finding, rejected *assessment.Verdict) []Mention {
	if len(f.Path) == 0 || rejected != t.Verdict && rejected.Kind != "Pod" {
		return nil
	}
	object := t.Entry.Document.Object.Object
	if rejected != t.Verdict {
		template := diagnosis.Path{"spec", "template"}
		if t.Kind == "CronJob" {
			template = append(diagnosis.Path{"spec", "jobTemplate"}, template...)
		}
		path, isMissing := f.Path.Translate(rejected.Entry.Document.Object.Object, template.In(object))
		f.Path = append(template, path...)
		f.IsMissing = f.IsMissing || isMissing
	}
	c := clue{Finding: f, object: object}
	if text := fmt.Sprint(diagnosis.Scalar(f.Path.In(object))); text != "<nil>" && f.Rule != diagnosis.UnknownField && len(text) <= maxClue && t.hidden.IsPublic(text) {
		c.value = text
	}
	lines, isSure := t.follow(c)
	if !isSure || len(t.edits) > 0 && !t.isPlain() && !slices.ContainsFunc(lines, t.isEdit) {
		found := t.search(c, min(len(lines), 1))
		if len(found) > 0 && (t.isEdit(found[0]) || !isSure && (len(t.edits) == 0 || len(t.edits) > maxMentions)) {
			lines = innermost(append(found, t.sourcesOf(found[0], nil, c)...), c)
		}
	}
	return t.marked(lines, c)
}

// isPlain reports whether no build has changed the object.
func (t *tracer) isPlain() bool { return t.BuiltFrom == "" && len(t.Chain) == 0 && t.chart == "" }

func (t *tracer) placeOf(path string, line int) manifests.Place {
	if path == t.own {
		return manifests.Place{File: t.File, Line: line}
	}
	return manifests.Place{File: t.settings.NameOf(path), Line: line}
}

// marked returns lines with their excerpts, or nil if there are too many to tell. If the change edits any, only those count.
func (t *tracer) marked(lines []*node, c clue) (mentions []Mention) {
	if edited := lists.Filter(lines, t.isEdit); len(edited) > 0 {
		lines = edited
	}
	for _, n := range lines {
		n, excerpt, word := n.excerpt(c)
		m := Mention{Source: diagnosis.Source{Place: t.placeOf(n.file, n.line)}}
		if t.hidden.IsPublic(word) {
			m.Text = word
		}
		if t.Kind != "Secret" && word != "" && len(excerpt) <= maxExcerpt && t.hidden.IsPublic(excerpt) && display.Printable(excerpt) == excerpt {
			m.Excerpt = excerpt
			m.Marked = word
		}
		mentions = lists.AppendNew(mentions, m)
	}
	if len(mentions) > maxMentions {
		return nil
	}
	return mentions
}

// excerpt returns the line to show for a node, its text, and the word to mark. The text has no other value than the
// finding's, as that could be a password.
func (n *node) excerpt(c clue) (line *node, text, word string) {
	switch name := n.get("name"); {
	case n.key == element && len(n.children) > 0 && name.value != "" && !isComputed(name.value):
		return name, name.lead + " " + name.written, name.value
	case n.key == element && len(n.children) > 0:
		n = n.children[0]
	case n.namedBy != nil && c.value == "":
		return n.namedBy, n.namedBy.lead + " " + n.namedBy.written, strings.Trim(n.key, element)
	}
	if c.Value != nil && c.value != "" && c.hasPart(n) || n.isAction() {
		return n, strings.TrimSpace(n.lead + " " + n.written), strings.Trim(n.written, `"'`)
	}
	return n, n.lead, strings.Trim(n.lead, `…-: "'`)
}

func (t *tracer) mention(lines ...Mention) {
	for _, line := range lines {
		t.named = append(t.named, line.Place)
		isListed := slices.ContainsFunc(t.leads.Mentions, func(m Mention) bool { return m.Place == line.Place })
		if !isListed && line.Place != t.Place && len(t.leads.Mentions) < maxMentions {
			t.leads.Mentions = append(t.leads.Mentions, line)
		}
	}
}
