package policies

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
)

// InputRecorder is a request that keeps the versions of policies and params by which it is decided. Verify mode compares
// them with upstream's.
type InputRecorder interface{ Inputs() *Inputs }

// Inputs are the policies and params by which a plugin has decided a request.
type Inputs struct {
	// Hooks is a []Hook[P, B]. It is nil if no policy may intercept the request.
	Hooks any
	// Params has the kinds that the request's plan reads.
	Params map[schema.GroupVersionKind]*Params
}

// Params are the params of one kind as a request has seen them.
type Params struct {
	version *paramVersion
	fetched []fetchedParam
}

func recordHooks[P, B Object](a admission.Attributes, s *Snapshot[P, B]) {
	if recorder, ok := a.(InputRecorder); ok {
		*recorder.Inputs() = Inputs{}
		if view := s.viewFor(a.GetResource().GroupResource()); view != nil {
			recorder.Inputs().Hooks = view.Hooks
		}
	}
}

// RecordParams gives an InputRecorder the params that the work has used. It must precede Reset.
func (p *Plan[P, B]) RecordParams(w *Work, a admission.Attributes) {
	recorder, ok := a.(InputRecorder)
	if !ok || w.sets == nil {
		return
	}
	all := map[schema.GroupVersionKind]*Params{}
	for _, set := range p.Params {
		all[w.sets[set].kind] = &Params{version: w.versions[set]}
	}
	for _, fetched := range w.fetched {
		params := all[w.sets[fetched.set].kind]
		params.fetched = append(params.fetched, fetched)
	}
	recorder.Inputs().Params = all
}

// Complete reports whether the params had synced, and all reads from the API server were answered.
func (p *Params) Complete() bool {
	for _, fetched := range p.fetched {
		if fetched.err != nil && !apierrors.IsNotFound(fetched.err) {
			return false
		}
	}
	return p.version != nil
}

// Get returns a param, nil if it does not exist. known is false if the request has not looked for it.
func (p *Params) Get(namespace, name string) (param runtime.Object, known bool) {
	if found, ok := p.version.objects.Get(paramChange{namespace: namespace, name: name}); ok {
		return found.object, true
	}
	for _, fetched := range p.fetched {
		if fetched.namespace == namespace && fetched.name == name {
			return fetched.object, true
		}
	}
	return nil, false
}

// List returns the params of a namespace that a selector matches, sorted by name.
func (p *Params) List(namespace string, selector labels.Selector) (params []runtime.Object) {
	p.version.objects.AscendGreaterOrEqual(paramChange{namespace: namespace}, func(param paramChange) bool {
		if param.namespace != namespace {
			return false
		}
		if accessor, err := meta.Accessor(param.object); err == nil && selector.Matches(labels.Set(accessor.GetLabels())) {
			params = append(params, param.object)
		}
		return true
	})
	return params
}
