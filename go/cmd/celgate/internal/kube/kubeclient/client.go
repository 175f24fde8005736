// Package kubeclient sends objects to a server with kubectl's own code.
package kubeclient

import (
	"cmp"
	"io"
	"net/http"
	"reflect"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/cli-runtime/pkg/printers"
	"k8s.io/cli-runtime/pkg/resource"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	"k8s.io/kubectl/pkg/cmd/apply"
	cmddelete "k8s.io/kubectl/pkg/cmd/delete"
	cmdutil "k8s.io/kubectl/pkg/cmd/util"
	"k8s.io/kubectl/pkg/scheme"
)

// Options are kubectl's flags of the same names.
type Options struct {
	ServerSide, ForceConflicts, DryRun bool
	// FieldManager defaults to kubectl's manager for each command.
	FieldManager string
	// FieldValidation is --validate, and defaults to strict.
	FieldValidation string
	// Replace makes Update work as `kubectl replace`.
	Replace bool
}

// Client runs kubectl's commands for the objects of one resource. Its errors are those that kubectl would print.
type Client struct {
	Options
	Subresource string
	// Absent is true if the object does not exist and the user is allowed to know that, so that GET requests can be skipped.
	Absent bool

	mapping *meta.RESTMapping
	rest    *rest.RESTClient
}

// New returns a client whose requests go to a transport.
func New(transport http.RoundTripper, mapping *meta.RESTMapping, options Options) (*Client, error) {
	config := &rest.Config{
		Host: "http://in-process", APIPath: "/apis", UserAgent: "kubectl", QPS: -1, WarningHandler: rest.NoWarnings{},
		ContentConfig: resource.UnstructuredPlusDefaultContentConfig(),
	}
	config.GroupVersion = new(mapping.GroupVersionKind.GroupVersion())
	if config.GroupVersion.Group == "" {
		config.APIPath = "/api"
	}
	registerKinds()
	c := &Client{Options: options, mapping: mapping}
	var err error
	c.rest, err = rest.RESTClientForConfigAndClient(config, &http.Client{Transport: &shortcuts{next: transport, absent: &c.Absent}})
	return c, err
}

// Result is the result of a command.
type Result struct {
	// Object is the object as the server has it afterwards, unless it was created without server-side apply.
	Object runtime.Object
	// Warnings are kubectl's own.
	Warnings []string
}

func (c *Client) validation() string { return cmp.Or(c.FieldValidation, metav1.FieldValidationStrict) }

func (c *Client) helper(manager string) *resource.Helper {
	return resource.NewHelper(c.rest, c.mapping).DryRun(c.DryRun).WithFieldManager(cmp.Or(c.FieldManager, manager)).
		WithFieldValidation(c.validation()).WithSubresource(c.Subresource)
}

// Create is `kubectl create`.
func (c *Client) Create(object *unstructured.Unstructured) (Result, error) {
	created, err := c.helper("kubectl-create").Create(object.GetNamespace(), true, object.DeepCopy())
	return Result{Object: created}, err
}

// Apply is `kubectl apply`. Client-side apply sends no write if the object would not change.
func (c *Client) Apply(object *unstructured.Unstructured) (Result, error) {
	var stderr strings.Builder
	o := &apply.ApplyOptions{
		ServerSideApply: c.ServerSide, ForceConflicts: c.ForceConflicts, FieldManager: cmp.Or(c.FieldManager, apply.FieldManagerClientSideApply),
		Subresource: c.Subresource, Overwrite: true, ValidationDirective: c.validation(),
		Recorder: genericclioptions.NoopRecorder{}, DeleteOptions: &cmddelete.DeleteOptions{},
		PrintFlags: genericclioptions.NewPrintFlags(""), IOStreams: genericiooptions.IOStreams{Out: io.Discard, ErrOut: &stderr},
		ToPrinter:   func(string) (printers.ResourcePrinter, error) { return printers.NewDiscardingPrinter(), nil },
		VisitedUids: sets.New[types.UID](), VisitedNamespaces: sets.New[string](),
	}
	if c.ServerSide {
		o.FieldManager = cmp.Or(c.FieldManager, "kubectl")
	}
	if c.DryRun {
		o.DryRunStrategy = cmdutil.DryRunServer
	}
	info := &resource.Info{
		Client: c.rest, Mapping: c.mapping, Namespace: object.GetNamespace(), Name: object.GetName(), ResourceVersion: object.GetResourceVersion(),
		Object: object.DeepCopy(),
	}
	o.SetObjects([]*resource.Info{info})
	err := o.Run()
	result := Result{Object: info.Object}
	for line := range strings.Lines(stderr.String()) {
		// Callers ask WasApplied instead: that warning is about the cluster, and not about the file.
		if !strings.Contains(line, "is missing the "+corev1.LastAppliedConfigAnnotation) {
			result.Warnings = append(result.Warnings, strings.TrimPrefix(strings.TrimSpace(line), "Warning: "))
		}
	}
	return result, err
}

// WasApplied reports whether an object has the last-applied-configuration annotation, which client-side apply uses to
// find the fields to remove.
func WasApplied(object *unstructured.Unstructured) bool {
	_, ok := object.GetAnnotations()[corev1.LastAppliedConfigAnnotation]
	return ok
}

// registerKinds adds all built-in kinds to kubectl's scheme. Kubectl learns how to merge lists from the server's OpenAPI schemas.
// Without them it reads the tags of Go types, from which these schemas are generated, but its scheme lacks some groups.
// The scheme has no lock, so every use of kubectl's libraries calls this first.
var registerKinds = sync.OnceFunc(func() {
	scheme.Scheme.AddKnownTypes(apiextensionsv1.SchemeGroupVersion, &apiextensionsv1.CustomResourceDefinition{})
	scheme.Scheme.AddKnownTypes(apiregistrationv1.SchemeGroupVersion, &apiregistrationv1.APIService{})
	for kind, goType := range clientscheme.Scheme.AllKnownTypes() {
		if !scheme.Scheme.Recognizes(kind) {
			scheme.Scheme.AddKnownTypeWithName(kind, reflect.New(goType).Interface().(runtime.Object))
		}
	}
})

// Update changes an object from the state in one file to that in another, with the three-way merge of `kubectl apply`.
// Unlike Apply it writes no annotation, and sends a request even if nothing changes. If before is nil, the original
// state comes from the object's last-applied-configuration annotation.
func (c *Client) Update(before, object *unstructured.Unstructured) (Result, error) {
	if c.Replace {
		replaced, err := c.helper("kubectl-replace").Replace(object.GetNamespace(), object.GetName(), true, object.DeepCopy())
		return Result{Object: replaced}, err
	}
	helper := c.helper("kubectl-patch")
	current, err := resource.NewHelper(c.rest, c.mapping).Get(object.GetNamespace(), object.GetName())
	if err != nil {
		return Result{}, err
	}
	if before != nil {
		if err := setOriginal(current, before); err != nil {
			return Result{}, err
		}
	}
	modified, err := object.MarshalJSON()
	if err != nil {
		return Result{}, err
	}
	patcher := &apply.Patcher{Mapping: c.mapping, Helper: helper, Overwrite: true}
	patch, updated, err := patcher.Patch(current, modified, "", object.GetNamespace(), object.GetName(), io.Discard)
	if err == nil && string(patch) == "{}" {
		updated, err = helper.Patch(object.GetNamespace(), object.GetName(), types.MergePatchType, patch, nil)
	}
	return Result{Object: updated}, err
}

// setOriginal makes the patcher treat file as the last applied configuration. Server-populated fields are stripped from
// it, so that the patch does not remove them if the new file omits them.
func setOriginal(current runtime.Object, file *unstructured.Unstructured) error {
	file = file.DeepCopy()
	for _, field := range []string{
		"uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "managedFields",
	} {
		unstructured.RemoveNestedField(file.Object, "metadata", field)
	}
	original, err := file.MarshalJSON()
	if err != nil {
		return err
	}
	accessor, err := meta.Accessor(current)
	if err != nil {
		return err
	}
	lastApplied := labels.Set{corev1.LastAppliedConfigAnnotation: string(original)}
	accessor.SetAnnotations(labels.Merge(accessor.GetAnnotations(), lastApplied))
	return nil
}
