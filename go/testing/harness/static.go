package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/manifest/source"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/features"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
)

// Manifests are off by default in Kubernetes 1.36.
func init() {
	utilruntime.Must(utilfeature.DefaultMutableFeatureGate.SetFromMap(map[string]bool{string(features.ManifestBasedAdmissionControlConfig): true}))
}

// Static has the policies and bindings of manifests, as a loader returns them. Such policies have no params.
type Static struct {
	Policies         []*v1.ValidatingAdmissionPolicy        `json:"policies,omitempty"`
	Bindings         []*v1.ValidatingAdmissionPolicyBinding `json:"bindings,omitempty"`
	Mutating         []*v1.MutatingAdmissionPolicy          `json:"mutating,omitempty"`
	MutatingBindings []*v1.MutatingAdmissionPolicyBinding   `json:"mutatingBindings,omitempty"`
	// Broken makes loading fail. Then the previous manifests stay in force.
	Broken bool `json:"broken,omitempty"`
}

// Default sets the defaults that a loader sets, and sorts by name as a loader does.
func (s *Static) Default() {
	for _, policy := range s.Policies {
		defaultStored(policy)
	}
	for _, binding := range s.Bindings {
		defaultStored(binding)
	}
	slices.SortFunc(s.Policies, byName)
	slices.SortFunc(s.Bindings, byName)
	slices.SortFunc(s.Mutating, byName)
	slices.SortFunc(s.MutatingBindings, byName)
}

func byName[O metav1.Object](a, b O) int { return cmp.Compare(a.GetName(), b.GetName()) }

// DeepCopy returns a deep copy.
func (s *Static) DeepCopy() *Static {
	return &Static{
		Policies: deepCopies(s.Policies), Bindings: deepCopies(s.Bindings),
		Mutating: deepCopies(s.Mutating), MutatingBindings: deepCopies(s.MutatingBindings), Broken: s.Broken,
	}
}

func deepCopies[O interface{ DeepCopy() O }](objects []O) (copies []O) {
	for _, object := range objects {
		copies = append(copies, object.DeepCopy())
	}
	return copies
}

// loader is the manifest loader of one plugin.
type loader[M any] struct {
	lock    sync.Mutex
	current M
	version int
	loads   int
	// attached means that a plugin uses the loader.
	attached bool
}

// set changes the manifests, and waits until the plugin has them in force. Without the wait, the plugin might miss a
// version. When a load begins, the result of the previous one is in force, so it waits for two.
func (l *loader[M]) set(manifests M) error {
	l.lock.Lock()
	l.current = manifests
	l.version++
	enough, waits := l.loads+2, l.attached
	l.lock.Unlock()
	for deadline := time.Now().Add(settleTime); waits && l.count() < enough; {
		if time.Now().After(deadline) {
			return errors.New("manifests are not loaded")
		}
		time.Sleep(reloadInterval / 4)
	}
	return nil
}

// next returns the manifests and their version for one load.
func (l *loader[M]) next() (manifests M, version string) {
	l.lock.Lock()
	defer l.lock.Unlock()
	l.loads++
	return l.current, fmt.Sprint(l.version)
}

func (l *loader[M]) count() int {
	l.lock.Lock()
	defer l.lock.Unlock()
	return l.loads
}

// manifests loads policies and bindings for one plugin.
type manifests struct{ loader[*Static] }

func newManifests(static *Static) *manifests {
	return &manifests{loader[*Static]{current: static.DeepCopy()}}
}

// set changes the manifests, and waits until they are in force.
func (m *manifests) set(static *Static) error { return m.loader.set(static.DeepCopy()) }

var errBroken = errors.New("the manifests are broken")

func (m *manifests) load(string) ([]*v1.ValidatingAdmissionPolicy, []*v1.ValidatingAdmissionPolicyBinding, string, error) {
	static, version := m.next()
	if static.Broken {
		return nil, nil, version, errBroken
	}
	return static.Policies, static.Bindings, version, nil
}

func (m *manifests) loadMutating(string) ([]*v1.MutatingAdmissionPolicy, []*v1.MutatingAdmissionPolicyBinding, string, error) {
	static, version := m.next()
	if static.Broken {
		return nil, nil, version, errBroken
	}
	return static.Mutating, static.MutatingBindings, version, nil
}

// reloadInterval is how often plugins load their manifests.
const reloadInterval = time.Millisecond

var quickReloads = sync.OnceFunc(func() { source.SetReloadIntervalForTests(reloadInterval) })

// attach gives a plugin its manifests until ctx ends. The plugin also watches a directory, which stays empty.
func (m *manifests) attach(ctx context.Context, plugin admission.InitializationValidator) error {
	static, ok := plugin.(interface {
		initializer.WantsManifestLoaders
		SetStaticManifestsDir(dir string)
	})
	if !ok {
		return fmt.Errorf("%T takes no manifests", plugin)
	}
	quickReloads()
	m.attached = true
	dir, err := os.MkdirTemp("", "celgate-manifests-")
	if err != nil {
		return err
	}
	// An error would only leave an empty directory behind.
	context.AfterFunc(ctx, func() { _ = os.RemoveAll(dir) })
	static.SetStaticManifestsDir(dir)
	static.SetManifestLoaders(&initializer.ManifestLoaders{LoadValidatingPolicyManifests: m.load, LoadMutatingPolicyManifests: m.loadMutating})
	return nil
}

// staticHooks returns the hooks that upstream's source makes of manifests.
func (k *policyKind[P, B, E]) staticHooks(policies []P, bindings []B) ([]generic.PolicyHook[P, B, E], error) {
	var hooks []generic.PolicyHook[P, B, E]
	for _, policy := range policies {
		evaluator, err := k.compile(policy)
		if err != nil {
			return nil, err
		}
		hook := generic.PolicyHook[P, B, E]{Policy: policy, Evaluator: evaluator}
		for _, binding := range bindings {
			if k.bindingAccessor(binding).GetPolicyName().Name == policy.GetName() {
				hook.Bindings = append(hook.Bindings, binding)
			}
		}
		hooks = append(hooks, hook)
	}
	return hooks, nil
}

// manualSource is a source of static hooks that changes only through refresh.
type manualSource struct {
	lock   sync.Mutex
	hooks  []upstream.PolicyHook
	loaded *Static
}

// HasSynced implements generic.HookSource.
func (*manualSource) HasSynced() bool { return true }

// Hooks implements generic.HookSource.
func (s *manualSource) Hooks() []upstream.PolicyHook {
	s.lock.Lock()
	defer s.lock.Unlock()
	return s.hooks
}

// refresh makes new hooks if the manifests have changed.
func (s *manualSource) refresh(static *Static) error {
	s.lock.Lock()
	defer s.lock.Unlock()
	if static == nil || static == s.loaded {
		return nil
	}
	hooks, err := validatingKind.staticHooks(static.Policies, static.Bindings)
	if err == nil {
		s.hooks, s.loaded = hooks, static
	}
	return err
}
