package gitops

import (
	"context"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Another entry matters to the checked paths in two ways: it may deploy their files, and their units may refer to its
// objects. If the checked paths are entry points, the files as they are written usually rule out both. This file finds the
// entries that a search can then leave out, and tests afterwards whether that was right.

// focus says what a search leaves out.
type focus struct {
	// own has the points of the checked entries.
	own []point
	// rivals have a unit with the name of an own one, so they are for other clusters. neighbours only seem to be, as they
	// lie beside an own point or the settings list them separately.
	rivals, neighbours []point
	// ofRivals has what the files of the rivals mention, directly or not.
	ofRivals []mention
}

// narrow sets the focus, and returns the entries and candidates that remain. It reports false if all are needed.
func (s *search) narrow(ctx context.Context, listed []*entry, candidates []point) (_ []*entry, _ []point, ok bool) {
	isChecked := func(p point) bool { return s.isChecked(p.path) }
	isOwn := func(e *entry) bool { return slices.ContainsFunc(e.points, isChecked) }
	s.own = lists.Filter(candidates, isChecked)
	for _, e := range lists.Filter(listed, isOwn) {
		s.own = append(s.own, e.points...)
	}
	if s.whole == s.Workspace || !s.hasEachCheckedPath(s.own) || s.isReachedFromOutside() {
		return nil, nil, false
	}
	keys := sets.New(lists.Map(s.writtenUnits(ctx, s.own), func(o Object) Key { return o.Key })...)
	isNeeded := func(points []point, isListedApart bool) bool {
		switch units := s.writtenUnits(ctx, points); {
		case slices.ContainsFunc(units, func(o Object) bool { return keys.Has(o.Key) }):
			s.rivals = append(s.rivals, points...)
		case isListedApart || slices.ContainsFunc(points, s.isBesideOwn) && !slices.ContainsFunc(units, mayDeployRoot):
			s.neighbours = append(s.neighbours, points...)
		default:
			return true
		}
		return false
	}
	isListed := slices.ContainsFunc(listed, isOwn)
	listed = lists.Filter(listed, func(e *entry) bool { return isOwn(e) || isNeeded(e.points, isListed) })
	candidates = lists.Filter(candidates, func(p point) bool {
		isWithOwn := slices.ContainsFunc(s.own, func(own point) bool { return own.dir() == p.dir() })
		return isChecked(p) || isWithOwn || !s.isLeftOut(p) && isNeeded(s.entryAt(p).points, false)
	})
	s.collectMentionsOfRivals()
	return listed, candidates, true
}

func (s *search) hasEachCheckedPath(points []point) bool {
	return !slices.ContainsFunc(s.checked, func(path string) bool {
		return !slices.ContainsFunc(points, func(p point) bool { return files.Within(path, p.path) })
	})
}

func anyHas(points []point, path string) bool {
	return slices.ContainsFunc(points, func(p point) bool { return files.Within(p.path, path) })
}

func (s *search) isOutside(path string) bool { return !s.isChecked(path) && !anyHas(s.own, path) }

func (s *search) leadsInside(m mention) bool {
	return s.isOutside(m.file) && slices.ContainsFunc(s.checked, m.overlaps)
}

// isReachedFromOutside reports whether another file names a checked path, lists a checked file or is a symlink to one.
func (s *search) isReachedFromOutside() bool {
	set := s.whole.Kustomizations()
	for _, k := range set.All {
		if s.isOutside(k.Path) && slices.ContainsFunc(set.FilesOf(k), s.isChecked) {
			return true
		}
	}
	isLink := func(path string) bool { return s.isOutside(path) && s.isChecked(files.Canonical(path)) }
	return slices.ContainsFunc(s.mentions(), func(m mention) bool { return !m.isPattern && s.leadsInside(m) }) ||
		slices.ContainsFunc(s.whole.Repository.Below(s.Settings.Scope), isLink)
}

// writtenUnits returns the units of some points without a build, so without patches. A chart has none.
func (s *search) writtenUnits(ctx context.Context, points []point) (units []Object) {
	set := s.whole.Kustomizations()
	for _, p := range lists.Filter(points, func(p point) bool { return p.release == nil }) {
		paths := []string{p.path}
		if !p.isFile() {
			paths = set.FilesOf(set.At(p.path))
		}
		for _, path := range lists.Filter(paths, func(path string) bool { return len(s.mentionedIn(s.Settings.Files, path)) > 0 }) {
			units = append(units, s.read(ctx, s.whole, point{path: path, file: path}, s.Settings.Variables)...)
		}
	}
	return lists.Filter(units, func(o Object) bool { return s.controllerOf(o.Key.GroupKind) != nil })
}

func (s *search) isBesideOwn(p point) bool {
	parentOf := func(p point) string { return filepath.Dir(strings.TrimSuffix(p.dir(), separator+"flux-system")) }
	return slices.ContainsFunc(s.own, func(own point) bool { return parentOf(own) == parentOf(p) })
}

var (
	recursiveSource = regexp.MustCompile(`"kind":"GitRepository"|"recurse":true`)
	rootPath        = regexp.MustCompile(`"path":"[./]*"`)
)

// mayDeployRoot reports whether a unit may deploy all files of the repository, which is no mention.
func mayDeployRoot(o Object) bool {
	lacksPath := !strings.Contains(o.JSON, `"path":`) && !strings.Contains(o.JSON, `"chart":`)
	return recursiveSource.MatchString(o.JSON) && (lacksPath || rootPath.MatchString(o.JSON))
}

// isLeftOut reports whether a point belongs to an entry that is not followed, or is probably deployed by a unit.
func (s *search) isLeftOut(p point) bool {
	isNamed := func(m mention) bool {
		return m.isLikely && m.covers(p.path) && !m.covers(s.Settings.Root) && !files.Within(p.path, m.file)
	}
	return s.own != nil && !s.isChecked(p.path) && (anyHas(s.rivals, p.path) || anyHas(s.neighbours, p.path) || slices.ContainsFunc(s.mentions(), isNamed))
}

func (s *search) isOfRival(path string) bool {
	return anyHas(s.rivals, path) || slices.ContainsFunc(s.ofRivals, func(m mention) bool { return m.covers(path) })
}

func (s *search) collectMentionsOfRivals() {
	rest := lists.Filter(s.mentions(), func(m mention) bool { return m.isLikely && !m.isPattern })
	seen := sets.New[string]()
	for count := -1; count < len(s.ofRivals); {
		count = len(s.ofRivals)
		for _, m := range rest {
			if !seen.Has(m.prefix) && s.isOfRival(m.file) {
				seen.Insert(m.prefix)
				s.ofRivals = append(s.ofRivals, m)
			}
		}
	}
}

// isConclusive reports whether a search with a focus has found what one without would.
func (s *search) isConclusive(ctx context.Context) bool {
	own := lists.Filter(s.entries, func(e *entry) bool {
		return slices.ContainsFunc(e.points, func(p point) bool { return s.isChecked(p.path) })
	})
	var points []point
	for _, e := range own {
		points = append(points, e.points...)
	}
	// A pattern such as clusters/${NAME} in a file that several clusters deploy leads each to its own directory.
	isUnexplained := func(m mention) bool {
		isShared := slices.ContainsFunc(s.takers[m.file], func(e *entry) bool { return slices.Contains(own, e) })
		return s.leadsInside(m) && !isShared && !s.isOfRival(m.file)
	}
	if !s.hasEachCheckedPath(points) || slices.ContainsFunc(s.mentions(), isUnexplained) {
		return false
	}
	written := s.leftOutObjects(ctx)
	return !slices.ContainsFunc(own, func(e *entry) bool { return s.mayNeed(e, written) })
}

// leftOutObjects returns, as they are written, the objects that a search without a focus may add to the nearby ones.
func (s *search) leftOutObjects(ctx context.Context) map[Key]*Object {
	paths := s.whole.Repository.Below(s.Settings.Scope)
	if len(s.neighbours) == 0 {
		plain := lists.Filter(lists.Map(s.whole.Repository.Unclaimed(), filePoint), func(p point) bool { return s.isLeftOut(p) && !s.isAside(p) })
		paths = lists.Map(plain, func(p point) string { return p.path })
	}
	objects := map[Key]*Object{}
	for _, path := range paths {
		p := point{path: path, file: path}
		if !manifests.HasExtension(path) || !s.isOutside(path) || s.isTaken(p, nil) || s.isOfRival(path) || s.Settings.Files.IsPipe(path) {
			continue
		}
		for _, o := range s.read(ctx, s.whole, p, s.Settings.Variables) {
			objects[o.Key] = &o
		}
	}
	return objects
}

// mayNeed reports whether a unit of an entry would get another answer with some more nearby objects, or lacks something that
// only the builds of the neighbours would show.
func (s *search) mayNeed(e *entry, objects map[Key]*Object) bool {
	trial := *e
	trial.nearby = maps.Clone(objects)
	maps.Copy(trial.nearby, e.nearby)
	larger := newStates()
	larger.found = e.states.found
	for destination, actual := range e.states.byDestination {
		larger.add(&trial, destination, nil)
		larger.byDestination[destination].objects = actual.objects
	}
	(&follower{finder: s.finder, entry: &trial}).keepSettings(larger)
	isUnknown := func(f *deployment.Failure) bool {
		return f.Cause == cause.UnknownObject || f.Cause == cause.UnknownVariable
	}
	return slices.ContainsFunc(e.units, func(u *unit) bool {
		actual := e.states.byDestination[u.home]
		tried := larger.byDestination[u.home]
		mayBeFound := func(key Key) bool {
			return actual.get(key) == nil && len(tried.list(key.GroupKind, nil)) > len(actual.list(key.GroupKind, nil))
		}
		return !u.holdsIn(tried) || slices.ContainsFunc(slices.Concat(u.DependsOn, u.Needs), mayBeFound) ||
			len(s.neighbours) > 0 && slices.ContainsFunc(u.Unchecked, isUnknown)
	})
}
