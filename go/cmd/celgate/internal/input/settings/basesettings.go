package settings

import (
	"cmp"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
)

// resolve gives the base its settings: the flags with its own file, or else the current settings.
func (b *Base) resolve(root string, paths []string) {
	s := b.current
	b.findNames()
	fsys := s.Files.WithReference(root)
	if f := b.readFile(fsys); f != nil {
		b.Settings = b.move(s.fromFlags)
		b.File = f.name
		b.Scope = f.scope
		b.fromFile = map[string]bool{}
		b.applyKeys(f, s.invocation)
		b.findShared()
	} else {
		b.Settings = b.move(s)
		b.Scope = cmp.Or(b.counterpart(s.Scope), root)
	}
	b.owner = b
	b.Root = root
	b.Paths = paths
	b.Files = fsys
	b.Old = nil
	b.BaseRef = ""
	// A renamed repository or branch is still the same one.
	b.Checkout.URLs = slices.Concat(b.Checkout.URLs, s.Checkout.URLs)
	b.Checkout.Branches = slices.Concat(b.Checkout.Branches, s.Checkout.Branches)
	b.readOwnLock()
	b.hasSameSettings = reflect.DeepEqual(b.written, s.written) && !slices.ContainsFunc(b.OwnLock, func(old pulled.Entry) bool {
		pin, found := s.Downloads.Lock.Find(old.Reference)
		return found && pin != old.Pin
	})
}

// isProtected reports whether --config names a file that the change cannot edit.
func (b *Base) isProtected() bool {
	s := b.current
	return s.HasNamedConfig() && (s.Files.IsPipe(s.File) || b.counterpart(s.File) == "" || files.Canonical(filepath.Dir(s.File)) != s.Scope)
}

// readFile returns the file that describes the base, or nil.
func (b *Base) readFile(fsys *files.FS) *file {
	s := b.current
	if scope := b.counterpart(s.Scope); b.isProtected() && scope != "" {
		// It is read again, as it may list charts and entry points that only the base has.
		f, _ := readFile(fsys, &file{name: s.File, scope: scope}) // with an error, the current settings apply
		return f
	}
	if !s.UsesConfig() || b.isProtected() {
		return nil
	}
	name := b.findFile()
	if name == "" {
		if s.File != "" && !b.IsDirectory && b.counterpart(s.File) != "" {
			b.warnf("the base has no %s, so it gets the current settings", s.File)
		}
		return nil
	}
	own := &file{name: name, scope: files.Canonical(filepath.Dir(name))}
	if !b.IsDirectory {
		own.locate = func(path string) string { return cmp.Or(b.counterpart(b.toCurrent(path)), b.toCurrent(path)) }
	}
	f, err := readFile(fsys, own)
	if err != nil && b.IsDirectory {
		b.warnf("the old version gets the current settings: %s", err)
	} else if err != nil {
		b.warnf("the base gets the current settings, as its own cannot be read: %s", b.Rename(err.Error()))
	}
	return f
}

// findFile looks in the base where Resolve looks in the working tree.
func (b *Base) findFile() string {
	s := b.current
	if s.HasNamedConfig() {
		return b.movePath(s.File)
	}
	starts := []string{b.counterpart(s.startDir()), b.counterpart(".")}
	if b.IsDirectory {
		starts = append(starts, b.dirs[0].old)
	}
	for _, start := range starts {
		if name := Find(start); start != "" && name != "" && b.toCurrent(name) != name {
			return name
		}
	}
	return ""
}

// findShared corrects the paths of the file that are absolute, or name something that is in no commit.
func (b *Base) findShared() {
	b.mapExisting(func(name string) string {
		if !filepath.IsAbs(name) || b.IsDirectory && files.Exists(name) {
			return name
		}
		return b.moveShared(b.toCurrent(name))
	})
}

// mapExisting replaces the paths of existing objects, and drops those for which move returns "".
func (s *Settings) mapExisting(move func(string) string) {
	s.Policies = mapPaths(s.Policies, move)
	s.With = mapPaths(s.With, move)
	if s.Snapshot != "" {
		s.Snapshot = move(s.Snapshot)
	}
	var sources []Definitions
	for _, source := range s.CRDs {
		if source.Path != "" {
			source.Path = move(source.Path)
		}
		if source != (Definitions{}) {
			sources = append(sources, source)
		}
	}
	s.CRDs = sources
}

func mapPaths(names []string, move func(string) string) (moved []string) {
	for _, name := range names {
		if path := move(name); path != "" {
			moved = append(moved, path)
		}
	}
	return moved
}

// movePath returns what the base has in place of a name, or "" if the change adds it.
func (b *Base) movePath(name string) string {
	switch old := b.counterpart(name); {
	case old == "" || name == live.Path || b.current.Files.IsPipe(name):
		return name
	case hasContent(old):
		return old
	}
	return ""
}

// moveShared is like movePath, but keeps what a directory of --old lacks. That may be only a part of a repository.
func (b *Base) moveShared(name string) string {
	moved := b.movePath(name)
	if moved == "" && b.IsDirectory && files.Exists(name) {
		return name
	}
	return moved
}

// move returns a copy of some settings whose paths lead to the base.
func (b *Base) move(from *Settings) *Settings {
	s := new(*from)
	s.CRDs = slices.Clone(from.CRDs)
	for i, source := range s.CRDs {
		if source.Chart != nil {
			s.CRDs[i].Chart = b.moveChart(*source.Chart)
		}
	}
	s.mapExisting(b.moveShared)
	s.Policies = mapPaths(from.Policies, b.movePath) // the findings of a new policy are new
	s.Exclude = from.Exclude.Through(b.toCurrent)
	s.Exceptions = nil
	for _, e := range from.Exceptions {
		moved := *e
		moved.Files = e.Files.Through(b.toCurrent)
		s.Exceptions = append(s.Exceptions, &moved)
	}
	s.Charts = b.moveCharts(from.Charts, from.Charts)
	s.Clusters = nil
	for _, c := range from.Clusters {
		c.EntryPoints = mapPaths(c.EntryPoints, b.movePath)
		c.Values = mapPaths(c.Values, b.moveShared)
		if len(c.EntryPoints) > 0 || c.Server != "" {
			s.Clusters = append(s.Clusters, c)
		}
	}
	return s
}

// moveCharts returns the releases for the base's copies of the charts, unless those are listed themselves.
func (b *Base) moveCharts(releases, listed []Chart) (moved []Chart) {
	for _, release := range releases {
		old := b.moveChart(release)
		isListed := func(other Chart) bool { return files.Same(other.Path, old.Path) }
		if old != nil && (files.Same(old.Path, release.Path) || !slices.ContainsFunc(listed, isListed)) {
			moved = append(moved, *old)
		}
	}
	return moved
}

// moveChart returns nil if the change adds the chart.
func (b *Base) moveChart(release Chart) *Chart {
	if release.Path != "" {
		release.Path = cmp.Or(b.counterpart(release.Path), release.Path)
		if !files.Exists(filepath.Join(release.Path, chartFile)) {
			return nil
		}
	}
	release.Values = mapPaths(release.Values, b.moveShared)
	return &release
}

func (b *Base) readOwnLock() {
	s := b.current
	var names []string
	switch {
	case b.IsDirectory:
		names = s.oldLocks()
	case b.File != s.File:
		names = []string{lockIn(filepath.Dir(b.File))}
	default:
		names = []string{b.movePath(s.LockFile)}
	}
	for _, name := range names {
		if name == "" || files.Same(name, s.LockFile) {
			continue
		}
		lock, err := pulled.ReadLock(files.New(filepath.Dir(name)), name)
		if err != nil {
			b.warnf("the base gets the current versions of downloads, as its %s cannot be read", pulled.LockName)
		}
		b.OwnLock = append(b.OwnLock, lock...)
	}
	b.LockFile = s.LockFile
	b.Downloads = pulled.Store{Cache: s.Downloads.Cache, Lock: slices.Concat(b.OwnLock, s.Downloads.Lock)}
}
