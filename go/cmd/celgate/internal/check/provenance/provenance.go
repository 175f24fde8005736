// Package provenance leads from a finding to the values and patches that may have caused it. Neither Helm nor kustomize tells
// where a value comes from, so it selects the files that reach the object, and searches them for what was rejected.
package provenance

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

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

// Trace sets the sources of a verdict's findings. For an object that is built, it also sets Mentions, Inputs and Unset.
func (in *Inputs) Trace(v *cluster.Verdict, d *deployment.Deployment) {
	builds := v.Builds
	if builds == nil {
		builds = d.Builds
	}
	rejected := rejectedPart(v)
	if rejected == nil {
		return
	}
	r := in.reach(v, builds)
	for i := range min(len(v.Findings), maxSources) {
		v.Findings[i].Source = in.sourceOf(v, &v.Findings[i], r)
	}
	if builds == nil {
		return
	}
	mentions := in.mentionsOf(rejected, r)
	for _, mention := range mentions {
		isListed := slices.ContainsFunc(v.Mentions, func(m cluster.Mention) bool { return m.Place == mention.Place })
		// The file of a failed unit can have its values, far from the line of the finding.
		isElsewhere := !files.Same(mention.File, v.File) || v.Entry.Failure != nil && mention.Line > v.Line
		if !isListed && isElsewhere && len(v.Mentions) < maxMentions {
			v.Mentions = append(v.Mentions, mention)
		}
	}
	if rejected.Decision == cluster.Admitted {
		return
	}
	v.Unset = slices.Compact(slices.Sorted(slices.Values(r.unset)))
	isNamedByTitle := v.Builds == nil && !deployment.IsUnit(v.GroupVersionKind().GroupKind()) // as in "chart with values.yaml"
	if isNamedByTitle || len(mentions) > 0 && len(v.Unset) == 0 {
		return
	}
	for _, path := range r.paths[1:] {
		v.Inputs = append(v.Inputs, in.settings.NameOf(path))
	}
}

// mentionsOf returns the lines that have what is rejected. It does not search for a finding whose line is known.
func (in *Inputs) mentionsOf(rejected *cluster.Verdict, r *reach) (mentions []cluster.Mention) {
	for _, c := range cluesOf(rejected) {
		var sources []diagnosis.Source
		if c.source != nil {
			sources = append(sources, *c.source)
		} else {
			sources = in.locate(c, r, rejected.Secrets)
		}
		for _, source := range sources {
			mentions = append(mentions, cluster.Mention{Source: source, Text: c.word()})
		}
	}
	return mentions
}

// sourceOf returns the line to edit for a finding, or nil. A search for its text counts if that has only one result.
func (in *Inputs) sourceOf(v *cluster.Verdict, f *diagnosis.Finding, r *reach) *diagnosis.Source {
	if source := in.sourceOfField(v, f, r.paths); source != nil {
		return source
	}
	for _, c := range withoutSecrets(cluesOfFindings(*f), v.Secrets) {
		if found := in.locate(c, r, v.Secrets); len(found) == 1 {
			return &found[0]
		}
	}
	return nil
}

// rejectedPart returns the verdict on the object or on its Pod that has a finding, or nil.
func rejectedPart(v *cluster.Verdict) *cluster.Verdict {
	switch {
	case v == nil || v.Operation == settings.Delete:
		return nil
	case v.Excepted:
	case v.Decision == cluster.Denied, v.Decision == cluster.Undecided && v.Cause == cause.BuildFailed:
		return cmp.Or(v.Remaining, v)
	case v.Decision == cluster.Admitted && slices.ContainsFunc(v.Warnings, unknownField.MatchString):
		return cmp.Or(rejectedPart(v.Pod), v)
	}
	return rejectedPart(v.Pod)
}

// locate returns the lines that have a clue, or nil if there are too many to tell.
func (in *Inputs) locate(c clue, r *reach, hidden *secrets.Values) []diagnosis.Source {
	for _, pattern := range c.patterns() {
		own := in.search(r.paths[:1], pattern, c.word(), hidden)
		others := in.search(r.paths[1:], pattern, c.word(), hidden)
		if len(own)+len(others) == 0 && c.isDistinctive() {
			others = in.search(r.above, pattern, c.word(), hidden)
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
func (in *Inputs) search(paths []string, pattern *regexp.Regexp, word string, hidden *secrets.Values) (found []diagnosis.Source) {
	for _, path := range paths {
		f := in.read(path)
		if !strings.Contains(f.text, word) || f.mayHaveSecrets() { // a mention would confirm a guess
			continue
		}
		for i, line := range f.lines() {
			if len(found) <= maxMentions && strings.Contains(line, word) && pattern.MatchString(line) {
				source := diagnosis.Source{Place: manifests.Place{File: in.settings.NameOf(path), Line: i + 1}}
				mark(&source, line, word, hidden)
				found = append(found, source)
			}
		}
	}
	return found
}
