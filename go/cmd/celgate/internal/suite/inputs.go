package suite

import (
	"bytes"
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
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
)

// inherited removes the settings of celgate.yaml that the suite replaces. A suite with its own policies describes its own
// cluster, which must not change when a repository gains policies or a snapshot.
func (s *Suite) inherited(base settings.Settings) settings.Settings {
	if len(s.Policies) > 0 && base.IsFromFile("policies") {
		base.Policies = nil
	}
	if (len(s.With) > 0 || s.Complete) && base.IsFromFile("with") {
		base.With = nil
	}
	hasOwnPolicies := len(s.Policies) > 0 || len(base.Policies) > 0 && !base.IsFromFile("policies")
	if hasOwnPolicies || slices.Contains(s.With, live.Path) {
		base.Snapshot = ""
		base.Namespace = ""
		base.Complete = false
	}
	if hasOwnPolicies && base.IsFromFile("with") {
		base.With = slices.DeleteFunc(slices.Clone(base.With), func(path string) bool { return path == live.Path })
	}
	return base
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
	return settings.Reference(s.files, filepath.Dir(s.path), path)
}

// read returns the objects of a file or directory, as they are written.
func (s *Suite) read(path string) ([]*manifests.Document, error) {
	scanned, err := repository.Scan(s.files, []string{s.relative(path)}, repository.Options{NoIgnore: true})
	if err != nil {
		return nil, err
	}
	if unread := scanned.Account().Unread(); len(unread) > 0 {
		return nil, errors.New(unread[0])
	}
	return manifests.Collect(scanned.Sources(nil))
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
	found, err := s.read(path)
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
