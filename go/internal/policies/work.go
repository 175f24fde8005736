package policies

import (
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"

	"github.com/celgate/celgate/go/internal/dispatch"
	"github.com/celgate/celgate/go/internal/wire"
)

// inputTimeout is how long a request waits for a param set to sync or a param to be fetched, as upstream.
const inputTimeout = time.Second

// Work is what one request needs besides its record. It is reused.
type Work struct {
	dispatch.Work
	// sets are the param sets of the request's plan, and versions what the request has taken of them.
	sets     []*paramSet
	versions []*paramVersion
	// fetched are the params that the core has asked for.
	fetched []fetchedParam
}

// fetchedParam is what the API server has answered about a param of a set.
type fetchedParam struct {
	set             uint32
	namespace, name string
	object          runtime.Object
	record          []byte
	err             error
}

var _ dispatch.ParamAnswerer = &Work{}

// NewWork makes a work.
func NewWork() *Work { return &Work{Work: dispatch.NewWork()} }

// Reset ends the request, so that another can begin.
func (w *Work) Reset() {
	w.Work.Reset()
	clear(w.versions)
	w.sets, w.versions, w.fetched = nil, w.versions[:0], nil
}

// loadParams takes the current version of those param sets that a plan uses.
func (w *Work) loadParams(sets []*paramSet, used []uint32) {
	w.sets = sets
	for range len(sets) - len(w.Params) {
		w.Params, w.versions = append(w.Params, nil), append(w.versions, nil)
	}
	for _, set := range used {
		w.take(set, sets[set].current.Load())
	}
}

// take has the request use a version of a set, if there is one.
func (w *Work) take(set uint32, version *paramVersion) {
	if version != nil {
		w.Params[set], w.versions[set] = version.params, version
	}
}

// param returns a param that the core has read, as upstream's expressions read it.
func (w *Work) param(set uint32, param types.NamespacedName) (runtime.Object, error) {
	if version := w.versions[set]; version != nil {
		if found, ok := version.objects.Get(w.sets[set].keyOf(param)); ok {
			return found.object, nil
		}
	}
	fetched := w.fetch(set, param.Namespace, param.Name)
	return fetched.object, fetched.err
}

// fetch looks for a param that the core has not found, once for the request.
func (w *Work) fetch(set uint32, namespace, name string) *fetchedParam {
	for i := range w.fetched {
		if known := &w.fetched[i]; known.set == set && known.namespace == namespace && known.name == name {
			return known
		}
	}
	// Upstream waits for the informer, too. One wait for each set is enough.
	if w.versions[set] == nil && !slices.ContainsFunc(w.fetched, func(known fetchedParam) bool { return known.set == set }) {
		w.take(set, w.sets[set].wait(inputTimeout))
	}
	param := fetchedParam{set: set, namespace: namespace, name: name}
	if param.object, param.err = w.sets[set].find(w.versions[set], namespace, name); param.err == nil {
		param.record, param.err = w.sets[set].encode(nil, param.object)
	}
	w.fetched = append(w.fetched, param)
	return &w.fetched[len(w.fetched)-1]
}

// AnswerParam answers a question for a param or its set.
func (w *Work) AnswerParam(q *dispatch.Question) error {
	if uint64(q.Params) >= uint64(len(w.sets)) {
		return fmt.Errorf("celgate: internal error: there is no param set %d", q.Params)
	}
	if q.Kind == dispatch.AskParamSync {
		w.answerParamSync(q)
	} else {
		w.answerParam(q)
	}
	return nil
}

// answerParamSync waits for a set to sync and takes it over for the next call.
func (w *Work) answerParamSync(q *dispatch.Question) {
	if version := w.sets[q.Params].wait(inputTimeout); version != nil {
		w.take(q.Params, version)
		w.Answers.Add(q.ID, wire.Answered, nil)
		return
	}
	w.Answers.Add(q.ID, wire.Failed, nil)
}

// answerParam fetches a param that its informer does not know (yet).
func (w *Work) answerParam(q *dispatch.Question) {
	fetched := w.fetch(q.Params, q.Namespace, q.Name)
	switch err := fetched.err; {
	case err == nil:
		w.Answers.Add(q.ID, wire.Answered, fetched.record)
	case apierrors.IsNotFound(err):
		w.Answers.Add(q.ID, wire.NotFound, nil)
	default:
		if !apierrors.IsInvalid(err) {
			utilruntime.HandleError(err)
		}
		w.Answers.Add(q.ID, wire.Failed, []byte(err.Error()))
	}
}
