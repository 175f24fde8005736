package settings

import (
	"cmp"
	"path/filepath"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// ChartSource returns what a worker needs to load the chart and the values of a release.
func (s *Settings) ChartSource(c Chart) charts.Source {
	source := charts.Source{Dir: c.Path, Values: c.Values, Readable: s.Files.Allowed(), Downloads: s.Downloads}
	if c.Path == "" {
		source.Remote = pulled.ChartReference(c.Repository, c.Name, c.Version)
	}
	return source
}

// readLock finds and reads the lock file. It is beside celgate.yaml, so that a pull request cannot choose the versions for
// the settings of a protected checkout.
func (s *Settings) readLock() error {
	if s.File != "" && !s.Files.IsPipe(s.File) {
		s.LockFile = filepath.Join(filepath.Dir(s.File), pulled.LockName)
	} else {
		inRoot := files.Relative(files.Canonical("."), filepath.Join(s.Root, pulled.LockName))
		s.LockFile = cmp.Or(findAbove(s.startDir(), lockIn), inRoot)
	}
	s.Downloads = pulled.Store{Cache: pulled.DefaultCache()}
	// Older checkouts need versions that a change has removed from the lock file. A reference's first entry counts.
	for _, name := range append([]string{s.LockFile}, s.oldLocks()...) {
		lock, err := pulled.ReadLock(files.New(filepath.Dir(name)), name)
		if err != nil {
			return err
		}
		s.Downloads.Lock = append(s.Downloads.Lock, lock...)
	}
	return nil
}

// oldLocks returns the lock files of the directories of --old.
func (s *Settings) oldLocks() []string {
	return mapPaths(lists.Filter(s.Old, files.IsDir), func(dir string) string { return findAbove(dir, lockIn) })
}

// lockIn returns the lock file of a directory, or "".
func lockIn(dir string) string {
	if name := filepath.Join(dir, pulled.LockName); files.Exists(name) {
		return name
	}
	return ""
}
