package verdict

import (
	"context"
	"errors"
	"iter"
	"maps"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
)

// All returns the verdicts on a repository: on its plain files, and then on each target. All targets see the plain files,
// but not each other. While a verdict is yielded, the server has the objects of its target.
func (c *Checker) All(ctx context.Context, r *repository.Repository, request *Request) iter.Seq2[*Verdict, error] {
	return func(yield func(*Verdict, error) bool) {
		check := func(target string, entry repository.Entry) bool {
			v, err := c.checkEntry(ctx, r, entry, request)
			if err == nil {
				v.Target = target
			}
			return yield(v, err) && err == nil
		}
		for document, err := range manifests.All(r.Files) {
			c.targets.hasFiles = c.targets.hasFiles || err != nil || !c.Skips(document.Object)
			if !check("", repository.Entry{Document: document, Err: err}) {
				return
			}
		}
		for target := range r.Targets(c.Describe()) {
			leave, err := c.Enter(ctx, target)
			ok := err == nil
			if !ok {
				yield(nil, err)
			}
			for i := 0; ok && i < len(target.Entries); i++ {
				ok = check(target.Name, target.Entries[i])
			}
			if leave(); !ok {
				return
			}
		}
	}
}

// checkEntry returns the verdict on an entry. One that cannot be read or built is undecided.
func (c *Checker) checkEntry(ctx context.Context, r *repository.Repository, entry repository.Entry, request *Request) (*Verdict, error) {
	if entry.Err != nil {
		v := OfError(entry.Err)
		if v == nil {
			return nil, entry.Err
		}
		return request.Exceptions.of(v, v).apply(v, nil)
	}
	if r.IsExcluded(entry.Document) || c.Skips(entry.Document.Object) {
		if kind := entry.Document.Object.GroupVersionKind(); c.lacksDefinition(kind) {
			c.noteSkipped(kind)
		}
		v := newVerdict(entry.Document)
		v.Decision = Skipped
		return v, nil
	}
	return c.Check(ctx, entry.Document, request)
}

// OfError returns the verdict for an error about one document, kustomization or chart, and nil for any other.
func OfError(err error) *Verdict {
	if unreadable, ok := errors.AsType[*manifests.Error](err); ok {
		return &Verdict{Place: unreadable.Place, Decision: Undecided, Message: unreadable.Err.Error(), cause: unreadableFiles}
	}
	if failed, ok := errors.AsType[*repository.BuildError](err); ok {
		return &Verdict{Place: failed.Place, Decision: Undecided, Message: failed.Message(), BuildError: failed, cause: failedBuilds}
	}
	return nil
}

// Enter installs the objects of a target that affect others, until leave is called.
func (c *Checker) Enter(ctx context.Context, target *repository.Target) (leave func(), err error) {
	rollback, before := c.server.Checkpoint(), c.server.Policies()
	oldVersions, declared, params, hasServices := maps.Clone(c.oldVersions), maps.Clone(c.declared), c.params.Clone(), c.hasServices
	var hasPolicies, hasDeclarations bool
	c.declareAll(ctx, func(kinds []string) (documents []*manifests.Document) {
		for _, e := range target.Entries {
			if e.Err == nil && slices.Contains(kinds, e.Document.Object.GetKind()) {
				documents, hasPolicies, hasDeclarations = append(documents, e.Document), hasPolicies || IsPolicyOrBinding(e.Document.Object), true
			}
		}
		if hasPolicies && !slices.Equal(kinds, declaring) { // the params of its policies may be in plain files
			documents = append(documents, inSources(c.files)(kinds)...)
		}
		return documents
	})
	if hasPolicies && c.live != nil {
		err = c.addParams(ctx)
	}
	if hasDeclarations {
		c.server.Refresh()
	}
	c.targets.add(target.Name, before, c.server.Policies())
	return func() {
		if rollback(); hasDeclarations {
			c.server.Refresh()
		}
		c.oldVersions, c.declared, c.params, c.hasServices = oldVersions, declared, params, hasServices
	}, err
}

// targetPolicies collects the policies that are in force in single targets.
type targetPolicies struct {
	// count is the number of all targets, and names has those with policies of their own.
	count                     int
	names                     []string
	inForce, unbound, orphans []string
	// hasFiles is true if plain files are checked, too.
	hasFiles bool
}

func (t *targetPolicies) add(target string, outside, inside *policyset.Set) {
	t.count++
	bound := map[string]bool{}
	for _, p := range outside.Policies {
		bound[p.Kind()+p.Name] = len(p.Bindings) > 0
	}
	for _, orphan := range orphansOf(inside) {
		t.orphans = appendNew(t.orphans, orphan)
	}
	for _, p := range inside.Policies {
		wasBound, existed := bound[p.Kind()+p.Name]
		switch {
		case len(p.Bindings) == 0 && !existed:
			t.unbound = appendNew(t.unbound, p.Name)
		case len(p.Bindings) > 0 && !wasBound:
			t.inForce, t.names = appendNew(t.inForce, p.Kind()+p.Name), appendNew(t.names, target)
		}
	}
}

func appendNew(list []string, element string) []string {
	if slices.Contains(list, element) {
		return list
	}
	return append(list, element)
}

func (t *targetPolicies) warnings() []string {
	if len(t.names) == 0 || t.count == len(t.names) && !t.hasFiles {
		return nil
	}
	return []string{"the policies in " + display.Names(t.names) +
		" apply only to the objects that are deployed with them. Pass them with -p to apply them to all"}
}
