package gitops

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// remover deletes objects if its unit prunes.
type remover struct{ prunes bool }

func (r remover) fate(verb string) Fate { return Fate{IsDeleted: r.prunes, Reason: verb} }

func (r remover) Prune(Leftover) Fate                    { return r.fate("prune") }
func (r remover) Finalize(Leftover) Fate                 { return r.fate("finalize") }
func (remover) AsUser(r cluster.Request) cluster.Request { return r }

func keyNamed(name string) Key { return Key{GroupKind: schema.GroupKind{Kind: "Unit"}, Name: name} }

// rolloutOf reads units such as "app parent=root after=db release", which are separated by commas.
func rolloutOf(text string) *rollout {
	e := &entry{checkout: &checkout{}, states: newStates(), existing: &existing{
		read: func(Key) (*manifests.Document, error) { return nil, nil }, cache: map[Key]lookup{},
	}}
	byName := map[string]*unit{}
	for description := range strings.SplitSeq(text, ", ") {
		words := strings.Fields(description)
		result := &Result{Remover: remover{true}, Deploy: func(context.Context, *deployer.Target) error { return nil }}
		u := &unit{Object: &Object{Key: keyNamed(words[0]), JSON: "{}"}, controller: &Controller{}, build: &build{Result: result}}
		for _, word := range words[1:] {
			switch key, value, _ := strings.Cut(word, "="); key {
			case "parent":
				u.parent = byName[value]
			case "after":
				u.DependsOn = append(u.DependsOn, keyNamed(value))
			case "release":
				u.controller.IsLate = true
				u.Release = value
			case "keeps":
				u.Remover = remover{}
			case "broken":
				u.Failures = Failed("broken").Failures
			case "to":
				u.Destination = value
			}
		}
		byName[words[0]] = u
		e.units = append(e.units, u)
		e.states.add(e, "", []Object{*u.Object})
	}
	o := newOrder(e)
	return &rollout{order: o, selected: o.sorted}
}

func namesOf(units []*unit) string {
	var names []string
	for _, u := range units {
		names = append(names, u.Key.Name)
	}
	return strings.Join(names, " ")
}

func TestStages(t *testing.T) {
	for units, want := range map[string]string{
		"a, b":                                   "a b |",
		"a after=b, b":                           "b a |",
		"a after=b, c, b parent=c":               "c b a |",
		"a release, b release":                   "| a b",
		"a release, b after=a":                   "| a; b |",
		"a release, b release after=a":           "| a; | b",
		"db, pg release parent=db, app after=db": "db | pg; app |",
	} {
		var got []string
		for _, s := range rolloutOf(units).stages(deployer.Target{}) {
			if len(s.inOrder)+len(s.atOnce) > 0 {
				got = append(got, strings.TrimSpace(namesOf(s.inOrder)+" | "+namesOf(s.atOnce)))
			}
		}
		if strings.Join(got, "; ") != want {
			t.Errorf("%s: got %q, want %q", units, got, want)
		}
	}
}

func TestDependenciesThatCannotHold(t *testing.T) {
	for units, want := range map[string]string{
		"a after=b, b":                    "",
		"a after=a":                       "dependsOn has a cycle, so it is never deployed: a > a",
		"a after=b, b after=c, c after=a": "dependsOn has a cycle, so it is never deployed: a > b > c > a",
		"a after=b, b after=c, c after=b": "",
		"a after=b":                       "it waits for Unit b, which nothing deploys. If the cluster has it, add it with --with FILE",
		"a after=b, c broken":             "it waits for Unit b, which is missing unless Unit c deploys it",
		"a after=${B}":                    "",
	} {
		r := rolloutOf(units)
		got := ""
		for _, failure := range r.failures[r.units[0]] {
			got += failure.Text
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", units, got, want)
		}
	}
}

func TestFateOfAnObjectThatLeavesItsUnit(t *testing.T) {
	const stays = "Unit app stays in the cluster"
	for name, c := range map[string]struct {
		old, current string
		want         Fate
	}{
		"the unit prunes":                 {"app", "app", Deleted("prune")},
		"the new version decides":         {"app", "app keeps", Kept("prune")},
		"a broken unit may still have it": {"app", "app broken", Fate{}},
		"the unit moves":                  {"app", "app to=other", Kept("Unit app now deploys to another cluster")},
		"the release is renamed":          {"app release=a", "app release=b keeps", Deleted("finalize")},
		"the parent deletes the unit":     {"root, app parent=root", "root", Deleted("finalize")},
		"which keeps its objects":         {"root, app parent=root keeps", "root", Kept("finalize")},
		"the parent keeps the unit":       {"root, app parent=root", "root keeps", Kept(stays + ". Deleting it would delete this object, too")},
		"both keep":                       {"root, app parent=root keeps", "root keeps", Kept(stays)},
		"the parent is broken":            {"root, app parent=root", "root broken", Fate{}},
		"deletions cascade":               {"root, mid parent=root, app parent=mid", "root", Deleted("finalize")},
		"nothing deletes an entry point":  {"root, app", "root", Kept(stays + ". Deleting it would delete this object, too")},
	} {
		transition := &Transition{old: rolloutOf(c.old), current: rolloutOf(c.current), fates: map[*unit]Fate{}}
		app := transition.old.units[len(transition.old.units)-1]
		if got, _ := transition.fateOf(Leftover{}, app); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestWhichSourceIsTheCheckout(t *testing.T) {
	for _, c := range []struct {
		url, branch string
		// found is the number of the source's paths that the checkout has.
		found    int
		isListed bool
		want     bool
	}{
		{url: "https://git.example/Team/Repo.git", want: true},
		{url: "git@git.example:team/repo", branch: "refs/heads/main", want: true},
		{url: "ssh://git@mirror.example:22/team/repo/", want: true},
		{url: "https://git.example/team/repo", branch: "v1.0.0"},
		{url: "https://git.example/other/repo"},
		{url: "https://git.example/other/repo", found: 1, want: true},
		{url: "https://git.example/other/name", found: 1},
		{url: "https://git.example/other/name", found: 2, want: true},
		{url: "https://git.example/other/repo", found: 2, isListed: true},
	} {
		own := &checkout{ids: []string{"team/repo"}, branches: []string{"", "main"}, isListed: c.isListed}
		s := &state{entry: &entry{checkout: own}, all: newStates()}
		for i := range c.found {
			s.all.found.Insert(location{repositoryID(c.url), fmt.Sprint(i)})
		}
		if got := s.isCheckout(c.url, c.branch); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
