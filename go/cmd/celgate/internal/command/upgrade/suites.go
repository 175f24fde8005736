package upgrade

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/suite"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// compareSuites returns the files of all suites. The value is true for those with policies, which also apply to other files.
func (u *run) compareSuites(ctx context.Context, content *pipeline.Content) (used map[string]bool, err error) {
	names := lists.Map(content.Plain.Files, func(source manifests.Source) string { return source.Name })
	for _, skipped := range content.Repository.Account().Skipped {
		if skipped.Reason == repository.NoObjects {
			names = append(names, skipped.File)
		}
	}
	used = map[string]bool{}
	for _, name := range names {
		if !suite.IsFile(name) {
			continue
		}
		used[filepath.Clean(name)] = false
		u.hasObjects = true
		err := u.compareSuite(ctx, name, used)
		if _, ok := errors.AsType[*sides.InputError](err); ok {
			u.addUnknown(manifests.Place{File: name, Line: 1}, "suite", err.Error(), "")
		} else if err != nil {
			return nil, err
		}
	}
	return used, nil
}

// compareSuite sends the requests of a suite, and ignores its expectations. It adds the suite's files to used.
func (u *run) compareSuite(ctx context.Context, path string, used map[string]bool) error {
	s, err := suite.Load(u.Settings.Files, path)
	if err != nil {
		return &sides.InputError{Text: err.Error()}
	}
	if _, err := u.load(ctx, s.AddTo(*u.Settings), kubectl.PlainFiles(nil)); err != nil {
		return err
	}
	use := func(documents []*manifests.Document) {
		for _, d := range documents {
			used[filepath.Clean(d.File)] = used[filepath.Clean(d.File)] || cluster.IsPolicyOrBinding(d.Object)
		}
	}
	use(u.current.documents)
	for i := range s.Tests {
		r, err := s.Requests(&s.Tests[i], u.Settings.Variables)
		use(slices.Concat(r.Objects, r.Old))
		if err != nil {
			u.addUnknown(r.Place, s.Tests[i].Name, err.Error(), "")
			continue
		}
		work := &sides.Call{Request: r.Request}
		for _, d := range r.Objects {
			work.Documents = append(work.Documents, &manifests.Document{Place: r.Place, Object: d.Object})
		}
		for _, d := range r.Old {
			work.Existing = append(work.Existing, d.Object)
		}
		err = u.send(ctx, work)
		if _, ok := errors.AsType[*sides.InputError](err); ok {
			u.addUnknown(r.Place, s.Tests[i].Name, err.Error(), "")
		} else if err != nil {
			return err
		}
	}
	return nil
}
