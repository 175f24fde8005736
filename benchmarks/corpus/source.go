package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
)

type object = unstructured.Unstructured

// checkout has the files of a source.
type checkout struct {
	source
	tree fs.FS
}

// addTo downloads the source with dir as its working directory, and adds its converted objects to the corpus.
func (s source) addTo(ctx context.Context, corpus *corpus, url, dir string, progress io.Writer) (err error) {
	if _, ok := libraries[s.Library]; !ok && s.Library != "" {
		return fmt.Errorf("%s: unknown library %q", sourcesFile, s.Library)
	}
	if s.Module != "" {
		dir, err = fetchModule(ctx, s.Module, s.Sum, dir)
	} else {
		err = fetch(ctx, url, s.Commit, s.paths(), dir)
	}
	if err != nil {
		return err
	}
	// A symbolic link in the repository must not lead to other files of the user.
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	return checkout{s, root.FS()}.convert(corpus, progress)
}

// paths returns what must be downloaded of a repository.
func (s source) paths() []string {
	paths := slices.Concat(libraries[s.Library].directories, s.Validating, s.Pods.Files, s.Constraints.paths())
	for _, policy := range s.Mutating {
		paths = append(paths, policy.paths()...)
	}
	if s.Gatekeeper != "" {
		paths = append(paths, snippetsFile, webhooksFile)
	}
	return paths
}

func (c checkout) convert(corpus *corpus, progress io.Writer) error {
	if c.Library != "" {
		count, err := c.addLibrary(corpus.files, libraries[c.Library])
		if err != nil {
			return err
		}
		fmt.Fprintf(progress, "      validating policies: %d\n", count)
	}
	for _, file := range c.Validating {
		if err := c.addKyverno(corpus.files, file); err != nil {
			return err
		}
	}
	if len(c.Validating) > 0 {
		fmt.Fprintf(progress, "      validating policies: %d\n", len(c.Validating))
	}
	for _, policy := range c.Mutating {
		if err := c.addMutating(corpus.files, policy); err != nil {
			return err
		}
	}
	if len(c.Mutating) > 0 {
		fmt.Fprintf(progress, "      mutating policies: %d\n", len(c.Mutating))
	}
	if len(c.Pods.Files) > 0 {
		count, err := c.addPods(corpus)
		if err != nil {
			return err
		}
		fmt.Fprintf(progress, "      Pods: %d\n", count)
	}
	if len(c.Constraints.Samples) > 0 {
		if err := c.addConstraints(corpus); err != nil {
			return err
		}
		fmt.Fprintf(progress, "      templates: %d\n", len(c.Constraints.Samples))
	}
	if c.Gatekeeper != "" {
		if err := c.addGatekeeper(corpus); err != nil {
			return err
		}
		fmt.Fprintf(progress, "      generated policies: %d\n", len(corpus.templates))
	}
	for _, name := range slices.Sorted(maps.Keys(c.LeftOut)) {
		fmt.Fprintf(progress, "      left out %s: %s\n", name, c.LeftOut[name])
	}
	return nil
}

// fetch checks out some files and directories of one commit. It downloads neither the history nor other files.
func fetch(ctx context.Context, url, commit string, paths []string, dir string) error {
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	sparse := []string{"sparse-checkout", "set", "--no-cone"}
	for _, path := range paths {
		sparse = append(sparse, "/"+path)
	}
	for _, args := range [][]string{
		{"init", "--quiet", "--template="},
		{"remote", "add", "--", "origin", url},
		sparse,
		{"fetch", "--quiet", "--depth=1", "--filter=blob:none", "--no-tags", "origin", commit},
		{"checkout", "--quiet", "--detach", commit},
	} {
		if _, err := git(ctx, dir, args...); err != nil {
			return fmt.Errorf("downloading %s: %w", url, err)
		}
	}
	return nil
}

// repositoryVariables are set in git's hooks. They would direct the commands to the user's own repository.
var repositoryVariables = []string{"GIT_DIR", "GIT_COMMON_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_OBJECT_DIRECTORY"}

// git runs a command of git in dir, and returns its output.
func git(ctx context.Context, dir string, args ...string) (string, error) {
	command := exec.CommandContext(ctx, "git", args...)
	command.Dir = dir
	command.WaitDelay = time.Second // git's children may keep the output open after an interrupt
	command.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(repositoryVariables, name)
	})
	// GitHub asks for a password if a repository does not exist.
	command.Env = append(command.Env, "GIT_TERMINAL_PROMPT=0")
	output, err := command.CombinedOutput()
	text := strings.TrimSpace(string(output))
	if err != nil {
		return "", fmt.Errorf("git %s: %w\n%s", args[0], err, text)
	}
	return text, nil
}

// read returns the objects of YAML files. Each file must have at least one.
func (c checkout) read(paths ...string) (objects []*object, err error) {
	for _, path := range paths {
		content, err := fs.ReadFile(c.tree, path)
		if err != nil {
			return nil, err
		}
		decoded, err := decode(content)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		objects = append(objects, decoded...)
	}
	return objects, nil
}

// readChanged returns the first object of a YAML file, after the changes. See change for their form.
func (c checkout) readChanged(path string, changes ...string) (*object, error) {
	objects, err := c.read(path)
	if err != nil {
		return nil, err
	}
	if err := change(objects[0], changes...); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return objects[0], nil
}

// separator ends a YAML document. apimachinery's reader is not used, because it adds a newline to a file without one, which
// changes an expression at the end of the file.
var separator = regexp.MustCompile(`(?m)^---(\s|$)`)

func decode(content []byte) (objects []*object, err error) {
	for _, document := range separator.Split(string(content), -1) {
		o := &object{}
		if err := yaml.Unmarshal([]byte(document), &o.Object); err != nil {
			return nil, err
		}
		if o.Object != nil {
			objects = append(objects, o)
		}
	}
	if len(objects) == 0 {
		return nil, errors.New("the file has no objects")
	}
	return objects, nil
}
