package kustomize

import (
	"bytes"
	"context"
	"path/filepath"

	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

var buildTask = worker.Register("kustomize", func(_ context.Context, b *build) (*Result, error) { return b.run(), nil })

// Output is the result of a build, before variables are substituted.
type Output struct {
	result *Result
	// dir is the user's name for the directory at path, and place is for what has no better origin.
	dir, path string
	place     manifests.Place
	exclude   files.Patterns
}

// Build builds a canonical directory among the checked paths. loadAnywhere overrides the load restrictor of the settings.
func (s *Set) Build(ctx context.Context, dir string, loadAnywhere bool) *Output {
	request := &build{Options: OptionsOf(s.settings), Dir: dir, Root: s.settings.Root, Allowed: s.settings.Files.Allowed()}
	output := &Output{path: dir, dir: s.repository.DirName(dir), exclude: s.settings.Exclude}
	request.LoadAnywhere = request.LoadAnywhere || loadAnywhere
	if k := s.At(dir); k != nil {
		output.place = manifests.Place{File: k.File.Name, Line: 1}
	}
	result, err := buildTask.Run(debuglog.For(ctx, output.dir), s.workers, request)
	if err != nil {
		result = &Result{Failure: &deployment.Failure{Cause: cause.BuildFailed, Text: err.Error()}}
	}
	if result.Failure == nil || result.Failure.Needs != "" {
		s.repository.MarkUsed(result.Read...)
	}
	output.result = result
	return output
}

// Entries returns the failure, if any, and the objects with the values of variables.
func (o *Output) Entries(variables manifests.Variables) (entries []deployment.Entry) {
	if failure := o.result.Failure; failure != nil {
		failure.Place = o.place
		failure.What = "kustomization"
		entries = append(entries, deployment.Entry{Failure: failure})
	}
	reader := manifests.Reader{Variables: variables}
	for _, object := range o.result.Objects {
		origin := o.place
		if object.File != "" {
			origin = manifests.Place{File: filepath.Join(o.dir, files.Relative(o.path, object.File)), Line: object.Line}
		}
		// Flux substitutes in YAML, where a variable without quotes can become a number.
		text := []byte(object.JSON)
		if variables != nil && bytes.Contains(text, []byte("$")) {
			text, _ = yaml.JSONToYAML(text) // it is valid JSON
		}
		for document, err := range reader.Read(origin.File, bytes.NewReader(text), nil) {
			entry := deployment.NewEntry(document, err)
			if err != nil {
				entry.Failure.Place = origin
			} else {
				document.Place = origin
				document.BuiltFrom = o.dir
				entry.Excluded = o.exclude.Match(origin.File)
			}
			entries = append(entries, entry)
		}
	}
	return entries
}

// Read returns the canonical paths of the files that the build has read. One that fails may have needed more.
func (o *Output) Read() (paths []string, isComplete bool) {
	return o.result.Read, o.result.Failure == nil
}
