package clustergen

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/celgate/celgate/go/testing/harness"
)

// Request returns a random request.
func (g *Generator) Request() *harness.Request {
	if g.branching != nil {
		return g.recurringRequest(g.branchingRequest, requestNamespaces, requestNames)
	}
	return g.freshRequest()
}

var (
	requestNamespaces = []string{"prod", "prod", "prod", "dev", "dev", "plain", "late", "missing"}
	requestNames      = []string{"web", "web", "db", "prod", "other"}
)

func (g *Generator) freshRequest() *harness.Request {
	r := &harness.Request{
		Namespace: pick(g, requestNamespaces...),
		Name:      pick(g, requestNames...),
		DryRun:    g.oneIn(10),
		Ended:     g.oneIn(10),
	}
	switch g.random.IntN(6) {
	case 0, 1:
		r.User = &user.DefaultInfo{Name: "bob", UID: "7", Groups: []string{"guests"}, Extra: map[string][]string{"scopes": {"a", "b"}}}
	case 2:
		r.User = &user.DefaultInfo{Name: "system:serviceaccount:prod:robot"}
	}
	if len(g.objects) > 0 && g.oneIn(4) {
		g.example(r)
		return r
	}
	target := pick(g, targets...)
	if g.static && g.oneIn(6) {
		target = pick(g, admissionTargets...)
	}
	if target.weight > 1 && g.oneIn(target.weight) {
		target = targets[0]
	}
	if g.converting && !g.oneIn(4) {
		target = pick(g, widgetTargets...)
	}
	target.about(g, r)
	g.objectsOf(r, target)
	g.options(r)
	return r
}

// example makes a request about an object of the corpus.
func (g *Generator) example(r *harness.Request) {
	object := pick(g, g.objects...)
	// Objects without metadata cannot be created.
	created, err := harness.Create(object.DeepCopyObject())
	if err != nil {
		return
	}
	created.User, created.DryRun, created.Ended = r.User, r.DryRun, r.Ended
	if created.Namespace != "" && created.Kind.Kind != "Namespace" {
		created.Namespace = r.Namespace
		if accessor, err := meta.Accessor(created.Object); err == nil {
			accessor.SetNamespace(r.Namespace)
		}
	}
	if g.oneIn(3) {
		created.Operation, created.OldObject = admission.Update, pick(g, created.Object, object)
	}
	*r = *created
	g.options(r)
}

// target is a resource or subresource that requests are about.
type target struct {
	// weight makes a target rarer: once in weight times, the first target is taken instead. 0 means never.
	weight              int
	group, version      string
	kind, resource      string
	subresource         string
	kindGroup, kindVers string
	cluster             bool
	operations          []admission.Operation
	build               func(*Generator, *harness.Request) runtime.Object
}

var (
	usual   = []admission.Operation{admission.Create, admission.Create, admission.Update, admission.Delete}
	update  = []admission.Operation{admission.Update}
	create  = []admission.Operation{admission.Create}
	connect = []admission.Operation{admission.Connect}
)

// about sets the resource, kind, name and operation of a request.
func (t *target) about(g *Generator, r *harness.Request) {
	resource := schema.GroupVersion{Group: t.group, Version: t.version}
	r.Resource, r.Kind, r.Subresource = resource.WithResource(t.resource), resource.WithKind(t.kind), t.subresource
	if t.kindVers != "" {
		r.Kind = schema.GroupVersionKind{Group: t.kindGroup, Version: t.kindVers, Kind: t.kind}
	}
	r.Operation = pick(g, t.operations...)
	switch {
	case t.resource == "namespaces" && t.group == "":
		r.Name = pick(g, "prod", "dev", "new", "late")
		r.Namespace = r.Name
	case t.cluster:
		r.Namespace = ""
	}
}

// objectsOf sets object and oldObject.
func (g *Generator) objectsOf(r *harness.Request, t *target) {
	if r.Operation != admission.Delete {
		r.Object = t.build(g, r)
		r.Object.GetObjectKind().SetGroupVersionKind(r.Kind)
	}
	if r.Operation == admission.Update || r.Operation == admission.Delete && !g.oneIn(20) {
		r.OldObject = t.build(g, r)
		r.OldObject.GetObjectKind().SetGroupVersionKind(r.Kind)
	}
	if r.Operation == admission.Update && g.oneIn(3) {
		r.OldObject = r.Object.DeepCopyObject()
	}
	if r.Operation == admission.Create && r.Subresource == "" && g.oneIn(8) {
		// The API server generates a name only after admission.
		r.Name = ""
		if accessor, err := meta.Accessor(r.Object); err == nil {
			accessor.SetName("")
			accessor.SetGenerateName("web-")
		}
	}
	if g.oneIn(4) {
		for _, object := range []runtime.Object{r.Object, r.OldObject} {
			if _, custom := object.(*unstructured.Unstructured); object != nil && !custom {
				object.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{}) // as internal objects have none
			}
		}
	}
	if r.Operation == admission.Delete && g.oneIn(5) {
		r.Name = "" // as at first in a deletecollection request
	}
}

func (g *Generator) options(r *harness.Request) {
	about := func(kind string) metav1.TypeMeta {
		return metav1.TypeMeta{APIVersion: "meta.k8s.io/v1", Kind: kind}
	}
	if g.oneIn(15) {
		return
	}
	switch r.Operation {
	case admission.Create:
		r.Options = &metav1.CreateOptions{TypeMeta: about("CreateOptions"), FieldManager: pick(g, "", "me", "kubectl"), FieldValidation: pick(g, "", "Strict")}
	case admission.Update:
		r.Options = pick[runtime.Object](g, &metav1.UpdateOptions{TypeMeta: about("UpdateOptions"), FieldManager: "me"},
			&metav1.PatchOptions{TypeMeta: about("PatchOptions"), Force: pointer(true), FieldManager: "you"})
	case admission.Delete:
		options := &metav1.DeleteOptions{TypeMeta: about("DeleteOptions")}
		if g.oneIn(2) {
			options.GracePeriodSeconds, options.PropagationPolicy = pointer(int64(30)), pointer(metav1.DeletePropagationForeground)
			options.Preconditions = &metav1.Preconditions{UID: pointer(types.UID("u"))}
		}
		r.Options = options
	}
}
