package harness

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/client-go/dynamic"
	dynamicfake "k8s.io/client-go/dynamic/fake"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	clienttesting "k8s.io/client-go/testing"

	"github.com/celgate/celgate/go/internal/fakewatch"
)

// Plugin has the interfaces that the harness needs from an admission plugin.
type Plugin interface {
	admission.ValidationInterface
	policyPlugin
}

// policyPlugin has those that plugins for all kinds of policies have.
type policyPlugin interface {
	admission.InitializationValidator
	initializer.WantsExternalKubeInformerFactory
	initializer.WantsExternalKubeClientSet
	initializer.WantsRESTMapper
	initializer.WantsDynamicClient
	initializer.WantsDrainedNotification
	initializer.WantsUnconditionalAuthorizer
	initializer.WantsExcludedAdmissionResources
}

// Cluster is a plugin with fake clients that serve a ClusterSpec.
type Cluster struct {
	Plugin  Plugin
	Client  *fake.Clientset
	Dynamic dynamic.Interface
	Objects admission.ObjectInterfaces

	dynamic clienttesting.ObjectTracker
	version int
	// manifests is nil if the cluster has none.
	manifests *manifests
}

// firstVersion is greater than all resourceVersions in a ClusterSpec.
const firstVersion = 1000

// Start runs a plugin in a cluster until ctx ends. The first request waits until the plugin knows all policies.
func Start(ctx context.Context, plugin Plugin, spec *ClusterSpec) (*Cluster, error) {
	c, factory, err := prepare(ctx, plugin, spec)
	if err != nil {
		return nil, err
	}
	factory.Start(ctx.Done())
	return c, nil
}

// Prepare does the same as Start without starting the informers, so the plugin never becomes ready.
func Prepare(ctx context.Context, plugin Plugin, spec *ClusterSpec) (*Cluster, error) {
	c, _, err := prepare(ctx, plugin, spec)
	return c, err
}

func prepare(ctx context.Context, plugin Plugin, spec *ClusterSpec) (*Cluster, informers.SharedInformerFactory, error) {
	typed, dynamicObjects := spec.objects()
	client := fake.NewClientset(typed...)
	dynamicClient := dynamicfake.NewSimpleDynamicClientWithCustomListKinds(spec.scheme(), spec.listKinds(), dynamicObjects...)
	if err := track(dynamicClient.Tracker(), spec, typed); err != nil {
		return nil, nil, err
	}
	fakewatch.ReplayDeletions(&client.Fake, client.Tracker())
	fakewatch.ReplayDeletions(&dynamicClient.Fake, dynamicClient.Tracker())
	factory := informers.NewSharedInformerFactory(client, 0)
	plugin.SetExternalKubeInformerFactory(factory)
	plugin.SetExternalKubeClientSet(client)
	plugin.SetRESTMapper(spec.mapper())
	plugin.SetDynamicClient(dynamicClient)
	plugin.SetDrainedNotification(ctx.Done())
	plugin.SetUnconditionalAuthorizer(specAuthorizer{spec})
	plugin.SetExcludedAdmissionResources(excluded)
	var manifests *manifests
	if spec.Static != nil {
		manifests = newManifests(spec.Static)
		if err := manifests.attach(ctx, plugin); err != nil {
			return nil, nil, err
		}
	}
	if err := plugin.ValidateInitialization(); err != nil {
		return nil, nil, err
	}
	c := &Cluster{
		Plugin: plugin, Client: client, Dynamic: dynamicClient, Objects: Objects("v1", "v2", "v3"),
		dynamic: dynamicClient.Tracker(), version: firstVersion, manifests: manifests,
	}
	return c, factory, nil
}

// excluded are the resources that no policy applies to. kube-apiserver passes the same list
// (pkg/kubeapiserver/admission/exclusion).
var excluded = []schema.GroupResource{
	{Group: "authentication.k8s.io", Resource: "selfsubjectreviews"},
	{Group: "authentication.k8s.io", Resource: "tokenreviews"},
	{Group: "authorization.k8s.io", Resource: "localsubjectaccessreviews"},
	{Group: "authorization.k8s.io", Resource: "selfsubjectaccessreviews"},
	{Group: "authorization.k8s.io", Resource: "selfsubjectrulesreviews"},
	{Group: "authorization.k8s.io", Resource: "subjectaccessreviews"},
}

// objects returns the cluster's objects, separated by the client that serves them.
func (spec *ClusterSpec) objects() (typed, custom []runtime.Object) {
	for _, object := range spec.Namespaces {
		typed = append(typed, object)
	}
	for _, object := range spec.Policies {
		typed = append(typed, object)
	}
	for _, object := range spec.Bindings {
		typed = append(typed, object)
	}
	for _, object := range spec.Mutating {
		typed = append(typed, object)
	}
	for _, object := range spec.MutatingBindings {
		typed = append(typed, object)
	}
	for _, object := range spec.Webhooks {
		typed = append(typed, object)
	}
	for _, object := range spec.Params {
		if _, ok := object.(*unstructured.Unstructured); ok {
			custom = append(custom, object)
		} else {
			typed = append(typed, object)
		}
	}
	return typed, custom
}

// track adds typed params to the dynamic client, which serves every kind of a real cluster.
func track(tracker clienttesting.ObjectTracker, spec *ClusterSpec, typed []runtime.Object) error {
	for _, object := range spec.Params {
		if _, ok := object.(*unstructured.Unstructured); ok {
			continue
		}
		copied, err := asUnstructured(object)
		if err != nil {
			return err
		}
		resource, _ := meta.UnsafeGuessKindToResource(copied.GroupVersionKind())
		if err := tracker.Create(resource, copied, copied.GetNamespace()); err != nil {
			return fmt.Errorf("%s: %w", resource, err)
		}
	}
	return nil
}

// scheme returns a scheme with the kinds that the dynamic client serves.
func (spec *ClusterSpec) scheme() *runtime.Scheme {
	scheme := runtime.NewScheme()
	for _, kind := range spec.Kinds {
		scheme.AddKnownTypeWithName(kind.Kind, &unstructured.Unstructured{})
		scheme.AddKnownTypeWithName(listKind(kind.Kind), &unstructured.UnstructuredList{})
	}
	return scheme
}

func (spec *ClusterSpec) listKinds() map[schema.GroupVersionResource]string {
	kinds := map[schema.GroupVersionResource]string{corev1.SchemeGroupVersion.WithResource("configmaps"): "ConfigMapList"}
	for _, kind := range spec.Kinds {
		kinds[kind.Resource] = kind.Kind.Kind + "List"
	}
	return kinds
}

func listKind(kind schema.GroupVersionKind) schema.GroupVersionKind {
	return kind.GroupVersion().WithKind(kind.Kind + "List")
}

// mapper returns Mapper, or one that knows Kinds and a few built-in kinds.
func (spec *ClusterSpec) mapper() meta.RESTMapper {
	if spec.Mapper != nil {
		return spec.Mapper
	}
	mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{corev1.SchemeGroupVersion})
	mapper.Add(corev1.SchemeGroupVersion.WithKind("ConfigMap"), meta.RESTScopeNamespace)
	mapper.Add(corev1.SchemeGroupVersion.WithKind("Namespace"), meta.RESTScopeRoot)
	mapper.Add(corev1.SchemeGroupVersion.WithKind("Node"), meta.RESTScopeRoot)
	mapper.Add(appsv1.SchemeGroupVersion.WithKind("Deployment"), meta.RESTScopeNamespace)
	for _, kind := range spec.Kinds {
		var scope meta.RESTScope = meta.RESTScopeRoot
		if kind.Namespaced {
			scope = meta.RESTScopeNamespace
		}
		mapper.AddSpecific(kind.Kind, kind.Resource, kind.Resource, scope)
	}
	return mapper
}

// asUnstructured returns a copy of an object as dynamic clients return it.
func asUnstructured(object runtime.Object) (*unstructured.Unstructured, error) {
	if custom, ok := object.(*unstructured.Unstructured); ok {
		return custom.DeepCopy(), nil
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return nil, err
	}
	copied := &unstructured.Unstructured{Object: content}
	copied.SetGroupVersionKind(paramKind(object))
	return copied, nil
}

// paramKind returns a param's kind. Typed objects do not have it themselves.
func paramKind(param runtime.Object) schema.GroupVersionKind {
	kinds, _, err := clientgoscheme.Scheme.ObjectKinds(param)
	if err != nil || len(kinds) == 0 {
		return param.GetObjectKind().GroupVersionKind()
	}
	return kinds[0]
}
