package workloads

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	dynamicfake "k8s.io/client-go/dynamic/fake"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
)

// Plugin is the interface that all measured plugins have.
type Plugin interface {
	admission.Interface
	admission.InitializationValidator
	initializer.WantsExternalKubeInformerFactory
	initializer.WantsExternalKubeClientSet
	initializer.WantsUnconditionalAuthorizer
}

// policyPlugin is the interface of plugins for policies of both kinds.
type policyPlugin interface {
	Plugin
	initializer.WantsRESTMapper
	initializer.WantsDynamicClient
	initializer.WantsDrainedNotification
}

// PolicyPlugin is the interface of plugins for ValidatingAdmissionPolicies.
type PolicyPlugin interface {
	policyPlugin
	admission.ValidationInterface
}

// MutatingPlugin is the interface of plugins for MutatingAdmissionPolicies.
type MutatingPlugin interface {
	policyPlugin
	admission.MutationInterface
	SetEnabled(bool)
	WaitForReady() bool
}

// WebhookPlugin is the interface of plugins for webhooks.
type WebhookPlugin interface {
	Plugin
	admission.ValidationInterface
	WaitForReady() bool
}

// allowAll is an authorizer for the plugins. The workloads have no authorization checks.
var allowAll authorizer.AuthorizerFunc = func(context.Context, authorizer.Attributes) (authorizer.Decision, string, error) {
	return authorizer.DecisionAllow, "", nil
}

// Running is a running plugin with its own informers.
type Running struct {
	Engine string
	plugin admission.Interface
	// decide is the plugin's Validate or Admit.
	decide func(context.Context, admission.Attributes, admission.ObjectInterfaces) error
	// Started is the time that the plugin needed to start, StartedCPU the CPU time.
	Started    time.Duration
	StartedCPU time.Duration

	stop chan struct{}
}

// StartPolicies starts a plugin with the policies of a cluster, and waits until the plugin enforces them. This is when
// it denies the probe.
func StartPolicies(engine string, p PolicyPlugin, cluster *Cluster) (*Running, error) {
	cluster.addProbe()
	r := &Running{Engine: engine, plugin: p, decide: p.Validate, stop: make(chan struct{})}
	r.initialize(p, cluster)
	return r, r.start(p, cluster, func() error {
		for deadline := time.Now().Add(5 * time.Minute); ; time.Sleep(5 * time.Millisecond) {
			err := SendProbe(r)
			if isDenial(err) {
				return nil
			}
			if time.Now().After(deadline) {
				return fmt.Errorf("the plugin does not enforce the policies: the probe returns %v", err)
			}
		}
	})
}

// initialize gives a plugin what only plugins for policies need.
func (r *Running) initialize(p policyPlugin, cluster *Cluster) {
	mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{corev1.SchemeGroupVersion})
	mapper.Add(corev1.SchemeGroupVersion.WithKind("ConfigMap"), meta.RESTScopeNamespace)
	params := cluster.params()
	for _, param := range cluster.CustomParams {
		mapper.Add(param.GroupVersionKind(), meta.RESTScopeRoot)
		params = append(params, param)
	}
	p.SetRESTMapper(mapper)
	p.SetDynamicClient(dynamicfake.NewSimpleDynamicClient(clientgoscheme.Scheme, params...))
	p.SetDrainedNotification(r.stop)
}

// SendProbe sends the request that the probe policy denies.
func SendProbe(r *Running) error { return r.decide(context.Background(), probe(), versionedObjects) }

// StartMutating starts a plugin with the MutatingAdmissionPolicies of a cluster, and waits until it applies them. This is
// when the plugin has the schema of Pods, without which it denies their creation.
func StartMutating(engine string, p MutatingPlugin, cluster *Cluster) (*Running, error) {
	r := &Running{Engine: engine, plugin: p, decide: p.Admit, stop: make(chan struct{})}
	r.initialize(p, cluster)
	p.SetEnabled(true)
	return r, r.start(p, cluster, func() error {
		if !p.WaitForReady() {
			return errors.New("the plugin for mutating policies does not become ready")
		}
		for deadline := time.Now().Add(time.Minute); ; time.Sleep(5 * time.Millisecond) {
			err := r.decide(context.Background(), attributes(0, Pod(0), nil, PodKind, PodResource), versionedObjects)
			if !apierrors.IsServiceUnavailable(err) {
				return err
			}
			if time.Now().After(deadline) {
				return err
			}
		}
	})
}

// StartWebhooks starts a plugin with the webhooks of a cluster, and waits until the plugin is ready.
func StartWebhooks(engine string, p WebhookPlugin, cluster *Cluster) (*Running, error) {
	r := &Running{Engine: engine, plugin: p, decide: p.Validate, stop: make(chan struct{})}
	return r, r.start(p, cluster, func() error {
		if !p.WaitForReady() {
			return errors.New("the plugin for webhooks does not become ready")
		}
		return nil
	})
}

func (r *Running) start(p Plugin, cluster *Cluster, wait func() error) error {
	client := fake.NewSimpleClientset(cluster.Objects()...)
	factory := informers.NewSharedInformerFactory(client, 0)
	p.SetExternalKubeInformerFactory(factory)
	p.SetExternalKubeClientSet(client)
	p.SetUnconditionalAuthorizer(allowAll)
	if err := p.ValidateInitialization(); err != nil {
		return fmt.Errorf("%s: %w", r.Engine, err)
	}
	began, cpu := time.Now(), CPUTime()
	factory.Start(r.stop)
	factory.WaitForCacheSync(r.stop)
	if err := wait(); err != nil {
		r.Close()
		return fmt.Errorf("%s: %w", r.Engine, err)
	}
	r.Started, r.StartedCPU = time.Since(began), CPUTime()-cpu
	return nil
}

func isDenial(err error) bool {
	status, ok := err.(interface{ Status() metav1.Status })
	return ok && status.Status().Reason == metav1.StatusReasonInvalid
}

// Close stops the plugin and its informers.
func (r *Running) Close() { close(r.stop) }

// Wait waits for work that the plugin does after it has answered a request. Only verify mode has such work.
func (r *Running) Wait() {
	if p, ok := r.plugin.(interface{ Wait() }); ok {
		p.Wait()
	}
}
