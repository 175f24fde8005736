package verifying

import (
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
)

// engine is upstream's or celgate's plugin, as far as the API server sets it up.
type engine interface {
	admission.InitializationValidator
	initializer.WantsExcludedAdmissionResources
	initializer.WantsExternalKubeInformerFactory
	initializer.WantsExternalKubeClientSet
	initializer.WantsRESTMapper
	initializer.WantsDynamicClient
	initializer.WantsDrainedNotification
	initializer.WantsUnconditionalAuthorizer
	initializer.WantsAPIServerID
	initializer.WantsManifestLoaders
	SetEnabled(bool)
}

// engines passes on to each engine what the API server provides.
type engines []engine

// SetEnabled switches both on or off.
func (e engines) SetEnabled(enabled bool) {
	for _, engine := range e {
		engine.SetEnabled(enabled)
	}
}

// SetExcludedAdmissionResources sets the resources that no policy may intercept.
func (e engines) SetExcludedAdmissionResources(resources []schema.GroupResource) {
	for _, engine := range e {
		engine.SetExcludedAdmissionResources(resources)
	}
}

// SetExternalKubeInformerFactory sets the informers of policies, bindings and namespaces.
func (e engines) SetExternalKubeInformerFactory(factory informers.SharedInformerFactory) {
	for _, engine := range e {
		engine.SetExternalKubeInformerFactory(factory)
	}
}

// SetExternalKubeClientSet sets the client for objects that informers do not have yet.
func (e engines) SetExternalKubeClientSet(client kubernetes.Interface) {
	for _, engine := range e {
		engine.SetExternalKubeClientSet(client)
	}
}

// SetRESTMapper sets the mapper that finds the resources of params.
func (e engines) SetRESTMapper(mapper meta.RESTMapper) {
	for _, engine := range e {
		engine.SetRESTMapper(mapper)
	}
}

// SetDynamicClient sets the client for params. Each engine watches them for itself.
func (e engines) SetDynamicClient(client dynamic.Interface) {
	for _, engine := range e {
		engine.SetDynamicClient(client)
	}
}

// SetDrainedNotification sets the channel that is closed when the server has stopped.
func (e engines) SetDrainedNotification(stop <-chan struct{}) {
	for _, engine := range e {
		engine.SetDrainedNotification(stop)
	}
}

// SetUnconditionalAuthorizer sets the authorizer, which both engines ask.
func (e engines) SetUnconditionalAuthorizer(authorizer authorizer.UnconditionalAuthorizer) {
	for _, engine := range e {
		engine.SetUnconditionalAuthorizer(authorizer)
	}
}

// SetAPIServerID sets the server's name in the metrics of manifests.
func (e engines) SetAPIServerID(id string) {
	for _, engine := range e {
		engine.SetAPIServerID(id)
	}
}

// SetManifestLoaders sets the functions that read static policies.
func (e engines) SetManifestLoaders(loaders *initializer.ManifestLoaders) {
	for _, engine := range e {
		engine.SetManifestLoaders(loaders)
	}
}

// ValidateInitialization starts both.
func (e engines) ValidateInitialization() error {
	for _, engine := range e {
		if err := engine.ValidateInitialization(); err != nil {
			return err
		}
	}
	return nil
}
