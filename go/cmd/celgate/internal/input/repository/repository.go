// Package repository lists the files below the paths of a run, and accounts for each: it is checked, used by a build, or
// skipped for a stated reason. A file is checked as a plain manifest unless a deployer claims it, so none can get lost.
package repository

import (
	"fmt"
	"slices"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Repository is the content of some paths. Its methods are safe for concurrent use.
type Repository struct {
	markers []string
	files   *files.FS
	// entries has all files that may have manifests, in the order of the walk, and what the walk has skipped.
	entries []*File
	byPath  map[string][]*File
	// directories has the names of the walked directories by their canonical paths. named are those that the user has named.
	directories map[string]string
	named       map[string]bool
	// others counts the files that kubectl would not read.
	others int
	// helmfileCharts has patterns for the charts that helmfiles name, and helmfileInputs for their files.
	helmfileCharts, helmfileInputs []string
	// ignoredByRoot caches IgnoredByGit.
	ignoredByRoot sync.Map

	lock     sync.Mutex
	warnings []string
}

// File is a file, a pipe, or a directory that is skipped as a whole.
type File struct {
	// Name is for the user. Path is its entry in a canonical directory.
	Name, Path string
	// Named is true if the user has named the file. It is then checked, whatever else uses it.
	Named bool

	// skipped is empty for a file that is checked. It does not count once a build has used the file.
	skipped Reason
	used    bool
	// mayLackObjects is true if skipped holds only for a file with objects.
	mayLackObjects bool
}

// Reason says why a file is skipped. Scripts may depend on the texts.
type Reason string

// The reasons.
const (
	NoObjects       Reason = "no objects"
	Ignored         Reason = "ignored by git"
	Excluded        Reason = "excluded"
	Unlisted        Reason = "not in the kustomization"
	NotATemplate    Reason = "not a template of the chart"
	Undeployed      Reason = "not deployed to any cluster"
	Unused          Reason = "unused component or library chart"
	NotBuilt        Reason = "part of something that is not built"
	BrokenLink      Reason = "broken symlink"
	LinkedDirectory Reason = "symlink to a directory"
	Encrypted       Reason = "encrypted as a whole"
	Helmfile        Reason = "helmfile"
	OtherSnapshot   Reason = "part of a snapshot that is not in use"
)

// Cause returns the cause if the file may have objects that are deployed unchecked, and otherwise "".
func (r Reason) Cause() cause.Cause {
	switch r {
	case Unlisted, NotATemplate, OtherSnapshot:
		return cause.Unlisted
	case Undeployed:
		return cause.Undeployed
	case Unused:
		return cause.Unused
	case BrokenLink, LinkedDirectory:
		return cause.Symlink
	case Helmfile:
		return cause.Helmfile
	case Encrypted:
		return cause.Encrypted
	}
	return ""
}

// Unclaimed returns the files that are neither skipped nor claimed so far.
func (r *Repository) Unclaimed() []*File {
	r.lock.Lock()
	defer r.lock.Unlock()
	return lists.Filter(r.entries, func(file *File) bool { return file.skipped == "" })
}

// Claim keeps a file from being checked as a plain manifest. It is reported with the reason unless a build uses it.
func (r *Repository) Claim(file *File, reason Reason) {
	if !file.Named {
		r.skip(file, reason)
	}
}

// At returns the file with a File.Path, or nil.
func (r *Repository) At(path string) *File {
	return lists.Find(r.byPath[path], func(file *File) bool { return file.Path == path })
}

// Below returns the canonical paths of the files below a canonical directory.
func (r *Repository) Below(dir string) (paths []string) {
	for _, file := range r.entries {
		if files.Within(dir, file.Path) {
			paths = append(paths, file.Path)
		}
	}
	return paths
}

// ClaimIfManifest is like Claim, but a file without objects is reported as such.
func (r *Repository) ClaimIfManifest(file *File, reason Reason) {
	if !file.Named && r.Source(file).HasObjects() {
		r.skip(file, reason)
	}
}

// ClaimData is like Claim, for a file that may be no manifest. Account reads it to find out, unless a build has used it.
func (r *Repository) ClaimData(file *File, reason Reason) {
	r.Claim(file, reason)
	file.mayLackObjects = !file.Named
}

func (r *Repository) skip(file *File, reason Reason) {
	r.lock.Lock()
	defer r.lock.Unlock()
	file.skipped = reason
}

// MarkUsed records that a build has read the files with some canonical paths.
func (r *Repository) MarkUsed(paths ...string) {
	r.lock.Lock()
	defer r.lock.Unlock()
	for _, path := range paths {
		for _, file := range r.byPath[path] {
			file.used = file.skipped != Excluded && file.skipped != Helmfile // a build has the objects of neither
		}
	}
}

// Source returns a file for reading. If it turns out to have no objects, it is accounted for as skipped.
func (r *Repository) Source(file *File) manifests.Source {
	return manifests.Source{Files: r.files, Name: file.Name, Named: file.Named, Skipped: func(encrypted bool) {
		if encrypted {
			r.skip(file, Encrypted)
		} else {
			r.skip(file, NoObjects)
		}
	}}
}

// Sources returns the unclaimed files for reading.
func (r *Repository) Sources(variables manifests.Variables) (sources []manifests.Source) {
	for _, file := range r.Unclaimed() {
		source := r.Source(file)
		source.Variables = variables
		sources = append(sources, source)
	}
	return sources
}

// DirName returns the user's name for a canonical directory, or "" if it was not walked.
func (r *Repository) DirName(path string) string { return r.directories[path] }

// IsNamed reports whether the user has named a canonical directory.
func (r *Repository) IsNamed(path string) bool { return r.named[path] }

// Warn adds a warning for the summary.
func (r *Repository) Warn(warning string) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.warnings = lists.AppendNew(r.warnings, warning)
}

// Account says what has become of the files.
type Account struct {
	// Checked files are plain manifests. Used files were read by builds. Others have no extension of a manifest.
	Checked, Used, Others int
	Skipped               []SkippedFile
	Warnings              []string
}

// SkippedFile is a file or directory that is not checked.
type SkippedFile struct {
	File   string `json:"file"`
	Reason Reason `json:"reason"`
}

// Unread returns a warning for each skipped path that may have objects, for subcommands that have no summary of these.
func (a Account) Unread() (warnings []string) {
	for _, skipped := range a.Skipped {
		if skipped.Reason.Cause() != "" {
			warnings = append(warnings, fmt.Sprintf("%s is not read (%s)", skipped.File, skipped.Reason))
		}
	}
	return warnings
}

// Account is complete once all files have been read and all builds have run.
func (r *Repository) Account() Account {
	for _, file := range r.entries {
		if file.mayLackObjects && !file.used && !r.Source(file).HasObjects() && file.skipped != Encrypted {
			r.skip(file, NoObjects)
		}
	}
	r.lock.Lock()
	defer r.lock.Unlock()
	account := Account{Others: r.others, Warnings: slices.Clone(r.warnings)}
	for _, file := range r.entries {
		switch {
		case file.skipped == "":
			account.Checked++
		case file.used:
			account.Used++
		default:
			account.Skipped = append(account.Skipped, SkippedFile{file.Name, file.skipped})
		}
	}
	return account
}

// Excluded returns the canonical paths of the excluded files and directories.
func (r *Repository) Excluded() (paths []string) {
	for _, file := range r.entries {
		if file.skipped == Excluded {
			paths = append(paths, file.Path)
		}
	}
	return paths
}
