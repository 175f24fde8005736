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
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// AddTo returns settings with the suite's existing objects added.
func (s *Suite) AddTo(base settings.Settings) *settings.Settings {
	base.Complete = base.Complete || s.Complete
	base.Policies = append(slices.Clip(base.Policies), lists.Map(s.Policies, s.relative)...)
	base.With = append(slices.Clip(base.With), lists.Map(s.With, s.relative)...)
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
func (s *Suite) Requests(test *Test, variables manifests.Variables) (r Requests, err error) {
	r.Place = manifests.Place{File: s.path, Line: test.line}
	if test.problem != nil {
		return r, test.problem
	}
	if r.Objects, err = s.objects(test, test.Object, variables); err != nil {
		return r, fmt.Errorf("object: %w", err)
	}
	if r.Old, err = s.objects(test, test.Old, variables); err != nil {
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
	r.Request.Request = settings.Request{User: test.User.Name, Groups: test.User.Groups, UID: test.User.UID, Extra: test.User.Extra}
	r.Request.Operation = test.Operation
	r.Request.Subresource = test.Subresource
	r.Request.ServerSide = test.ServerSide
	r.Request.ForceConflicts = test.ForceConflicts
	r.Request.Pods = test.Pods
	return r, nil
}

// objects returns the objects of a field that holds a file name or an inline object.
func (s *Suite) objects(test *Test, field json.RawMessage, variables manifests.Variables) ([]*manifests.Document, error) {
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
	found, err := s.read(path, variables)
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
