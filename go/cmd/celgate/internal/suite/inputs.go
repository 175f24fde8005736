package suite

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
)

// environment is the cluster that a suite runs against.
type environment struct {
	*cluster.Cluster
	settings *settings.Settings
	skipped  []repository.SkippedFile
}

// open returns the suite's cluster, which must be closed. A suite without policies is about those of celgate.yaml. One with
// policies describes its own cluster, and its results must not change when the repository gains a snapshot or variables.
// So it gets these only if it cannot be decided without them.
func (s *Suite) open(ctx context.Context, p *pipeline.Pipeline) (*environment, error) {
	shared := *p.Settings
	if slices.Contains(slices.Concat(s.Policies, s.With), live.Path) {
		shared.Snapshot = ""
	}
	if len(s.Policies) == 0 && (len(shared.Policies) == 0 || shared.IsFromFile("policies")) {
		return s.openWith(ctx, p, shared, true)
	}
	shared.Namespace = ""
	shared.Complete = false
	if shared.IsFromFile("policies") {
		shared.Policies = nil
	}
	own := shared
	own.Snapshot = ""
	own.Variables = nil
	own.Charts = nil
	if own.IsFromFile("with") {
		own.With = nil
	}
	e, err := s.openWith(ctx, p, own, false)
	hasMore := shared.Snapshot != "" || shared.Variables != nil || shared.Charts != nil || shared.IsFromFile("with")
	if !hasMore || err == nil && s.isDecided(ctx, e.Cluster) {
		return e, err
	}
	if err == nil {
		e.Close()
	}
	return s.openWith(ctx, p, shared, false)
}

func (s *Suite) openWith(ctx context.Context, p *pipeline.Pipeline, base settings.Settings, snapshotPolicies bool) (*environment, error) {
	s.variables = base.Variables
	all := s.AddTo(base)
	existing, err := p.ReadExisting(ctx, all)
	if err != nil {
		return nil, err
	}
	if !snapshotPolicies {
		existing.Snapshot = slices.DeleteFunc(existing.Snapshot, func(d *manifests.Document) bool { return cluster.IsPolicyOrBinding(d.Object) })
		existing.Complete = s.Complete
	}
	c, err := cluster.New(ctx, existing.Description)
	if err != nil {
		return nil, err
	}
	return &environment{c, all, existing.Skipped}, nil
}

// isDecided reports whether all valid tests get verdicts from a cluster.
func (s *Suite) isDecided(ctx context.Context, c *cluster.Cluster) bool {
	return !slices.ContainsFunc(s.Tests, func(test Test) bool {
		results, err := s.run(ctx, c, nil, &test)
		return err != nil && test.problem == nil || slices.ContainsFunc(results, func(o *objectResult) bool { return o.Decision == cluster.Undecided })
	})
}

// AddTo returns settings with the suite's existing objects added.
func (s *Suite) AddTo(base settings.Settings) *settings.Settings {
	base.Complete = base.Complete || s.Complete
	for _, path := range s.Policies {
		base.Policies = append(slices.Clip(base.Policies), s.relative(path))
	}
	for _, path := range s.With {
		base.With = append(slices.Clip(base.With), s.relative(path))
	}
	return &base
}

func (s *Suite) relative(path string) string {
	return settings.Reference(filepath.Dir(s.path), path)
}

// read returns the objects of a file or directory. It builds nothing.
func (s *Suite) read(path string, variables manifests.Variables) ([]*manifests.Document, error) {
	scanned, err := repository.Scan(s.files.WithReference(s.relative(path)), []string{s.relative(path)}, repository.Options{NoIgnore: true})
	if err != nil {
		return nil, err
	}
	if unread := scanned.Account().Unread(); len(unread) > 0 {
		return nil, errors.New(unread[0])
	}
	return manifests.Collect(scanned.Sources(variables))
}

// Requests are what a test sends.
type Requests struct {
	manifests.Place
	// Old are the old versions of the objects.
	Objects, Old []*manifests.Document
	Request      cluster.Request
}

// Requests reads the objects of a test.
func (s *Suite) Requests(test *Test) (r Requests, err error) {
	r.Place = manifests.Place{File: s.path, Line: test.line}
	if test.problem != nil {
		return r, test.problem
	}
	if r.Objects, err = s.objects(test, test.Object); err != nil {
		return r, fmt.Errorf("object: %w", err)
	}
	if r.Old, err = s.objects(test, test.Old); err != nil {
		return r, fmt.Errorf("old: %w", err)
	}
	if len(test.Patch) > 0 {
		if len(r.Old) == 0 && test.Operation == settings.Update {
			r.Old = r.Objects
		}
		if r.Objects, err = patched(r.Objects, test.Patch); err != nil {
			return r, fmt.Errorf("patch: %w", err)
		}
	}
	r.Request.Request = settings.Request{Operation: test.Operation, Subresource: test.Subresource, User: test.User.Name, Groups: test.User.Groups}
	r.Request.ServerSide = test.ServerSide
	r.Request.ForceConflicts = test.ForceConflicts
	r.Request.Pods = test.Pods
	return r, nil
}

// objects returns the objects of a field that holds a file name or an inline object.
func (s *Suite) objects(test *Test, field json.RawMessage) ([]*manifests.Document, error) {
	if len(field) == 0 {
		return nil, nil
	}
	var path string
	var found []*manifests.Document
	if json.Unmarshal(field, &path) != nil {
		for document, err := range manifests.Read(s.path, bytes.NewReader(field), nil) {
			if err != nil {
				return nil, err
			}
			document.Line = test.line
			found = append(found, document)
		}
		return found, nil
	}
	found, err := s.read(path, s.variables)
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("%s has no objects", path)
	}
	return found, nil
}

func patched(objects []*manifests.Document, patch json.RawMessage) ([]*manifests.Document, error) {
	changed := make([]*manifests.Document, len(objects))
	for i, document := range objects {
		original, err := document.Object.MarshalJSON()
		if err != nil {
			return nil, err
		}
		merged, err := jsonpatch.MergePatch(original, patch)
		if err != nil {
			return nil, err
		}
		object := &unstructured.Unstructured{}
		if err := object.UnmarshalJSON(merged); err != nil {
			return nil, err
		}
		changed[i] = &manifests.Document{Place: document.Place, Object: object}
	}
	return changed, nil
}
