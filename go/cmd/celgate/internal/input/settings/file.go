package settings

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// FileName is the name of the file with settings.
const FileName = "celgate.yaml"

// FileNames are all names that the file may have, by precedence.
var FileNames = []string{FileName, "celgate.yml"}

// file is the content of celgate.yaml.
type file struct {
	Kubernetes     json.RawMessage   `json:"kubernetes"`
	Policies       []string          `json:"policies"`
	With           []string          `json:"with"`
	Snapshot       string            `json:"snapshot"`
	Complete       bool              `json:"complete"`
	Namespace      string            `json:"namespace"`
	ServerSide     bool              `json:"serverSide"`
	ForceConflicts bool              `json:"forceConflicts"`
	Pods           bool              `json:"pods"`
	FailOn         string            `json:"failOn"`
	Strict         bool              `json:"strict"`
	SkipUnknown    bool              `json:"skipUnknown"`
	SkipKinds      []string          `json:"skipKinds"`
	Exclude        []string          `json:"exclude"`
	LoadRestrictor string            `json:"loadRestrictor"`
	Variables      map[string]any    `json:"variables"`
	Flux           Flux              `json:"flux"`
	Charts         []Chart           `json:"charts"`
	ArgoCD         ArgoCD            `json:"argoCD"`
	HelmClientSide bool              `json:"helmClientSide"`
	Clusters       []ManagedCluster  `json:"clusters"`
	Checkout       Checkout          `json:"checkout"`
	CRDs           []json.RawMessage `json:"crds"`
	Exceptions     Exceptions        `json:"exceptions"`

	// name is the file's name, and scope the canonical directory that it describes.
	name, scope string
	// locate is nil unless the file is that of a commit, whose copy lacks what is not in git.
	locate func(path string) string
	// written has the values as they are written. Conversion to JSON changes scalars such as 1.10, 010 and yes.
	written map[string]yamlv3.Node
	asJSON  []byte

	version     kubeversion.Minor
	versionText string
	definitions []Definitions
	excluded    files.Patterns
	variables   manifests.Variables
}

// In returns the file with settings in a directory, or "". A broken symlink counts, so that reading it fails.
func In(dir string) string {
	for _, name := range FileNames {
		if _, err := os.Lstat(filepath.Join(dir, name)); err == nil {
			return filepath.Join(dir, name)
		}
	}
	return ""
}

// Find returns the closest file with settings at or above a directory, within its git checkout, or "".
func Find(dir string) string { return findAbove(dir, In) }

func findAbove(dir string, fileIn func(dir string) string) string {
	for ; ; dir = filepath.Join(dir, "..") {
		if file := fileIn(dir); file != "" {
			return file
		}
		if path := files.Canonical(dir); files.Exists(filepath.Join(dir, ".git")) || filepath.Dir(path) == path || !filepath.IsAbs(path) {
			return ""
		}
	}
}

// readFile completes and validates a file that has its name and its scope.
func readFile(fsys *files.FS, f *file) (*file, error) {
	text, err := manifests.ReadText(fsys, f.name)
	if err != nil {
		return nil, err
	}
	if err := f.parse(text); err != nil {
		return nil, fmt.Errorf("%s: %w", f.name, err)
	}
	return f, nil
}

func (f *file) parse(text []byte) error {
	value, err := manifests.DecodeSettings(text)
	if err != nil {
		return err
	}
	f.asJSON = value
	if err := manifests.DecodeStrict(value, f); err != nil {
		return err
	}
	if err := yamlv3.Unmarshal(text, &f.written); err != nil {
		return err
	}
	return errors.Join(
		f.checkChoices(), f.parseVersion(), f.parseExclude(), f.parseVariables(), f.parseCharts(), f.parseClusters(), f.parseDefinitions(), f.parseExceptions())
}

func (f *file) has(key string) bool {
	node, ok := f.written[key]
	return ok && node.ShortTag() != "!!null"
}

// decode decodes the value of a key as it is written. A scalar of any type can be decoded into a string.
func (f *file) decode(key string, into any) error {
	if !f.has(key) {
		return nil
	}
	node := f.written[key]
	return node.Decode(into)
}

// comparable returns the values of all keys except charts, without comments and layout.
func (f *file) comparable() map[string]any {
	values := map[string]any{}
	_ = json.Unmarshal(f.asJSON, &values) // parse has decoded it
	if values == nil {
		return nil
	}
	delete(values, "charts")
	values["kubernetes"] = f.versionText
	values["variables"] = f.variables
	return values
}

func (f *file) dir() string { return filepath.Dir(f.name) }

// path returns a path of the file relative to the working directory.
func (f *file) path(path string) string {
	if !filepath.IsAbs(path) {
		path = filepath.Join(f.dir(), path)
	}
	if f.locate != nil {
		return f.locate(path)
	}
	return path
}

// existing resolves the paths of existing objects. They are beside the file, also if that is in a protected checkout.
func (f *file) existing(paths []string) []string {
	return lists.Map(paths, func(path string) string { return Reference(f.dir(), path) })
}

// Reference resolves a path of objects that a file in dir names. It keeps live.Path.
func Reference(dir, path string) string {
	if path == live.Path {
		return path
	}
	if !filepath.IsAbs(path) {
		path = filepath.Join(dir, path)
	}
	if path == live.Path || path == files.Stdin {
		path = "./" + path // a file or directory of that name
	}
	return path
}

// checked resolves a path among the checked files. It prefers the scope to the file's own directory.
func (f *file) checked(path string) string {
	if inScope := filepath.Join(f.scope, path); !filepath.IsAbs(path) && files.Exists(inScope) {
		return inScope
	}
	return f.path(path)
}

// patterns parses patterns for the checked files.
func (f *file) patterns(patterns ...string) (files.Patterns, error) {
	dirs := []string{f.scope}
	// A file outside the repository may also spell out the way to it.
	way := filepath.ToSlash(files.Relative(files.Canonical(f.dir()), f.scope)) + "/"
	if way != "./" && slices.ContainsFunc(patterns, func(pattern string) bool { return strings.Contains(pattern, way) }) {
		dirs = append(dirs, f.dir())
	}
	return files.ParsePatterns(patterns, dirs...)
}

func (f *file) checkChoices() error {
	switch {
	case !slices.Contains([]string{"", FailOnDeny, FailOnWarn}, f.FailOn):
		return fmt.Errorf("failOn is %q, but must be deny or warn", f.FailOn)
	case !slices.Contains([]string{"", "rootOnly", "none"}, f.LoadRestrictor):
		return fmt.Errorf("loadRestrictor is %q, but must be rootOnly or none", f.LoadRestrictor)
	}
	return f.ArgoCD.validate()
}

func (f *file) parseVersion() error {
	if f.decode("kubernetes", &f.versionText) != nil {
		f.versionText = string(f.Kubernetes)
	}
	if err := VersionFlag(&f.version).Set(f.versionText); err != nil {
		return fmt.Errorf("kubernetes is %s: %w", f.versionText, err)
	}
	return nil
}

func (f *file) parseExclude() (err error) {
	if f.excluded, err = f.patterns(f.Exclude...); err != nil {
		return fmt.Errorf("exclude: %w", err)
	}
	return nil
}

var variableName = regexp.MustCompile(`^[_[:alpha:]]\w*$`)

func (f *file) parseVariables() error {
	var written map[string]yamlv3.Node
	if err := f.decode("variables", &written); err != nil {
		return fmt.Errorf("variables: %w", err)
	}
	if len(written) > 0 {
		f.variables = manifests.Variables{}
	}
	for _, name := range slices.Sorted(maps.Keys(written)) {
		if !variableName.MatchString(name) {
			return fmt.Errorf("variables: %q is not a valid name. Write it without ${ and }", name)
		}
		var value *string
		if node := written[name]; node.Decode(&value) != nil || value == nil {
			return fmt.Errorf("variables.%s must be a string. Put the value in quotes", name)
		}
		f.variables[name] = *value
	}
	return nil
}
