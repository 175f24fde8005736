// Package provenance leads from a finding to the values and patches that may have caused it. Neither Helm nor kustomize tells
// where a value comes from, so it selects the files that reach the object, and searches them for what was rejected.
package provenance

import (
	"cmp"
	"regexp"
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

// maxSources is the number of findings on one object whose lines are looked up.
const maxSources = 100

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

// Mention is a line with a rejected value or field.
type Mention struct {
	diagnosis.Source
	Text string `json:"text"`
}

// tracer finds the leads for one verdict.
type tracer struct {
	*assessment.Verdict
	*reach
	hidden  *secrets.Values
	sources map[string]*diagnosis.Source
	// mentions also has the lines of the object's own file.
	mentions []Mention
}

// Trace returns the leads for a verdict on an object of a deployment.
func (in *Inputs) Trace(v *assessment.Verdict, d *deployment.Deployment) (leads Leads) {
	rejected := rejectedPart(v)
	if rejected == nil {
		return leads
	}
	builds := v.Builds
	if builds == nil {
		builds = d.Builds
	}
	t := &tracer{Verdict: v, reach: in.reach(v, builds), hidden: v.AllSecrets(), sources: map[string]*diagnosis.Source{}}
	t.followFindings(rejected)
	leads.Sources = t.sources
	if builds == nil {
		return leads
	}
	clues := cluesInText(cmp.Or(rejected.Remaining, rejected.Response))
	for _, c := range clues[:min(len(clues), maxClues)] {
		t.mention(c, t.locate(c)...)
	}
	leads.Mentions = t.mentionsElsewhere()
	if rejected.Decision == cluster.Admitted {
		return leads
	}
	leads.Unset = slices.Compact(slices.Sorted(slices.Values(t.unset)))
	isNamedByTitle := v.Builds == nil && !deployment.IsUnit(v.GroupVersionKind().GroupKind()) // as in "chart with values.yaml"
	if isNamedByTitle || len(t.mentions) > 0 && len(leads.Unset) == 0 {
		return leads
	}
	for _, path := range t.paths[1:] {
		leads.Inputs = append(leads.Inputs, in.settings.NameOf(path))
	}
	return leads
}

// rejectedPart returns the verdict on the object or on its Pod that has a finding, or nil.
func rejectedPart(v *assessment.Verdict) *assessment.Verdict {
	switch {
	case v == nil || v.Operation == settings.Delete:
		return nil
	case v.Excepted:
	case v.Decision == cluster.Denied, v.Decision == cluster.Undecided && v.Cause == cause.BuildFailed:
		return v
	case v.Decision == cluster.Admitted && slices.ContainsFunc(v.Warnings, unknownField.MatchString):
		return cmp.Or(rejectedPart(v.Pod), v)
	}
	return rejectedPart(v.Pod)
}

// followFindings sets the sources. A search for the text of a finding counts if that has only one result.
func (t *tracer) followFindings(rejected *assessment.Verdict) {
	findings := rejected.ShownFindings()
	follow := func(f diagnosis.Finding) *diagnosis.Source {
		if rejected != t.Verdict {
			f = t.inWorkload(f, rejected.Response)
		}
		source := t.sourceOfField(f)
		for _, c := range cluesOf(f) {
			if source != nil {
				t.mention(c, *source)
			} else if found := t.mention(c, t.locate(c)...); len(found) == 1 {
				source = &found[0]
			}
		}
		return source
	}
	for _, f := range findings[:min(len(findings), maxSources)] {
		t.sources[f.ID] = follow(f)
		for _, suspect := range f.Suspects[:min(len(f.Suspects), maxClues)] {
			follow(suspect)
		}
	}
}

// mention adds the lines that have a clue, unless that may be a secret, and returns them.
func (t *tracer) mention(c clue, sources ...diagnosis.Source) []diagnosis.Source {
	for _, source := range sources {
		if t.isPublic(c) {
			t.mentions = append(t.mentions, Mention{source, c.word()})
		}
	}
	return sources
}

func (t *tracer) isPublic(c clue) bool {
	text := c.field + " " + c.value
	return len(text) <= maxClueBytes && t.hidden.IsPublic(text)
}

// mentionsElsewhere returns the first mentions outside the object's own file.
func (t *tracer) mentionsElsewhere() (shown []Mention) {
	for _, mention := range t.mentions {
		isListed := slices.ContainsFunc(shown, func(m Mention) bool { return m.Place == mention.Place })
		// The file of a failed unit can have its values, far from the line of the finding.
		isElsewhere := !files.Same(mention.File, t.File) || t.Entry.Failure != nil && mention.Line > t.Line
		if !isListed && isElsewhere && len(shown) < maxMentions {
			shown = append(shown, mention)
		}
	}
	return shown
}

// locate returns the lines that have a clue, or nil if there are too many to tell.
func (t *tracer) locate(c clue) []diagnosis.Source {
	if !t.isPublic(c) {
		return nil
	}
	for _, pattern := range c.patterns() {
		own := t.search(t.paths[:1], pattern, c.word())
		others := t.search(t.paths[1:], pattern, c.word())
		if len(own)+len(others) == 0 && c.isDistinctive() {
			others = t.search(t.above, pattern, c.word())
		}
		if len(others) > maxMentions {
			return nil
		}
		if len(own)+len(others) > 0 {
			return append(own, others...)
		}
	}
	return nil
}

// search returns the matching lines that have a word. It stops soon after maxMentions.
func (t *tracer) search(paths []string, pattern *regexp.Regexp, word string) (found []diagnosis.Source) {
	for _, path := range paths {
		f := t.read(path)
		if !strings.Contains(f.text, word) || f.mayHaveSecrets() { // a mention would confirm a guess
			continue
		}
		for i, line := range f.lines() {
			if len(found) <= maxMentions && strings.Contains(line, word) && pattern.MatchString(line) {
				source := diagnosis.Source{Place: manifests.Place{File: t.settings.NameOf(path), Line: i + 1}}
				mark(&source, line, word, t.hidden)
				found = append(found, source)
			}
		}
	}
	return found
}
