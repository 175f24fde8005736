package settings

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
)

// Invocation is how a subcommand was called.
type Invocation struct {
	// Flags must be parsed.
	Flags *pflag.FlagSet
	Paths []string
	Stdin io.Reader
	// Keys are the keys of celgate.yaml that the subcommand uses. Without any, the file is not read.
	Keys []string
}

// Resolve completes and validates the settings, and selects the version of Kubernetes.
func (s *Settings) Resolve(in Invocation) error {
	s.Paths = slices.Concat(s.arguments.filenames, in.Paths)
	if err := s.validateFlags(in.Flags); err != nil {
		return err
	}
	s.openFiles(in.Stdin)
	if err := s.validateBase(in.Flags); err != nil {
		return err
	}
	if in.Flags.Changed("exclude") {
		patterns, err := files.ParsePatterns(s.arguments.exclude, append([]string{"."}, s.Paths...)...)
		if err != nil {
			return fmt.Errorf("--exclude: %w", err)
		}
		s.Exclude = patterns
	}
	s.Workers.Network = s.Kustomize.Remote || s.Kustomize.Helm || s.Kustomize.Plugins
	s.Request.AsDeployed = !in.Flags.Changed("operation") && s.Request.Subresource == ""
	s.invocation = in
	s.fromFlags = new(*s)
	if !s.arguments.noConfig && len(in.Keys) > 0 {
		s.File = cmp.Or(s.arguments.config, Find(s.startDir()), Find("."))
	}
	if s.File != "" {
		if err := s.applyFile(in); err != nil {
			return err
		}
	}
	if err := s.readLock(); err != nil {
		return err
	}
	if err := s.Request.Validate(); err != nil {
		return err
	}
	if s.Kubernetes == 0 {
		return nil
	}
	return kubeversion.Select(s.Kubernetes)
}

func (s *Settings) validateFlags(flags *pflag.FlagSet) error {
	output := flags.Lookup("output")
	a := &s.arguments
	switch {
	case a.noConfig && a.config != "":
		return errors.New("--config and --no-config are mutually exclusive")
	case output != nil && !slices.Contains(output.Annotations["formats"], s.Output):
		return fmt.Errorf("--output=%s must be one of %s", s.Output, strings.Join(output.Annotations["formats"], ", "))
	case s.FailOn != FailOnDeny && s.FailOn != FailOnWarn:
		return fmt.Errorf("--fail-on=%s must be deny or warn", s.FailOn)
	case a.root != "" && !files.IsDir(a.root):
		return fmt.Errorf("--root=%s is not a directory", a.root)
	case s.Workers.Time <= 0:
		return fmt.Errorf("--worker-timeout=%s must be positive", s.Workers.Time)
	}
	return nil
}

// openFiles finds the root, and gives access to it and to the paths on the command line.
func (s *Settings) openFiles(stdin io.Reader) {
	s.Files = files.New()
	for _, path := range slices.Concat(s.Paths, s.Policies, s.With, s.Old, []string{s.Snapshot, s.arguments.config}) {
		if path != "" {
			s.Files.AllowArgument(path, stdin)
		}
	}
	s.Root = s.RootOf(s.startDir())
	s.Scope = s.Root
	s.Files.Allow(s.Root)
	if s.arguments.root != "" {
		s.Files.AllowWriting(s.arguments.root)
	}
	// A named symlink is read wherever it leads, as build tools link to their output. It must not redirect writes.
	here := files.New(cmp.Or(files.GitRoot("."), "."))
	for _, path := range append([]string{s.startDir()}, s.Paths...) {
		if !s.Files.IsPipe(path) && (here.Contains(path) || !here.PassesSymlink(path)) {
			s.Files.AllowWriting(s.RootOf(path))
		}
	}
	// Without git, nothing tells where the repository ends. It may well be the working directory.
	if !s.HasKnownRoot(s.Root) && files.Within(files.Canonical("."), s.Root) {
		s.Files.Allow(".")
	}
}

// startDir returns the directory from which the root and celgate.yaml are looked for.
func (s *Settings) startDir() string {
	if len(s.Paths) == 0 || s.Files.IsPipe(s.Paths[0]) {
		return "."
	}
	return dirOf(s.Paths[0])
}

func dirOf(path string) string {
	if files.IsDir(path) {
		return path
	}
	return filepath.Dir(path)
}

// HasKnownRoot reports whether --root or git tells where the repository around a directory ends.
func (s *Settings) HasKnownRoot(dir string) bool {
	return s.arguments.root != "" || files.GitRoot(dir) != ""
}

// RootOf returns the canonical root of the repository that has a path. It never depends on --config.
func (s *Settings) RootOf(path string) string {
	dir := dirOf(path)
	if root := cmp.Or(files.GitRoot(dir), s.arguments.root); root != "" {
		return files.Canonical(root)
	}
	if file := Find(dir); file != "" {
		return files.Canonical(filepath.Dir(file))
	}
	// In `celgate check clusters apps`, neither directory is the root.
	isElsewhere := func(path string) bool { return !files.Within(files.Canonical("."), files.Canonical(path)) }
	if len(s.Paths) > 1 && !isElsewhere(dir) && !slices.ContainsFunc(s.Paths, isElsewhere) {
		return files.Canonical(".")
	}
	return files.Canonical(dir)
}

// scopeOf returns the directory that a file of settings describes. That is its own, unless --config names a file in another
// checkout, such as that of a protected branch. It then describes the same directory of this repository.
func (s *Settings) scopeOf(file string) string {
	if s.Files.IsPipe(file) {
		return s.Root
	}
	dir := files.Canonical(filepath.Dir(file))
	checkout := files.GitRoot(dir)
	isInside := files.Within(s.Root, dir) && checkout == files.GitRoot(s.Root)
	isAbove := files.Within(dir, s.Root) && checkout == files.GitRoot(s.Root)
	if s.arguments.config == "" || isInside || isAbove {
		return dir
	}
	return filepath.Join(s.Root, files.Relative(cmp.Or(checkout, dir), dir))
}

// applyFile sets what the file has, unless a flag has set it.
func (s *Settings) applyFile(in Invocation) error {
	if s.arguments.config == "" {
		s.Files.AllowNamed(filepath.Dir(s.File))
	}
	s.Scope = s.scopeOf(s.File)
	if files.Canonical(s.Scope) != s.Scope {
		return fmt.Errorf("%s describes the directory %s, which must not be a symlink", s.File, files.Relative(s.Root, s.Scope))
	}
	f, err := readFile(s.Files, &file{name: s.File, scope: s.Scope})
	if err != nil {
		return err
	}
	s.applyKeys(f, in)
	return nil
}

func (s *Settings) applyKeys(f *file, in Invocation) {
	s.written = f.comparable()
	for _, key := range Keys {
		if slices.Contains(in.Keys, key.Name) && f.has(key.Name) && !in.Flags.Changed(key.Flag) {
			key.apply(s, f)
			s.fromFile[key.Name] = true
		}
	}
}
