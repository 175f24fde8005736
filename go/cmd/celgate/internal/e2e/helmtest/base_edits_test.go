package helmtest

import (
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
)

// pair is two commits of a repository.
type pair struct {
	theme      string
	namespaces []string
	old, new   *commit
	edits      []string
}

// generatePair makes the edit of a theme, and mostly some random ones. The themes take turns. In their first round nothing
// interferes with them, so that a short run has all classes.
func generatePair(seed uint64, n int) *pair {
	round := n / len(themes)
	theme := themes[n%len(themes)]
	r := newRepository(pairtest.NewGenerator(seed, n), theme.formats[(n%len(themes)+round)%len(theme.formats)])
	for _, policy := range pairPolicies {
		r.policies[policy.name] = round > 0 && r.OneIn(4)
	}
	finish := theme.prepare(r, r.sources[0])
	if s := r.sources[0]; s.format != chartFormat && r.OneIn(12) {
		r.addFillers(s)
	}
	p := &pair{theme: theme.name, namespaces: r.namespaces, old: r.commit()}
	finish()
	edit := func(i int, s *source, it *item) {
		edits[i].apply(r, s, it)
		p.edits = append(p.edits, edits[i].name)
	}
	if round == 0 {
		edit(n%len(edits), r.sources[0], r.sources[0].items[0])
	} else {
		for range r.IntN(6) {
			s := oneOf(r, r.sources...)
			edit(max(0, r.IntN(len(edits)+6)-6), s, oneOf(r, s.items...))
		}
	}
	p.new = r.commit()
	return p
}

// addFillers makes a deployment so large that celgate checks only its changed objects.
func (r *repository) addFillers(s *source) {
	s.fillers = ""
	for range 100 {
		s.fillers += manifest("v1", "Secret", r.NewName(), "", "")
	}
}

// remove leaves the last object, as kubectl refuses an empty directory.
func (s *source) remove(it *item) {
	if len(s.items) > 1 {
		s.items = slices.DeleteFunc(s.items, func(other *item) bool { return other == it })
	}
}

// edits fit each repository. The first is the most frequent.
var edits = []struct {
	name  string
	apply func(*repository, *source, *item)
}{
	{"field", func(r *repository, _ *source, it *item) { it.ChooseAgain(r.Rand) }},
	{"object added", func(r *repository, s *source, _ *item) { r.addAny(s) }},
	{"object removed", func(_ *repository, s *source, it *item) { s.remove(it) }},
	{"object renamed", func(r *repository, _ *source, it *item) { it.name = r.NewName() }},
	{"object moved to a new file", func(r *repository, _ *source, it *item) { it.file = r.NewName() + ".yaml" }},
	{"values or overlay", func(r *repository, s *source, _ *item) { oneOf(r, s.targets...).ChooseAgain(r.Rand) }},
	{"files moved", func(_ *repository, s *source, _ *item) {
		for _, it := range s.items {
			it.file = "moved/" + it.file
		}
	}},
}

var (
	byKubectl = []string{plainFormat, overlayFormat}
	byHelm    = []string{chartFormat}
)

// preparation completes the first commit, and returns the edit for the second.
type preparation func(*repository, *source) func()

// themes are the edits that need a preparation, or that must be rare.
var themes = []struct {
	name    string
	formats []string
	prepare preparation
}{
	{"pod-template", formats, changing(deploymentPattern, "1", "2")},
	{"immutable-field", formats, changing(deploymentPattern, "app: a", "part: b")},
	{"field-removed", formats, changing(deploymentPattern, "env: [{name: A, value: a}, {name: B, value: b}]", "env: [{name: B, value: c}]")},
	{"update-policy", formats, under("fixed-tier", changing(claimPattern, "tier: web", ""))},
	{"mutating-policy", formats, under("owner", changing(configMapPattern, "tier: web", ""))},
	{"delete-policy", byHelm, under("protected", removing(configMapPattern, "tier: protected", "note: b"))},
	{"claim-removed", byHelm, removing(claimPattern, "tier: web", "note: b")},
	{"kept-object-removed", byHelm, removing(claimPattern, "helm.sh/resource-policy: keep")},
	{"hook", byHelm, func(r *repository, s *source) func() {
		r.add(s, randomPattern)
		it := r.add(s, oneOf(r, hookPatterns...), before, "before-hook-creation", "1")
		return func() { it.Choose("2") }
	}},
	{"old-self", formats, func(r *repository, s *source) func() {
		r.addCRD()
		return changing(widgetPattern, "2", "1")(r, s)
	}},
	{"crd", formats, func(r *repository, _ *source) func() {
		r.addCRD()
		return func() { r.crd.ChooseAgain(r.Rand) }
	}},
	{"node-port", formats, func(r *repository, s *source) func() {
		s.targets = s.targets[:1]
		it := r.add(s, nodePortPattern)
		return func() { it.name = r.NewName() }
	}},
	{"policy-added", formats, func(r *repository, s *source) func() {
		r.add(s, configMapPattern, "tier: legacy")
		r.policies["no-legacy"] = false
		return func() {
			r.policies["no-legacy"] = true
			r.policies[oneOf(r, pairPolicies...).name] = true
		}
	}},
	{"old-finding", byKubectl, func(r *repository, s *source) func() {
		it := r.add(s, deploymentPattern, "!replica: 2,", "1")
		r.addFillers(s)
		return func() { it.Choose("2") }
	}},
	{"apply-method", formats, func(r *repository, s *source) func() {
		return func() {
			r.serverSide = !r.serverSide
			s.targets[0].clientSide = !s.targets[0].clientSide
		}
	}},
	{"namespace", formats, func(r *repository, s *source) func() {
		s.targets = s.targets[:1]
		return func() { s.targets[0].namespace = r.namespaces[1] }
	}},
	{"directory-renamed", formats, func(r *repository, s *source) func() {
		return func() { s.dir = r.NewName() }
	}},
	{"deployment-renamed", []string{overlayFormat, chartFormat}, func(r *repository, s *source) func() {
		return func() { s.targets[0].name = r.NewName() }
	}},
	{"deployment-replaced", formats, func(r *repository, _ *source) func() {
		return func() {
			r.sources = r.sources[1:]
			r.addSource(oneOf(r, overlayFormat, chartFormat))
		}
	}},
	{"object-moved", byKubectl, func(r *repository, s *source) func() {
		it := r.add(s, deploymentPattern)
		other := r.addSource(oneOf(r, overlayFormat, chartFormat))
		return func() {
			s.remove(it)
			other.items = append(other.items, it)
		}
	}},
	{"values", byHelm, func(r *repository, s *source) func() {
		r.add(s, deploymentPattern, "VALUE")
		s.targets[0].Choose("3")
		return func() { s.targets[0].Choose("4") }
	}},
}

func changing(pattern, from, to string) preparation {
	return func(r *repository, s *source) func() {
		it := r.add(s, pattern, from)
		return func() { it.Choose(to) }
	}
}

func removing(pattern string, chosen ...string) preparation {
	return func(r *repository, s *source) func() {
		it := r.add(s, pattern, chosen...)
		return func() { s.remove(it) }
	}
}

func under(policy string, prepare preparation) preparation {
	return func(r *repository, s *source) func() {
		r.policies[policy] = true
		return prepare(r, s)
	}
}
