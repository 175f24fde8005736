package provenance

import (
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// file is an input of a build. It is parsed only if it may concern a finding.
type file struct {
	text string
	// documents have the type of a kustomization, which also has the kind and name of any other object.
	documents      func() []types.Kustomization
	mayHaveSecrets func() bool
	lines          func() []string
	edits          func() []int
	// keys caches keysAt.
	keys    map[int][]string
	locator func() *manifests.Locator
}

// secretKind matches a Secret or its generator, but not the usual references to one.
var secretKind = regexp.MustCompile(`(?m)^kind: *["']?Secret\b|\b(stringData|secretGenerator)["']?:|kind["']?: *["']?Secret\b(?s:.*)\bdata["']?:`)

func (in *Inputs) read(path string) *file {
	if in.byPath[path] != nil {
		return in.byPath[path]
	}
	f := &file{keys: map[int][]string{}}
	if manifests.HasExtension(path) || isKustomization(path) || isTemplate(path) {
		text, _ := manifests.ReadText(in.settings.Files, path) // its build reports the error
		f.text = string(text)
	}
	f.lines = sync.OnceValue(func() []string { return strings.Split(f.text, "\n") })
	f.locator = sync.OnceValue(func() *manifests.Locator { return manifests.LocatorOf([]byte(f.text)) })
	f.edits = sync.OnceValue(func() []int { return in.editedLines(path, f.text) })
	f.documents = sync.OnceValue(func() []types.Kustomization { return parse(f.text) })
	f.mayHaveSecrets = sync.OnceValue(func() bool { return secretKind.MatchString(f.text) })
	in.byPath[path] = f
	return f
}

// entryStart captures the indentation of a line, with the dashes of lists, and then its key and its value.
var entryStart = regexp.MustCompile(`^( *(?:- +)*)(?:["']?([\w./-]+)["']?:(?: +["']?([^\s"']*)|\s*$)|[^\s#{])`)

// maxNesting is the number of lines above a line that keysAt looks at.
const maxNesting = 1000

// keysAt returns the keys that lead to a line, as far as indentation tells. In a JSON patch they begin with its path.
func (f *file) keysAt(line int) []string {
	if f.keys[line] == nil {
		f.keys[line] = f.findKeys(line)
	}
	return f.keys[line]
}

func (f *file) findKeys(line int) []string {
	keys := []string{}
	depth := math.MaxInt
	for _, text := range slices.Backward(f.lines()[max(line-maxNesting, 0):line]) {
		if len(text)-len(strings.TrimLeft(text, " ")) > depth { // most lines are, and the pattern is slow
			continue
		}
		match := entryStart.FindStringSubmatch(text)
		if match == nil {
			continue
		}
		isOwnLine := depth == math.MaxInt && strings.HasPrefix(match[3], "/spec/") // and not the path of a probe
		isAboveValue := len(match[1]) == depth && slices.Index(keys, "value") == 0
		if match[2] == "path" && strings.HasPrefix(match[3], "/") && (isOwnLine || isAboveValue) {
			isIndex := func(step string) bool { return strings.Trim(step, "-0123456789") == "" }
			return append(slices.DeleteFunc(strings.Split(match[3], "/"), isIndex), keys[min(len(keys), 1):]...)
		}
		if len(match[1]) < depth {
			depth = len(match[1])
			keys = append(strings.Fields(match[2]), keys...)
		}
		if depth == 0 {
			break
		}
	}
	return keys
}

func parse(text string) (documents []types.Kustomization) {
	for chunk := range manifests.Split([]byte(text)) {
		var document types.Kustomization
		_ = yaml.Unmarshal(chunk.Text, &document) // it has the fields that are valid
		documents = append(documents, document)
	}
	return documents
}

func isKustomization(path string) bool {
	return slices.Contains(kustomize.FileNames, filepath.Base(path))
}

func isTemplate(path string) bool { return strings.Contains(filepath.ToSlash(path), "/templates/") }

// chartPart matches the files of a chart that have no values, and apiVersion a manifest.
var (
	chartPart  = regexp.MustCompile(`/(templates|crds)/|/(Chart\.yaml|values\.schema\.json)$`)
	apiVersion = regexp.MustCompile(`(?m)^(\{\s*)?"?apiVersion"?:`)
)

func (in *Inputs) hasValues(path string) bool {
	if chartPart.MatchString("/"+filepath.ToSlash(files.Relative(in.settings.Root, path))) || isKustomization(path) {
		return false
	}
	text := in.read(path).text
	return text != "" && !apiVersion.MatchString(text)
}
