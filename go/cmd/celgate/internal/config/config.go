// Package config reads and writes celgate.yaml. docs/celgate.schema.json describes the file for editors.
package config

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

// FileName is the name of the file.
const FileName = "celgate.yaml"

// Config has the settings of a repository. In the file, paths are relative to its directory. Read makes them relative to the
// working directory.
type Config struct {
	Kubernetes     scalar   `json:"kubernetes"`
	Policies       []string `json:"policies"`
	With           []string `json:"with"`
	Snapshot       string   `json:"snapshot"`
	Complete       bool     `json:"complete"`
	Namespace      string   `json:"namespace"`
	ServerSide     bool     `json:"serverSide"`
	ForceConflicts bool     `json:"forceConflicts"`
	Pods           bool     `json:"pods"`
	FailOn         string   `json:"failOn"`
	SkipUnknown    bool     `json:"skipUnknown"`
	SkipKinds      []string `json:"skipKinds"`
	Exclude        []string `json:"exclude"`
	LoadRestrictor string   `json:"loadRestrictor"`

	Variables  map[string]scalar  `json:"variables"`
	Charts     []repository.Chart `json:"charts"`
	Exceptions verdict.Exceptions `json:"exceptions"`

	// Dir is the file's directory. Excluded is the parsed form of Exclude, and Version that of Kubernetes.
	Dir      string              `json:"-"`
	Excluded repository.Patterns `json:"-"`
	Version  kubeversion.Minor   `json:"-"`
}

// scalar is a string, which may be written as a number or a boolean.
type scalar struct {
	text string
	// isString is false if YAML may have changed how it is written, as with 1.10, 010 or yes.
	isString bool
}

// UnmarshalJSON implements json.Unmarshaler.
func (s *scalar) UnmarshalJSON(data []byte) error {
	if s.text, s.isString = string(data), data[0] == '"'; s.isString {
		return json.Unmarshal(data, &s.text)
	}
	return nil
}

// Find returns the file for a path: the closest one in its directory or above it, within its git checkout. It returns "" if
// there is none. The result is relative if path is.
func Find(path string) string {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		path = filepath.Dir(path)
	}
	for dir := path; ; dir = filepath.Join(dir, "..") {
		for _, name := range []string{FileName, "celgate.yml"} {
			if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
				return filepath.Join(dir, name)
			}
		}
		absolute, err := filepath.Abs(dir)
		if _, noGit := os.Stat(filepath.Join(dir, ".git")); noGit == nil || err != nil || filepath.Dir(absolute) == absolute {
			return ""
		}
	}
}

// Read reads and validates a file.
func Read(file string) (*Config, error) {
	c := &Config{Dir: filepath.Dir(file)}
	err := manifests.ReadSettings(file, c)
	if err == nil {
		err = errors.Join(c.checkSettings(), c.checkVariables(), c.checkCharts(), c.checkExceptions(file))
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return c, nil
}

// resolve makes paths relative to the working directory.
func (c *Config) resolve(paths []string) {
	for i, path := range paths {
		if !filepath.IsAbs(path) && path != live.Path {
			if paths[i] = filepath.Join(c.Dir, path); paths[i] == live.Path || paths[i] == "-" {
				paths[i] = "./" + paths[i]
			}
		}
	}
}

func (c *Config) path(path string) string {
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(c.Dir, path)
}

func (c *Config) checkSettings() (err error) {
	c.resolve(c.Policies)
	c.resolve(c.With)
	c.Snapshot = c.path(c.Snapshot)
	switch {
	case !slices.Contains([]string{"", "deny", "warn"}, c.FailOn):
		return fmt.Errorf("failOn is %q, but must be deny or warn", c.FailOn)
	case !slices.Contains([]string{"", "rootOnly", "none"}, c.LoadRestrictor):
		return fmt.Errorf("loadRestrictor is %q, but must be rootOnly or none", c.LoadRestrictor)
	case c.Kubernetes.text != "" && c.Kubernetes.text != "null":
		if err := c.Version.UnmarshalText([]byte(c.Kubernetes.text)); err != nil {
			return fmt.Errorf("kubernetes is %s: %w", c.Kubernetes.text, err)
		}
	}
	if c.Excluded, err = repository.ParsePatterns(c.Exclude, c.Dir); err != nil {
		return fmt.Errorf("exclude: %w", err)
	}
	return nil
}

var (
	variableName = regexp.MustCompile(`^[_[:alpha:]]\w*$`)
	exactScalar  = regexp.MustCompile(`^(-?\d+|true|false)$`)
)

func (c *Config) checkVariables() error {
	for _, name := range slices.Sorted(maps.Keys(c.Variables)) {
		if value := c.Variables[name]; !variableName.MatchString(name) {
			return fmt.Errorf("variables: %q is not a valid name. Write it without ${ and }", name)
		} else if name == "true" || name == "false" {
			return errors.New("variables: YAML reads a name such as Y, N or ON as a boolean. Put the name in quotes")
		} else if !value.isString && !exactScalar.MatchString(value.text) {
			return fmt.Errorf("variables.%s must be a string. Put the value in quotes", name)
		}
	}
	return nil
}

// Values returns the variables, or nil if there are none.
func (c *Config) Values() manifests.Variables {
	if len(c.Variables) == 0 {
		return nil
	}
	values := manifests.Variables{}
	for name, value := range c.Variables {
		values[name] = value.text
	}
	return values
}

func (c *Config) checkCharts() error {
	for i := range c.Charts {
		chart := &c.Charts[i]
		if _, err := os.Stat(filepath.Join(c.path(cmp.Or(chart.Path, ".")), "Chart.yaml")); err != nil || chart.Path == "" {
			return fmt.Errorf("charts[%d].path is %q, but must be a directory with a Chart.yaml", i, chart.Path)
		}
		chart.Path = c.path(chart.Path)
		for j, values := range chart.Values {
			chart.Values[j] = c.path(values)
			if _, err := os.Stat(chart.Values[j]); err != nil {
				return fmt.Errorf("charts[%d].values: there is no file %s. Paths are relative to %s", i, values, FileName)
			}
		}
	}
	return nil
}

func (c *Config) checkExceptions(file string) (err error) {
	text, _ := manifests.File(file).Text() // it was read before
	lines := manifests.LinesOf(text, "exceptions")
	for i, e := range c.Exceptions {
		switch {
		case e == nil || strings.TrimSpace(e.Reason) == "":
			return fmt.Errorf("exceptions[%d] needs a reason", i)
		case e.Policy+e.Kind+e.Namespace+e.Name+e.Path == "":
			return fmt.Errorf("exceptions[%d] needs one of policy, kind, namespace, name and path", i)
		case e.Path != "":
			if e.Files, err = repository.ParsePatterns([]string{e.Path}, c.Dir); err != nil {
				return fmt.Errorf("exceptions[%d].path: %w", i, err)
			}
		}
		for _, pattern := range []string{e.Policy, e.Namespace, e.Name} {
			if _, err := path.Match(pattern, ""); err != nil {
				return fmt.Errorf("exceptions[%d]: %q is not a valid pattern", i, pattern)
			}
		}
		if e.Place = file; i < len(lines) {
			e.Place = manifests.Place{File: file, Line: lines[i]}.String()
		}
	}
	return nil
}
