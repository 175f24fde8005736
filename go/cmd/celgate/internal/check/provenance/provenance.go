// Package provenance leads from a finding to the line to edit. Neither Helm nor kustomize tells where a value comes
// from. So it selects the files that reach the object (reach.go), follows the field's path in them (fields.go),
// searches them for what was rejected (search.go), and looks at the lines that the change edits (edits.go).
package provenance

import (
	"cmp"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// Inputs reads the files of builds, and caches them. It is not safe for concurrent use.
type Inputs struct {
	settings *settings.Settings
	byPath   map[string]*file
}

// New returns the inputs of a run.
func New(s *settings.Settings) *Inputs { return &Inputs{settings: s, byPath: map[string]*file{}} }

// maxMentions is the number of lines above which a search says nothing.
const maxMentions = 3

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

// maxSources is the number of findings on one object whose lines are looked up.
const maxSources = 100

// tracer finds the leads for one verdict.
type tracer struct {
	*assessment.Verdict
	*reach
	hidden *secrets.Values
	// edits are nil unless there is a base, and the findings are new.
	edits map[manifests.Place]bool
	leads Leads
	// isFound is true once a line has what is rejected. isEdited is true if the change edits such a line.
	isFound, isEdited bool
}

// Trace returns the leads for a verdict on an object of a deployment.
func (in *Inputs) Trace(v *assessment.Verdict, d *deployment.Deployment) Leads {
	rejected := rejectedPart(v)
	if rejected == nil {
		return Leads{}
	}
	builds := v.Builds
	if builds == nil {
		builds = d.Builds
	}
	t := &tracer{Verdict: v, reach: in.reach(v, builds), hidden: v.AllSecrets()}
	t.leads.Sources = map[string]*diagnosis.Source{}
	if v.Effect != nil && !rejected.Existing {
		t.edits = t.findEdits()
	}
	t.followFindings(rejected)
	t.followText(cmp.Or(rejected.Remaining, rejected.Response))
	t.mentionEdits()
	if builds == nil || rejected.Decision == cluster.Admitted {
		return t.leads
	}
	t.leads.Unset = slices.Compact(slices.Sorted(slices.Values(t.unset)))
	isNamedByTitle := v.Builds == nil && !deployment.IsUnit(v.GroupVersionKind().GroupKind()) // as in "chart with values.yaml"
	if !isNamedByTitle && (!t.isFound || len(t.leads.Unset) > 0) {
		for _, path := range t.paths[1:] {
			t.leads.Inputs = append(t.leads.Inputs, in.settings.NameOf(path))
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
	case v.Decision == cluster.Undecided && (v.Cause == cause.BuildFailed || v.Cause == cause.Unreadable):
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

// followFindings sets the sources of findings. The lines for warnings and for suspects become mentions.
func (t *tracer) followFindings(rejected *assessment.Verdict) {
	follow := func(f diagnosis.Finding) *Mention {
		if rejected != t.Verdict {
			f = t.inWorkload(f, rejected.Response)
		}
		return t.follow(f)
	}
	findings := rejected.ShownFindings()
	var others []diagnosis.Finding
	if rejected.Decision == cluster.Admitted {
		others = warningsWithFields(rejected)
	} else if rejected.Remaining != nil {
		others = rejected.Remaining.Findings
	}
	for _, f := range findings[:min(len(findings), maxSources)] {
		others = slices.Concat(others, f.Suspects)
		if line := follow(f); line != nil {
			t.leads.Sources[f.ID] = &line.Source
			if !files.Same(line.File, t.File) && (f.Value != nil || f.IsUndecodable()) {
				t.mention(*line)
			}
		}
	}
	for _, f := range others[:min(len(others), maxSources)] {
		if line := follow(f); line != nil {
			t.mention(*line)
		}
	}
}

// follow returns the line of a finding, or nil. If several lines may be it, it mentions them.
func (t *tracer) follow(f diagnosis.Finding) *Mention {
	if len(f.Path) == 0 {
		return nil
	}
	c := t.clueOf(f)
	if name := objectdiff.Name(f.Path.In(t.Entry.Document.Object.Object)); name != "" && f.Path.EndsWithIndex() {
		c = t.clueOf(diagnosis.Finding{Path: append(slices.Clip(f.Path), "name"), Value: name})
	}
	var lines []Mention
	exact := t.sourceOfField(f)
	if exact == nil || len(t.edits) > 0 && !t.isEdit(exact.Place) && !t.isPlain() {
		lines = t.locate(c)
	}
	if exact != nil && (len(lines) != 1 || !t.isEdit(lines[0].Place)) {
		lines = []Mention{{Source: *exact, Text: c.shown}}
	}
	if len(lines) != 1 {
		t.mention(lines...)
		return nil
	}
	t.note(lines[0].Place)
	return &lines[0]
}

// isPlain reports whether no build has changed the object.
func (t *tracer) isPlain() bool { return t.BuiltFrom == "" && len(t.Chain) == 0 }

func (t *tracer) note(line manifests.Place) {
	isTemplate := line.File == t.File && t.Entry.Document != nil && t.Entry.Document.Rendered // values may fill it in
	t.isFound = t.isFound || !isTemplate
	t.isEdited = t.isEdited || t.isEdit(line)
}

func (t *tracer) mention(lines ...Mention) {
	for _, line := range lines {
		t.note(line.Place)
		isListed := slices.ContainsFunc(t.leads.Mentions, func(m Mention) bool { return m.Place == line.Place })
		if !isListed && line.Place != t.Place && len(t.leads.Mentions) < maxMentions {
			t.leads.Mentions = append(t.leads.Mentions, line)
		}
	}
}
