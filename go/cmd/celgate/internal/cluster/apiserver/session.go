package apiserver

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	auditapi "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/client-go/tools/cache"
	api "k8s.io/kubernetes/pkg/apis/core"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// Session is a sequence of requests that see each other's writes. The writes are discarded when it ends, unless Commit follows.
type Session struct {
	server *Server
	// Answers are the answers to all requests so far.
	Answers []*Answer
	// AssumesReferences is true if the ServiceAccount and the classes that a Pod names are taken to exist.
	AssumesReferences bool
	// Administrator is a user who may do anything, or "".
	Administrator string
	// Expected has objects such as "serviceaccounts shop/web" that a deployment is to create. They are not unknown, but absent.
	Expected map[string]bool
	// Subject is what the debug log says that the requests are for. It omits the names of their objects if HasSecretNames is
	// true, as a template can compute a name from a Secret in ways that no search for its values finds.
	Subject        string
	HasSecretNames bool

	preparing bool
	restores  []func()
	// picked are the addresses and ports that the server has picked for Services.
	picked []string
	// rollback removes the objects that were assumed to exist.
	rollback func()

	lock sync.Mutex
	// written overlays the tables with the session's writes. A deleted object is nil.
	written map[objectRef]runtime.Object
}

type objectRef struct {
	table *table
	key   string
}

// Begin starts a session. A server runs one session at a time.
func (s *Server) Begin() *Session {
	s.busy.Lock()
	session := &Session{server: s, written: map[objectRef]runtime.Object{}, rollback: s.Checkpoint()}
	s.session.Store(session)
	return session
}

// End ends the session.
func (s *Session) End() {
	s.server.session.Store(nil)
	for _, restore := range slices.Backward(s.restores) {
		restore()
	}
	s.rollback()
	if len(s.restores) > 0 {
		s.server.refreshPlugins()
	}
	s.server.busy.Unlock()
}

// Commit makes the writes of a session that has ended visible to later sessions, until a checkpoint is rolled back. The
// session may be another server's, but an earlier commit must have been rolled back. Changes to policies and params
// need Refresh.
func (s *Server) Commit(session *Session) error {
	for ref, object := range session.written {
		if err := s.commit(s.objects.table(ref.table.prefix), ref.key, object, session.picked); err != nil {
			return fmt.Errorf("storing %s: %w", ref.key, err)
		}
	}
	return nil
}

func (s *Server) commit(t *table, key string, object runtime.Object, picked []string) error {
	switch object := object.(type) {
	case *api.Service:
		s.arbitrary[object.UID] = append(slices.Clip(s.arbitrary[object.UID]), picked...)
	case *api.Namespace:
		delete(s.assumedNamespaces, object.Name)
		if err := s.AddDefaultAccount(object.Name); err != nil {
			return err
		}
	case *apiextensions.CustomResourceDefinition:
		establish(object)
	}
	if object != nil { // plugins cache by resourceVersion, so the table must assign a new one
		object.(metav1.Object).SetResourceVersion("")
	}
	t.set(key, object)
	return nil
}

// Check answers one request and discards its writes.
func (s *Server) Check(ctx context.Context, r *Request) (*Answer, error) {
	session := s.Begin()
	defer session.End()
	if r.Absent != "" {
		session.Remove(r.Resource.GroupResource(), r.Absent)
	}
	return session.Send(ctx, r)
}

// isAdministrator reports whether a user is the Administrator. s may be nil.
func (s *Session) isAdministrator(user string) bool {
	return s != nil && user != "" && user == s.Administrator
}

// expects reports whether an object is in Expected. s may be nil.
func (s *Session) expects(object string) bool { return s != nil && s.Expected[object] }

// get returns the object that requests see, or nil. s may be nil.
func (s *Session) get(t *table, key string) runtime.Object {
	if s != nil {
		s.lock.Lock()
		defer s.lock.Unlock()
		if object, ok := s.written[objectRef{t, key}]; ok {
			return object
		}
	}
	return t.get(key)
}

// list returns the objects that requests see, and whose keys begin with prefix. s may be nil.
func (s *Session) list(t *table, prefix string) (found []runtime.Object) {
	t.all.lock.RLock()
	byKey := maps.Clone(t.byKey)
	t.all.lock.RUnlock()
	if s != nil {
		s.lock.Lock()
		defer s.lock.Unlock()
		for ref, object := range s.written {
			if ref.table == t {
				byKey[ref.key] = object
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		if byKey[key] != nil && strings.HasPrefix(key, prefix) {
			found = append(found, byKey[key])
		}
	}
	return found
}

// set writes an object, or deletes it if it is nil. Writes outside of sessions are dropped.
func (s *Session) set(t *table, key string, object runtime.Object) {
	if s != nil {
		s.lock.Lock()
		defer s.lock.Unlock()
		s.written[objectRef{t, key}] = object
	}
}

// Remove hides an object for this session. Key is "namespace/name" or "name".
func (s *Session) Remove(resource schema.GroupResource, key string) { s.replace(resource, key, nil) }

// Put is like Server.Add, for this session only.
func (s *Session) Put(mapping *meta.RESTMapping, object *unstructured.Unstructured) error {
	object = object.DeepCopy()
	object.SetResourceVersion(cmp.Or(object.GetResourceVersion(), "1"))
	stored, err := s.server.complete(object, mapping)
	if err == nil {
		s.replace(mapping.Resource.GroupResource(), cache.MetaObjectToName(object).String(), stored)
	}
	return err
}

// replace also overrides the plugins' view of a stored object, because an object that is being created must not serve
// as its own param. CRDs and policies stay in effect unchanged.
func (s *Session) replace(resource schema.GroupResource, key string, object runtime.Object) {
	t := s.server.table(resource)
	s.set(t, key, object)
	if t.get(key) != nil && resource.Group != definitions.Group && resource.Group != admissionregistrationv1.GroupName {
		s.restores = append(s.restores, t.override(key, object))
		s.server.refreshPlugins()
	}
}

// IgnorePolicy takes a policy out of force for this session.
func (s *Session) IgnorePolicy(name string, mutating bool) {
	resource := admissionregistrationv1.Resource("validatingadmissionpolicies")
	if mutating {
		resource.Resource = "mutatingadmissionpolicies"
	}
	s.restores = append(s.restores, s.server.table(resource).override(name, nil))
	s.server.refreshPlugins()
}

// Prepare calls create to set up the old version of an object, so that it gets everything that the server adds, such
// as a Job's selector. The object may predate the policies, so they are skipped, and only API validation can reject it.
func (s *Session) Prepare(resource schema.GroupResource, key string, create func() error) error {
	s.set(s.server.table(resource), key, nil)
	defer s.WithoutPolicies()()
	if err := create(); err != nil {
		return err
	}
	// The server's controllers establish a CRD immediately, after which its names are immutable.
	if definition, ok := s.get(s.server.table(resource), key).(*apiextensions.CustomResourceDefinition); ok {
		establish(definition)
	}
	return nil
}

// WithoutPolicies makes requests skip policies and validating plugins until end is called.
func (s *Session) WithoutPolicies() (end func()) {
	s.preparing = true
	return func() { s.preparing = false }
}

// Transport returns a client transport for this session. A nil or unnamed sender is an administrator.
func (s *Session) Transport(sender *user.DefaultInfo) http.RoundTripper {
	return transportFunc(func(r *http.Request) (*http.Response, error) {
		sent := r.Clone(r.Context())
		impersonate(sent, sender)
		_, received, err := s.do(sent)
		if err != nil {
			return nil, err
		}
		return received.Result(), nil
	})
}

func (s *Session) do(r *http.Request) (answer *Answer, received *httptest.ResponseRecorder, err error) {
	var body []byte
	if r.Body != nil {
		defer r.Body.Close()
		if body, err = io.ReadAll(r.Body); err != nil {
			return nil, nil, err
		}
	}
	if s.server.acceptsCBOR && r.Header.Get("Content-Type") == string(types.ApplyYAMLPatchType) {
		if encoded := asCBOR(body); encoded != nil {
			body = encoded
			r.Header.Set("Content-Type", string(types.ApplyCBORPatchType))
		}
	}
	written := maps.Clone(s.written)
	var assumed []Assumption // their objects stay until the session ends
	withSchemas(func() bool {
		s.lock.Lock()
		s.written = maps.Clone(written)
		s.lock.Unlock()
		ctx := audit.WithAuditContext(request.WithUser(r.Context(), administrator))
		if err = audit.AuditContextFrom(ctx).Init(audit.RequestAuditConfig{Level: auditapi.LevelMetadata}, nil); err != nil {
			return false
		}
		sent := r.Clone(ctx)
		sent.Body = io.NopCloser(bytes.NewReader(body))
		current := &exchange{preparing: s.preparing, answer: Answer{Method: r.Method, Assumptions: assumed}}
		s.server.current.Store(current)
		defer s.server.current.Store(nil)
		received = httptest.NewRecorder()
		started := time.Now()
		s.server.handler.ServeHTTP(received, sent)
		s.log(sent, received.Code, started)
		current.answer.Annotations = audit.AuditContextFrom(ctx).GetEventAnnotations()
		s.server.noteUnknowns(current)
		answer, err = current.finish(received)
		assumed = current.answer.Assumptions
		return current.answer.hasFailedMutation()
	})
	if err == nil {
		s.Answers = append(s.Answers, answer)
	}
	return answer, received, err
}

// log writes a request to the debug log. The requests that admission plugins make meanwhile are left out, as a mutation may
// have copied a Secret's value into the names that they ask for.
func (s *Session) log(r *http.Request, status int, started time.Time) {
	if !debuglog.IsEnabled() {
		return
	}
	info, _ := requestInfos.NewRequestInfo(r) // it returns what it has parsed, also with an error
	shown := func(name string) string {
		if s.HasSecretNames && name != "" {
			return secrets.Hidden
		}
		return name
	}
	ctx := r.Context()
	if s.Subject != "" {
		ctx = debuglog.For(ctx, s.Subject)
	}
	resource := path.Join(info.APIGroup, info.APIVersion, info.Resource, info.Subresource)
	debuglog.Done(ctx, "request", started, "verb", info.Verb, "resource", resource,
		"namespace", shown(info.Namespace), "name", shown(info.Name), "status", status)
}
