package clustergen

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/celgate/celgate/go/testing/harness"
)

// The core remembers outcomes. An outcome can be stale only for a request that comes again after a change, and can be
// mistaken only for a request that is nearly an earlier one. Independent random requests are seldom either.

// recentRequests is the number of requests that may come again.
const recentRequests = 6

// recurringRequest returns a recent request, often with one difference, or else a fresh one. A changed request takes its
// namespace and name from those given.
func (g *Generator) recurringRequest(fresh func() *harness.Request, namespaces, names []string) *harness.Request {
	var r *harness.Request
	if len(g.recent) == 0 || g.oneIn(4) {
		r = fresh()
	} else {
		r = pick(g, g.recent...).Copy()
		r.Ended = g.oneIn(15)
		if g.oneIn(3) {
			return r
		}
		g.vary(r, pick(g, namespaces...), pick(g, names...))
	}
	g.recent = append(g.recent[max(0, len(g.recent)+1-recentRequests):], r.Copy())
	return r
}

// vary changes one aspect of a request. A server would send the same name in the request and both objects, but the
// dispatcher does not depend on that, and a value that changes alone shows whether it is part of a cache's key.
func (g *Generator) vary(r *harness.Request, namespace, name string) {
	all, one := []runtime.Object{r.Object, r.OldObject}, pick(g, r.Object, r.OldObject)
	switch g.random.IntN(13) {
	case 0, 1, 2:
		if r.Namespace != "" && r.Kind.Kind != "Namespace" {
			r.Namespace = namespace
			editMetadata(func(o metav1.Object) { o.SetNamespace(namespace) }, all...)
		}
	case 3, 4:
		r.Name = name
		editMetadata(func(o metav1.Object) { o.SetName(name) }, all...)
	case 5, 6:
		editMetadata(func(o metav1.Object) { o.SetName(name) }, one)
	case 7:
		editMetadata(func(o metav1.Object) { o.SetNamespace(pick(g, namespace, namespace, "")) }, one)
	case 8:
		editMetadata(func(o metav1.Object) { o.SetGenerateName(pick(g, "", name, name+"-")) }, one)
	case 9, 10:
		editMetadata(func(o metav1.Object) { o.SetLabels(g.meta(r).Labels) }, one)
	case 11:
		r.User = &user.DefaultInfo{Name: pick(g, "alice", "bob", "web"), Groups: pick(g, nil, []string{"guests"}, []string{"web", "guests"})}
	default:
		r.DryRun = !r.DryRun
	}
}

// editMetadata edits those of the objects that exist and have metadata.
func editMetadata(edit func(metav1.Object), objects ...runtime.Object) {
	for _, object := range objects {
		if accessor, err := meta.Accessor(object); err == nil {
			edit(accessor)
		}
	}
}
