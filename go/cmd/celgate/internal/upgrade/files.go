package upgrade

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"path/filepath"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/suite"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

// comparePaths compares the suites among the paths, and then what check finds in them, except for the suites' objects.
func (c *comparison) comparePaths(ctx context.Context, o *Options) error {
	r, err := repository.Open(ctx, o.Paths, nil, o.Cluster.Texts, o.Cluster.Repository)
	if err != nil {
		return err
	}
	defer r.Close()
	used, err := c.compareSuites(ctx, r, &o.Cluster)
	if err != nil {
		return err
	}
	var checked []string
	var others []manifests.Source
	for _, source := range r.Files {
		hasPolicies, isUsed := used[filepath.Clean(source.Name)]
		if hasPolicies || !isUsed {
			checked = append(checked, source.Name)
		}
		if !isUsed {
			others = append(others, source)
		}
	}
	if len(others) == 0 && len(used) > 0 && !r.HasTargets() {
		return nil
	}
	if err := c.load(ctx, &o.Cluster, checked); err != nil {
		return err
	}
	if err := c.compareEntries(ctx, r, manifests.All(others), &o.Request); err != nil {
		return err
	}
	if len(o.Paths) > 0 && len(used) == 0 && !r.HasTargets() && len(manifests.Skipped(r.Files)) == len(r.Files) {
		return fmt.Errorf("no objects in %s", strings.Join(o.Paths, ", "))
	}
	if err := c.compareTargets(ctx, r, o); err != nil {
		return err
	}
	c.warnAboutInputs()
	c.warn(r.Warnings()...)
	c.warnAboutUser(&o.Request)
	return c.compareTypical(ctx)
}

// compareSuites returns the files of all suites. The value is true for those with policies, which also apply to other files.
func (c *comparison) compareSuites(ctx context.Context, r *repository.Repository, cluster *verdict.Cluster) (used map[string]bool, err error) {
	var names []string
	for _, source := range r.Files {
		names = append(names, source.Name)
	}
	for _, skipped := range r.Skipped() {
		if skipped.Reason == repository.NoObjects {
			names = append(names, skipped.File)
		}
	}
	used = map[string]bool{}
	for _, name := range names {
		if !suite.IsFile(name) {
			continue
		}
		used[filepath.Clean(name)], c.hasObjects = false, true
		err := c.compareSuite(ctx, name, *cluster, used)
		if _, ok := errors.AsType[*callError](err); ok {
			c.add(&Change{Place: manifests.Place{File: name, Line: 1}, Change: Unknown, Object: "suite", Text: err.Error()})
		} else if err != nil {
			return nil, err
		}
	}
	return used, nil
}

// compareTargets compares each overlay and release with its own objects in place. Afterwards, c.documents has those of all.
func (c *comparison) compareTargets(ctx context.Context, r *repository.Repository, o *Options) error {
	outside, inside := c.documents, []*manifests.Document{}
	for target := range r.Targets(c.sides.from.checker.Describe()) {
		work := &call{}
		for _, entry := range target.Entries {
			if entry.Err == nil {
				work.Target = append(work.Target, entry.Document)
			}
		}
		c.documents = slices.Clip(outside)
		if work.Target != nil {
			if _, _, err := c.sides.do(ctx, work); err != nil {
				return err
			}
			if err := c.register(ctx, nil, c.documents[len(outside):]); err != nil {
				return err
			}
		}
		if err := c.compareEntries(ctx, r, target.All, &o.Request); err != nil {
			return err
		}
		for _, d := range c.documents[len(outside):] {
			if !slices.ContainsFunc(inside, func(other *manifests.Document) bool {
				return other.Place == d.Place && other.Object.GetName() == d.Object.GetName()
			}) {
				inside = append(inside, d)
			}
		}
	}
	c.documents = slices.Concat(outside, inside)
	return nil
}

// batchSize is the number of documents in a call.
const batchSize = 64

func (c *comparison) compareEntries(ctx context.Context, r *repository.Repository, entries iter.Seq2[*manifests.Document, error], request *verdict.Request) error {
	declared := map[manifests.Place]bool{}
	for _, d := range c.documents {
		declared[d.Place] = true
	}
	work := &call{Request: request}
	for document, err := range entries {
		if err != nil {
			v := verdict.OfError(err)
			if v == nil {
				return err
			}
			c.add(&Change{Place: v.Place, Change: Unknown, Object: v.Object(), Text: v.Message})
			continue
		}
		if r.IsExcluded(document) || c.sides.from.checker.Skips(document.Object) {
			c.summary.Skipped++
			continue
		}
		if verdict.IsPolicyOrBinding(document.Object) && declared[document.Place] {
			continue
		}
		if !declared[document.Place] && c.isParam(document) { // the checker loads only those of policies with a binding
			c.documents, declared[document.Place] = append(c.documents, document), true
		}
		c.hasObjects = c.hasObjects || !declared[document.Place]
		if work.Documents = append(work.Documents, document); len(work.Documents) == batchSize {
			if _, err := c.send(ctx, work, false); err != nil {
				return err
			}
			work.Documents = nil
		}
	}
	_, err := c.send(ctx, work, false)
	return err
}

// isParam reports whether an object has the paramKind of a policy.
func (c *comparison) isParam(d *manifests.Document) bool {
	return slices.ContainsFunc(c.subjects, func(s *subject) bool {
		kind := s.policy.Spec.ParamKind
		return kind != nil && kind.APIVersion == d.Object.GetAPIVersion() && kind.Kind == d.Object.GetKind()
	})
}
