package pulled

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// LockName is the name of the lock file.
const LockName = "celgate.lock"

// lockFormat rises when older versions would misread the file.
const lockFormat = 1

// Pin is what a reference has resolved to.
type Pin struct {
	// Resolved is a chart's exact version, a commit, or an artifact's [TAG@]DIGEST with the digest of its manifest.
	Resolved string `json:"resolved,omitempty" yaml:"resolved,omitempty"`
	// Digest is that of a chart's archive, of a file, or of a Tree.
	Digest string `json:"digest" yaml:"digest"`
}

func (p Pin) String() string { return strings.TrimSpace(p.Resolved + " " + p.Digest) }

// Entry pins a redacted reference.
type Entry struct {
	Reference `yaml:",inline"`
	Pin       `yaml:",inline"`
}

// Lock has the entries of a lock file.
type Lock []Entry

type lockFile struct {
	Format    int  `json:"format" yaml:"format"`
	Downloads Lock `json:"downloads" yaml:"downloads"`
}

// Find returns the pin of a reference.
func (l Lock) Find(r Reference) (pin Pin, found bool) {
	r = r.Redacted()
	for _, entry := range l {
		if entry.Reference == r {
			return entry.Pin, true
		}
	}
	return Pin{}, false
}

// With returns a copy in which a reference has a pin.
func (l Lock) With(r Reference, pin Pin) Lock {
	r = r.Redacted()
	others := slices.DeleteFunc(slices.Clone(l), func(entry Entry) bool { return entry.Reference == r })
	return append(others, Entry{r, pin})
}

// ReadLock reads and validates a lock file. A missing file has no entries.
func ReadLock(fsys *files.FS, name string) (Lock, error) {
	text, err := manifests.ReadText(fsys, name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	lock, err := parseLock(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w. Correct the file, or delete it and run `celgate pull`", name, err)
	}
	return lock, nil
}

func parseLock(text []byte) (Lock, error) {
	value, err := manifests.DecodeSettings(text)
	if err != nil {
		return nil, err
	}
	var file lockFile
	err = manifests.DecodeStrict(value, &file)
	switch {
	case file.Format > lockFormat:
		return nil, fmt.Errorf("format %d needs a newer celgate", file.Format)
	case err != nil:
		return nil, err
	case file.Format != lockFormat:
		return nil, fmt.Errorf("format must be %d", lockFormat)
	}
	pins := map[Reference]Pin{}
	for i, entry := range file.Downloads {
		if err := entry.validate(); err != nil {
			return nil, fmt.Errorf("downloads[%d]: %w", i, err)
		}
		if earlier, ok := pins[entry.Reference]; ok && earlier != entry.Pin {
			return nil, fmt.Errorf("downloads[%d]: %s has two different entries", i, entry.Reference)
		}
		pins[entry.Reference] = entry.Pin
	}
	return file.Downloads, nil
}

var (
	digestPattern = regexp.MustCompile(`^sha256:[0-9a-f]{64}$`)
	commitPattern = regexp.MustCompile(`^[0-9a-f]{40}$`)
)

// IsCommit reports whether a git ref is the full hash of a commit.
func IsCommit(ref string) bool { return commitPattern.MatchString(ref) }

func (e Entry) validate() error {
	switch {
	case !slices.Contains([]Kind{Chart, File, Git, OCI}, e.Kind):
		return fmt.Errorf("kind is %q, but must be chart, file, git or oci", e.Kind)
	case !digestPattern.MatchString(e.Digest):
		return errors.New("digest must be sha256: and 64 hexadecimal digits")
	case e.Kind == Git && !IsCommit(e.Resolved):
		return errors.New("resolved must be the full hash of a commit")
	case e.Kind == OCI && !digestPattern.MatchString(e.Resolved[strings.Index(e.Resolved, "@")+1:]):
		return errors.New("resolved must end with the digest of a manifest")
	case e.Kind == Chart && e.Resolved == "":
		return errors.New("resolved must be the chart's version")
	}
	return nil
}

// Write replaces a lock file. The entries are sorted, so that diffs are small.
func (l Lock) Write(fsys *files.FS, name string) error {
	if info, err := os.Lstat(name); err == nil && !info.Mode().IsRegular() { // a symlink would choose which file is written
		return &files.Error{Name: name, Err: files.ErrNotRegular}
	}
	key := func(e Entry) string {
		return fmt.Sprintln(e.Kind, e.URL, e.Chart, e.Version, e.SkipSubmodules, e.Range, e.Filter, e.MediaType)
	}
	sorted := slices.SortedFunc(slices.Values(l), func(a, b Entry) int { return cmp.Compare(key(a), key(b)) })
	text := bytes.NewBufferString("# Written by `celgate pull`. Commit this file.\n")
	encoder := yamlv3.NewEncoder(text)
	encoder.SetIndent(2)
	if err := encoder.Encode(lockFile{lockFormat, sorted}); err != nil {
		return fmt.Errorf("encoding %s: %w", name, err)
	}
	return fsys.WriteFile(name, text.Bytes())
}
