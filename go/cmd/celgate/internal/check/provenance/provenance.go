// Package provenance leads from a finding to the values and patches that may have caused it. Neither Helm nor kustomize tells
// where a value comes from, so it selects the files that reach the object, and searches them for what was rejected.
package provenance

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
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

// Trace sets Mentions, Inputs and Unset if a verdict of a deployment has a finding.
func (in *Inputs) Trace(v *cluster.Verdict, d *deployment.Deployment) {
	builds := v.Builds
	if builds == nil {
		builds = d.Builds
	}
	rejected := rejectedPart(v)
	if builds == nil || rejected == nil {
		return
	}
	r := in.reach(v, builds)
	isFound := false
	for _, c := range cluesOf(rejected) {
		for _, place := range in.locate(c, r) {
			isFound = true
			isListed := slices.ContainsFunc(v.Mentions, func(m cluster.Mention) bool { return m.Place == place })
			if !isListed && !files.Same(place.File, v.File) && len(v.Mentions) < maxMentions {
				v.Mentions = append(v.Mentions, cluster.Mention{Place: place, Text: c.word()})
			}
		}
	}
	if rejected.Decision == cluster.Admitted {
		return
	}
	v.Unset = slices.Compact(slices.Sorted(slices.Values(r.unset)))
	isNamedByTitle := v.Builds == nil && !deployment.IsUnit(v.GroupVersionKind().GroupKind()) // as in "chart with values.yaml"
	if isNamedByTitle || isFound && len(v.Unset) == 0 {
		return
	}
	for _, path := range r.paths[1:] {
		v.Inputs = append(v.Inputs, in.settings.NameOf(path))
	}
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
func (in *Inputs) locate(c clue, r *reach) []manifests.Place {
	for _, pattern := range c.patterns() {
		own := in.search(r.paths[:1], pattern, c.word())
		others := in.search(r.paths[1:], pattern, c.word())
		if len(own)+len(others) == 0 && c.isDistinctive() {
			others = in.search(r.above, pattern, c.word())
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
func (in *Inputs) search(paths []string, pattern *regexp.Regexp, word string) (found []manifests.Place) {
	for _, path := range paths {
		f := in.read(path)
		if !strings.Contains(f.text, word) || f.mayHaveSecrets() { // a mention would confirm a guess
			continue
		}
		for i, line := range strings.Split(f.text, "\n") {
			if len(found) <= maxMentions && strings.Contains(line, word) && pattern.MatchString(line) {
				found = append(found, manifests.Place{File: in.settings.NameOf(path), Line: i + 1})
			}
		}
	}
	return found
}
