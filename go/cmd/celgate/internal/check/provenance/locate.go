package provenance

import (
	"fmt"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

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
			suspect.Failure = f.Failure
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
	c := t.clueOf(f, rejected)
	lines, isSure := t.follow(c)
	missesEdits := len(t.edits) > 0 && !t.isPlain() && !slices.ContainsFunc(lines, t.isEdit)
	if !isSure || missesEdits {
		found := t.search(c, min(len(lines), 1))
		if len(found) == 0 && !isSure {
			found = t.onlyInputWith(c)
		}
		hasFewEdits := len(t.edits) > 0 && len(t.edits) <= maxMentions // they are a better guess than a search
		if len(found) > 0 && (t.isEdit(found[0]) || !isSure && !hasFewEdits) {
			lines = innermost(append(found, t.sourcesOf(found[0], nil, c)...), c)
		}
	}
	if f.Failure != nil {
		lines = t.withSwitches(lines)
	}
	return t.marked(lines, c)
}

// clueOf returns the clue for a finding. A field of a workload's Pod becomes that of the workload's template.
func (t *tracer) clueOf(f diagnosis.Finding, rejected *assessment.Verdict) clue {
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
	scalar := diagnosis.Scalar(f.Path.In(object))
	if scalar == nil || f.Rule == diagnosis.UnknownField {
		return c
	}
	if text := fmt.Sprint(scalar); len(text) <= maxClue && t.hidden.IsPublic(text) {
		c.value = text
	}
	return c
}
