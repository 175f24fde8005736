package argocd

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"iter"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	"helm.sh/helm/v4/pkg/strvals"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// valuesFile is a file or a glob in a tree. Without a tree, it is a URL.
type valuesFile struct {
	tree *sourcetree.FS
	name string
}

// values merges all sources of values as Helm does with the flags that Argo CD passes.
func (r *renderer) values(options *api.Helm) (map[string]any, error) {
	merged, err := r.mergeFiles(options.ValueFiles, options.IgnoreMissingValueFiles)
	if err != nil {
		return nil, err
	}
	text := []byte(options.Values)
	if options.ValuesObject != nil {
		text = options.ValuesObject.Raw
	}
	inline, err := loader.LoadValues(bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("helm.values: %w", err)
	}
	merged = loader.MergeMaps(merged, inline)
	return merged, r.setParameters(options, merged)
}

// checkReferencedValues finds the mistakes and the downloads in $ref files while the chart itself is not downloaded.
func (r *renderer) checkReferencedValues() {
	options := cmp.Or(r.Source.Helm, &api.Helm{})
	referenced := slices.DeleteFunc(slices.Clone(options.ValueFiles), func(name string) bool { return r.Refs == nil || !strings.HasPrefix(name, "$") })
	if _, err := r.mergeFiles(referenced, options.IgnoreMissingValueFiles); err != nil {
		r.fail(err)
	}
}

func (r *renderer) mergeFiles(names []string, ignoresMissing bool) (map[string]any, error) {
	found, err := r.findValueFiles(names, ignoresMissing)
	if err != nil {
		return nil, fmt.Errorf("helm.valueFiles: %w", err)
	}
	merged := map[string]any{}
	for _, file := range found {
		text, err := r.readValues(file)
		if err != nil {
			return nil, fmt.Errorf("helm.valueFiles: %w", err)
		}
		values, err := loader.LoadValues(bytes.NewReader(text))
		if err != nil {
			return nil, file.syntaxError(text, err)
		}
		if values["sops"] != nil && bytes.Contains(text, []byte(manifests.Encrypted)) {
			return nil, unchecked(cause.Encrypted, "SOPS has encrypted the values in %s", secrets.StripFromURLs(file.name))
		}
		merged = loader.MergeMaps(merged, values)
	}
	return merged, nil
}

func (f valuesFile) syntaxError(text []byte, err error) error {
	failure := asFailure(fmt.Errorf("%s: %w", f.name, err))
	if wrong := manifests.CheckSyntax(f.name, text); wrong != nil && f.tree != nil {
		failure.Place = manifests.Place{File: f.tree.Local(f.name), Line: wrong.Line}
	}
	return failure
}

// findValueFiles mirrors Argo CD's getResolvedValueFiles. A file counts once, and where it is named rather than where a glob finds it.
func (r *renderer) findValueFiles(names []string, ignoresMissing bool) (found []valuesFile, err error) {
	named := make([]valuesFile, len(names))
	for i, name := range names {
		if named[i], err = r.resolve(name); err != nil {
			return nil, err
		}
	}
	for i, entry := range named {
		expanded := entry.expand()
		if len(expanded) == 0 && !ignoresMissing {
			return nil, fmt.Errorf("there is no file %q. Correct the path, or set ignoreMissingValueFiles", names[i])
		}
		for _, file := range expanded {
			if !slices.Contains(found, file) && (file == entry || !slices.Contains(named, file)) {
				found = append(found, file)
			}
		}
	}
	return found, nil
}

// expand returns the files that exist, in the order of doublestar's Glob: a directory's own come before those below it.
func (f valuesFile) expand() []valuesFile {
	if f.tree == nil || f.tree.IsFile(f.name) || f.tree.IsDir(f.name) {
		return []valuesFile{f}
	}
	if !strings.ContainsAny(f.name, "*?[") {
		return nil
	}
	names := slices.Collect(globbed(f.tree, f.name, doublestar.Match))
	parents := func(name string) []string { return strings.Split(strings.TrimSuffix(name, path.Base(name)), "/") }
	slices.SortStableFunc(names, func(a, b string) int { return slices.Compare(parents(a), parents(b)) })
	return lists.Map(names, func(name string) valuesFile { return valuesFile{f.tree, name} })
}

// globbed yields the files and directories that a glob matches.
func globbed(tree *sourcetree.FS, pattern string, match func(pattern, name string) (bool, error)) iter.Seq[string] {
	return func(yield func(string) bool) {
		base, rest := doublestar.SplitPattern(pattern)
		dir, _ := tree.Resolve(base) // Walk finds nothing then
		for name := range tree.Walk(base) {
			if isMatch, _ := match(rest, files.Relative(dir, name)); isMatch && name != dir && !yield(name) {
				return
			}
		}
	}
}

// resolve mirrors Argo CD's ResolveValueFilePathOrUrl and getResolvedRefValueFile.
func (r *renderer) resolve(written string) (file valuesFile, err error) {
	file = valuesFile{r.tree, r.Variables.expand(written)}
	if ref, rest, _ := strings.Cut(written, "/"); strings.HasPrefix(ref, "$") && r.Refs != nil {
		file.name = "/" + r.Variables.expand(rest)
		if file.tree, err = r.openRef(ref); err != nil {
			return file, err
		}
	}
	switch parsed, err := url.Parse(file.name); {
	case err != nil || parsed.Scheme == "":
	case parsed.Scheme == "https" || parsed.Scheme == "http":
		return valuesFile{name: file.name}, nil
	default:
		return file, unchecked(cause.NotRendered, "celgate does not run the Helm plugin for values from %s://", parsed.Scheme)
	}
	if path.IsAbs(file.name) {
		file.name = path.Join(".", file.name)
	} else {
		file.name = path.Join(r.dir, file.name)
	}
	if _, err := file.tree.Resolve(file.name); errors.Is(err, sourcetree.ErrOutside) {
		return file, fmt.Errorf("%q is outside the repository", written)
	}
	return file, nil
}

func (r *renderer) openRef(name string) (*sourcetree.FS, error) {
	ref, exists := r.Refs[name]
	switch missing := ref.Missing(r.Options.Downloads); {
	case !exists:
		return nil, fmt.Errorf("no source has the ref %q", name[1:])
	case ref.Remote.Kind == pulled.Chart:
		return nil, fmt.Errorf("the source with the ref %q is a chart, but must be a repository", name[1:])
	case len(missing) > 0:
		return nil, NotDownloaded(missing)
	}
	return ref.Open(r.Options.Downloads)
}

func (r *renderer) readValues(file valuesFile) ([]byte, error) {
	if file.tree != nil {
		return r.read(file.tree, file.name)
	}
	reference := pulled.Reference{Kind: pulled.File, URL: file.name}
	text, err := r.Options.Downloads.Read(reference)
	if errors.Is(err, pulled.ErrMissing) {
		return nil, NotDownloaded([]pulled.Request{{Reference: reference}})
	}
	return text, err
}

// setParameters applies --set, then --set-string, then --set-file.
func (r *renderer) setParameters(options *api.Helm, values map[string]any) error {
	for _, isString := range []bool{false, true} {
		parse := strvals.ParseInto
		if isString {
			parse = strvals.ParseIntoString
		}
		for _, p := range options.Parameters {
			if p.ForceString == isString && parse(p.Name+"="+escapeCommas(r.Variables.expand(p.Value)), values) != nil {
				return fmt.Errorf("helm.parameters: Helm cannot set %q. Check its syntax, and the types of the values above it", p.Name) // the error may quote the value
			}
		}
	}
	for _, p := range options.FileParameters {
		file, err := r.resolve(p.Path)
		if err == nil {
			err = strvals.ParseIntoFile(p.Name+"=file", values, func([]rune) (any, error) {
				text, err := r.readValues(file)
				return string(text), err
			})
		}
		if err != nil {
			return fmt.Errorf("helm.fileParameters: %w", err)
		}
	}
	return nil
}

// escapeCommas mirrors Argo CD's cleanSetParameters.
func escapeCommas(value string) string {
	if strings.HasPrefix(value, "{") && strings.HasSuffix(value, "}") {
		return value
	}
	return strings.NewReplacer(`\,`, `\,`, `,`, `\,`).Replace(value)
}
