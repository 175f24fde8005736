package appset

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
)

type gitGenerator struct {
	RepoURL             string              `json:"repoURL"`
	Directories         []pathPattern       `json:"directories"`
	Files               []pathPattern       `json:"files"`
	Revision            string              `json:"revision"`
	RequeueAfterSeconds int64               `json:"requeueAfterSeconds"`
	Template            applicationTemplate `json:"template"`
	PathParamPrefix     string              `json:"pathParamPrefix"`
	Values              generatorValues     `json:"values"`
}

func (git *gitGenerator) overrides() applicationTemplate { return git.Template }

// generate mirrors generateRepoSourceParams.
func (git *gitGenerator) generate(g *generation, _ int) (rows []parameters, err error) {
	patterns := slices.Concat(git.Directories, git.Files)
	if len(patterns) == 0 {
		return nil, errors.New("a git generator must have directories or files")
	}
	if g.spec.Template.Spec.Project == "" { // resolveSourceIntegrity does not read the generator's template
		return nil, errors.New("a git generator needs spec.template.spec.project")
	}
	expected, _ := doublestar.SplitPattern(patterns[0].Path)
	tree, err := g.open(location{URL: git.RepoURL, Revision: git.Revision, Path: expected})
	if err != nil {
		return nil, err
	}
	if len(git.Directories) > 0 {
		rows = git.fromDirectories(g, tree)
	} else if rows, err = git.fromFiles(g, tree); err != nil {
		return nil, fmt.Errorf("git.files: %w", err)
	}
	if err := g.addValues(rows, git.Values); err != nil {
		return nil, fmt.Errorf("git.%w", err)
	}
	return rows, nil
}

// fromDirectories mirrors GetGitDirectories and filterPaths.
func (git *gitGenerator) fromDirectories(g *generation, tree *sourcetree.FS) (rows []parameters) {
	for name, isDir := range tree.Walk(".") {
		isHidden := strings.Contains("/"+name, "/.") && !g.Installation.HiddenDirectories
		if isDir && name != "." && !isHidden && selects(git.Directories, name, matchDirectory) && hasFiles(tree, name) {
			rows = append(rows, git.pathParameters(g, name, ""))
		}
	}
	return rows
}

// hasFiles is false for a directory that git cannot commit.
func hasFiles(tree *sourcetree.FS, dir string) bool {
	for _, isDir := range tree.Walk(dir) {
		if !isDir {
			return true
		}
	}
	return false
}

// fromFiles mirrors generateRepoSourceFileParams.
func (git *gitGenerator) fromFiles(g *generation, tree *sourcetree.FS) (rows []parameters, err error) {
	names, err := g.selectFiles(tree, git.Files)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		objects, err := readObjects(tree, name)
		if err != nil {
			return nil, err
		}
		for _, object := range objects {
			row := parameters{}
			if !g.spec.GoTemplate {
				object = flattened(object)
			}
			maps.Copy(row, object)
			maps.Copy(row, git.pathParameters(g, path.Dir(name), path.Base(name)))
			rows = append(rows, row)
		}
		if !slices.ContainsFunc(objects, isManifest) {
			g.reply.Used = append(g.reply.Used, tree.Locals(name)...)
		}
	}
	return rows, nil
}

// isManifest is true for a file that still has to be checked, although it gives parameters.
func isManifest(object parameters) bool { return object["apiVersion"] != nil && object["kind"] != nil }

// readObjects mirrors the parsing in parseFileParams. An empty file is one object.
func readObjects(tree *sourcetree.FS, name string) (objects []parameters, err error) {
	text, err := tree.ReadFile(name)
	if err != nil {
		return nil, err
	}
	var object parameters
	if yaml.Unmarshal(text, &object) == nil {
		return []parameters{object}, nil
	}
	if yaml.Unmarshal(text, &objects) != nil { // the parser's error could quote a secret
		return nil, fmt.Errorf("%s must have an object or a list of objects in valid YAML or JSON", name)
	}
	return objects, nil
}

// pathParameters mirrors buildPathParameters. file is empty for a directory.
func (git *gitGenerator) pathParameters(g *generation, dir, file string) parameters {
	fields := parameters{"basename": path.Base(dir), "basenameNormalized": normalize(path.Base(dir))}
	if file != "" {
		fields["filename"] = file
		fields["filenameNormalized"] = normalize(file)
	}
	segments := strings.Split(dir, "/")
	if g.spec.GoTemplate {
		fields["path"] = dir
		fields["segments"] = segments
		if git.PathParamPrefix != "" {
			return parameters{git.PathParamPrefix: parameters{"path": fields}}
		}
		return parameters{"path": fields}
	}
	key := "path"
	if git.PathParamPrefix != "" {
		key = git.PathParamPrefix + ".path"
	}
	row := parameters{key: dir}
	addPrefixed(row, key+".", fields)
	for i, segment := range segments {
		row[fmt.Sprintf("%s[%d]", key, i)] = segment
	}
	return row
}

type pathPattern struct {
	Path    string `json:"path"`
	Exclude bool   `json:"exclude"`
}

// selects reports whether a name is included. An exclusion wins, wherever it is listed.
func selects(patterns []pathPattern, name string, match func(pattern, name string) bool) (isIncluded bool) {
	for _, pattern := range patterns {
		if !match(pattern.Path, name) {
			continue
		}
		if pattern.Exclude {
			return false
		}
		isIncluded = true
	}
	return isIncluded
}

func matchDirectory(pattern, name string) bool {
	isMatch, _ := path.Match(pattern, name) // Argo CD only logs a malformed pattern
	return isMatch
}

// matchPathspec matches as `git ls-files` does: a directory selects all files below it, and wildcards also match slashes.
func matchPathspec(pattern, name string) bool {
	cleaned := path.Clean(pattern)
	if cleaned == "." || strings.HasPrefix(name, cleaned+"/") {
		return true
	}
	if strings.HasSuffix(pattern, "/") {
		return false
	}
	hideSlashes := func(text string) string { return strings.ReplaceAll(text, "/", "\x00") }
	isMatch, _ := path.Match(hideSlashes(strings.ReplaceAll(cleaned, "[!", "[^")), hideSlashes(name))
	return isMatch || name == cleaned
}

func matchNewGlob(pattern, name string) bool {
	return doublestar.MatchUnvalidated(path.Join(".", pattern), name)
}

// selectFiles mirrors LsFiles. The names are sorted.
func (g *generation) selectFiles(tree *sourcetree.FS, patterns []pathPattern) ([]string, error) {
	newer := matchingFiles(tree, patterns, matchNewGlob)
	if g.Installation.NewGlobbing {
		return newer, refuseDirectories(tree, patterns)
	}
	for _, pattern := range patterns {
		if strings.HasPrefix(pattern.Path, ":") || strings.Contains(pattern.Path, "[:") {
			return nil, uncheckedf(cause.NotRendered, "celgate does not implement git's pathspec magic and character classes, as in %q", pattern.Path)
		}
		if !filepath.IsLocal(path.Clean(pattern.Path)) {
			return nil, fmt.Errorf("%q is outside the repository", pattern.Path)
		}
	}
	names := matchingFiles(tree, patterns, matchPathspec)
	if !g.Installation.IsKnown && !slices.Equal(names, newer) {
		g.assume("git file generators use Argo CD's default globbing, in which * also matches /", "Otherwise add the ConfigMap argocd-cmd-params-cm with --with")
	}
	return names, nil
}

// refuseDirectories fails as GetGitFiles does, which reads all that the new globbing finds, even for an exclusion.
func refuseDirectories(tree *sourcetree.FS, patterns []pathPattern) error {
	for name, isDir := range tree.Walk(".") {
		for _, pattern := range patterns {
			if isDir && name != "." && matchNewGlob(pattern.Path, name) && hasFiles(tree, name) {
				return fmt.Errorf("%q matches the directory %s, but must match only files", pattern.Path, name)
			}
		}
	}
	return nil
}

func matchingFiles(tree *sourcetree.FS, patterns []pathPattern, match func(pattern, name string) bool) (names []string) {
	for name, isDir := range tree.Walk(".") {
		if !isDir && selects(patterns, name, match) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
