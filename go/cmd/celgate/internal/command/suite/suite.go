// Package suite tests policies: it compares the verdicts on objects with expectations in celgate-test.yaml.
package suite

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// FileName is the name of a suite's file.
const FileName = "celgate-test.yaml"

// Suite is a celgate-test.yaml. Its paths are relative to its directory.
type Suite struct {
	// Policies and With are files and directories with existing objects, like the flags of the same names.
	Policies []string `json:"policies"`
	With     []string `json:"with"`
	// Complete is true if the cluster has no other objects.
	Complete bool `json:"complete"`
	// Pods is the default of the tests.
	Pods  bool   `json:"pods"`
	Tests []Test `json:"-"`

	files *files.FS
	path  string
	// raw is the file as it was read.
	raw []byte
}

// Test is an expectation.
type Test struct {
	Name string `json:"name"`
	// Object is a file name or an inline object.
	Object json.RawMessage `json:"object"`
	// Patch is a merge patch for the object. An update has the object as its old version, and the patched one as its new
	// state.
	Patch json.RawMessage `json:"patch"`
	// Old is the old version of the object: a file name or an inline object.
	Old json.RawMessage `json:"old"`

	Operation   settings.Operation `json:"operation"`
	Subresource string             `json:"subresource"`
	User        User               `json:"user"`
	// ServerSide and ForceConflicts are kubectl's flags.
	ServerSide     bool `json:"serverSide"`
	ForceConflicts bool `json:"forceConflicts"`

	// Pods is true if the expectation for a workload is about its Pod.
	Pods bool `json:"pods"`

	Expect Expectation `json:"expect"`
	// Message is a substring of the denial, warning or audit annotation.
	Message string `json:"message"`
	// Result has fields that the object must have when it is stored, after MutatingAdmissionPolicies have changed it.
	Result json.RawMessage `json:"result"`
	// Stored is a file that has the objects exactly as `check -o yaml` prints them.
	Stored string `json:"stored"`
	// Policy is the policy that the expectation is about. It must match the request, unless unmatched is expected.
	Policy string `json:"policy"`

	// result is Result, decoded.
	result map[string]any
	line   int
	// problem is why the test cannot run.
	problem error
	// objectResults are the results of the last run.
	objectResults []*objectResult
	// secrets are the values that the output of the last run must not show.
	secrets secrets.Values
}

// User sends a request.
type User struct {
	Name   string              `json:"name"`
	Groups []string            `json:"groups"`
	UID    string              `json:"uid"`
	Extra  map[string][]string `json:"extra"`
}

// Expectation is the expected result of a test.
type Expectation string

// The expectations.
const (
	Allowed   Expectation = "allowed"
	Denied    Expectation = "denied"
	Warned    Expectation = "warned"
	Audited   Expectation = "audited"
	Unmatched Expectation = "unmatched"
)

var expectations = []Expectation{Allowed, Denied, Warned, Audited, Unmatched}

// IsFile reports whether a path has the name of a suite's file.
func IsFile(path string) bool {
	return filepath.Base(path) == FileName || filepath.Base(path) == "celgate-test.yml"
}

// Find returns the suite files that paths name, and warnings about what it could not search. Directories are searched
// recursively for celgate-test.yaml.
func Find(fsys *files.FS, paths []string) (suites, warnings []string, err error) {
	for _, path := range paths {
		errNone := fmt.Errorf("%s has no %s", path, FileName)
		scanned, err := repository.Scan(fsys, []string{path}, repository.Options{NoIgnore: true})
		if errors.Is(err, repository.ErrEmpty) {
			return nil, nil, errNone
		}
		if err != nil {
			return nil, nil, err
		}
		before := len(suites)
		for _, file := range scanned.Unclaimed() {
			if file.Named || IsFile(file.Name) {
				suites = append(suites, file.Name)
			}
		}
		for _, skipped := range scanned.Account().Skipped {
			if IsFile(skipped.File) { // a broken link or a pipe, which Load reports
				suites = append(suites, skipped.File)
			}
		}
		if len(suites) == before {
			return nil, nil, errNone
		}
		warnings = append(warnings, scanned.Account().Unread()...)
	}
	return suites, warnings, nil
}

// DeniedFiles returns the files with the objects that a suite expects to be denied as they are.
func DeniedFiles(fsys *files.FS, path string) (denied []string) {
	s, _ := Load(fsys, path) // `celgate test` reports the error
	for _, test := range s.Tests {
		var file string
		if test.Expect == Denied && len(test.Patch) == 0 && json.Unmarshal(test.Object, &file) == nil {
			denied = append(denied, s.relative(file))
		}
	}
	return denied
}

// Load reads a suite's file.
func Load(fsys *files.FS, path string) (*Suite, error) {
	s := &Suite{files: fsys, path: path}
	raw, err := fsys.ReadFile(path)
	if err != nil {
		return s, err
	}
	return s, s.parse(raw)
}

func (s *Suite) parse(raw []byte) error {
	s.raw = raw
	text, err := manifests.Normalize(raw)
	if err != nil {
		return err
	}
	value, err := manifests.DecodeSettings(text)
	if err != nil {
		return err
	}
	content := struct {
		*Suite
		Tests []json.RawMessage `json:"tests"`
	}{Suite: s}
	if err := manifests.DecodeStrict(value, &content); err != nil {
		return err
	}
	if len(content.Tests) == 0 {
		return errors.New("it has no tests")
	}
	lines := manifests.LinesOf(text, "tests")
	s.Tests = make([]Test, len(content.Tests))
	for i := range s.Tests {
		test := &s.Tests[i]
		test.Pods = s.Pods
		if i < len(lines) {
			test.line = lines[i]
		}
		test.problem = manifests.DecodeStrict(content.Tests[i], test)
		if test.problem == nil {
			test.problem = test.check()
		}
		if test.Name == "" {
			test.Name = fmt.Sprintf("test %d", i+1)
		}
	}
	return nil
}

func (t *Test) check() error {
	if len(t.Object) == 0 {
		return errors.New("it has no object")
	}
	if t.Expect != "" && !slices.Contains(expectations, t.Expect) {
		return fmt.Errorf("expect is %q, but must be one of %v", t.Expect, expectations)
	}
	if t.Stored != "" && t.Expect == Denied {
		return errors.New("it has the field stored, but a denied object is not stored")
	}
	if len(t.Result) > 0 && string(t.Result) != "null" { // null overrides the result of a merge key
		if t.Expect == Denied {
			return errors.New("it expects a result, but a denied object has none")
		}
		if err := utiljson.Unmarshal(t.Result, &t.result); err != nil || t.result == nil {
			return errors.New("result must be a mapping with fields of the object")
		}
	}
	if t.Operation != "" {
		return t.Operation.Set(string(t.Operation))
	}
	return nil
}
