package suite

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// compareStored returns how the stored objects differ from those of the test's file. The order of lists matters.
func (s *Suite) compareStored(test *Test) (differences []string, err error) {
	expected, err := s.read(test.Stored, nil)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("stored: %w. `celgate test --update` writes it", err)
	}
	if err != nil {
		return nil, fmt.Errorf("stored: %w", err)
	}
	if len(expected) != len(test.objectResults) {
		return []string{fmt.Sprintf("%s has %d objects, but the test has %d", test.Stored, len(expected), len(test.objectResults))}, nil
	}
	for i, o := range test.objectResults {
		test.secrets.AddObject(expected[i].Object)
		actual, err := o.StoredObject()
		switch {
		case err != nil:
			return nil, err
		case actual == nil:
			differences = append(differences, fmt.Sprintf("%s is not stored\n%s", o.Object(), o.Message))
		case !reflect.DeepEqual(expected[i].Object.Object, actual):
			differences = append(differences, fmt.Sprintf("%s differs from %s:", o.Object(), expected[i].Place))
			differences = append(differences, exactDifferences(&test.secrets, nil, expected[i].Object.Object, actual)...)
		}
	}
	return differences, nil
}

// exactDifferences returns a line for each value that differs. Elements of lists are compared by their positions.
func exactDifferences(hidden *secrets.Values, path []any, expected, actual any) (lines []string) {
	expectedMap, isMap := expected.(map[string]any)
	actualMap, bothMaps := actual.(map[string]any)
	expectedList, _ := expected.([]any)
	actualList, _ := actual.([]any)
	switch {
	case reflect.DeepEqual(expected, actual):
	case isMap && bothMaps:
		for _, name := range sets.List(sets.KeySet(expectedMap).Union(sets.KeySet(actualMap))) {
			lines = append(lines, exactDifferences(hidden, append(slices.Clip(path), name), expectedMap[name], actualMap[name])...)
		}
	case len(expectedList) > 0 && len(expectedList) == len(actualList):
		for i := range expectedList {
			lines = append(lines, exactDifferences(hidden, append(slices.Clip(path), i), expectedList[i], actualList[i])...)
		}
	default:
		lines = []string{fmt.Sprintf("%s is %s, expected %s", objectdiff.PathText(path), short(hidden, actual), short(hidden, expected))}
	}
	return lines
}

// writeStored writes the test's file, if all its objects are stored and the file differs from them.
func (s *Suite) writeStored(test *Test, notes io.Writer) error {
	if differences, err := s.compareStored(test); err == nil && len(differences) == 0 {
		return nil
	}
	var text bytes.Buffer
	for _, o := range test.objectResults {
		if o.Decision != cluster.Admitted {
			return nil
		}
		if err := o.WriteStored(&text); err != nil {
			return err
		}
	}
	if !filepath.IsLocal(test.Stored) {
		return fmt.Errorf("stored: %s is not written, as it is outside the suite's directory", test.Stored)
	}
	if s.wouldReplaceInput(test) {
		return fmt.Errorf("stored: %s is not written, as it is an input of the suite", test.Stored)
	}
	existing, err := s.files.ReadFile(s.relative(test.Stored))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("stored: %w", err)
	}
	written, err := rewriteStored(existing, text.Bytes())
	if err != nil {
		return fmt.Errorf("stored: %s is not updated: %w. Delete it to have it written again", test.Stored, err)
	}
	return s.write(s.relative(test.Stored), written, notes)
}

// wouldReplaceInput reports whether a test's stored file is the suite, one of its named inputs, or a file with other policies.
// It may be in a directory of inputs, as with `policies: [.]`.
func (s *Suite) wouldReplaceInput(test *Test) bool {
	isStored := func(path string) bool { return files.Same(s.relative(path), s.relative(test.Stored)) }
	isOtherPolicy := func(d *manifests.Document) bool {
		return cluster.IsPolicyOrBinding(d.Object) && !slices.ContainsFunc(test.objectResults, func(o *objectResult) bool { return o.Kind == d.Object.GetKind() })
	}
	existing, _ := s.read(test.Stored, nil) // it may not exist yet
	return slices.ContainsFunc(slices.Concat(s.Policies, s.With, []string{filepath.Base(s.path)}), isStored) || slices.ContainsFunc(existing, isOtherPolicy)
}
