package apiserver

import (
	"net/http"
	"net/http/httptest"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/client-go/tools/cache"
)

// transportFunc adapts a function to http.RoundTripper.
type transportFunc func(*http.Request) (*http.Response, error)

// RoundTrip implements http.RoundTripper.
func (f transportFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// servePlugin answers a request of the server's own client, which its plugins and storages use.
func (s *Server) servePlugin(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	switch info, err := requestInfos.NewRequestInfo(r); {
	// The mutating plugin polls the schemas in the background, so these requests must not read the state of a session.
	case strings.HasPrefix(r.URL.Path, openAPIPath):
		s.serveOpenAPI(w, r)
	case err == nil && !info.IsResourceRequest:
		s.serveDiscovery(w, r.URL.Path)
	default:
		ctx := request.WithUser(r.Context(), &user.DefaultInfo{Name: user.APIServerUser, Groups: []string{user.SystemPrivilegedGroup}})
		s.handler.ServeHTTP(w, r.WithContext(ctx))
		if w.Code == http.StatusNotFound && !s.Complete && r.Method == http.MethodGet {
			s.noteMissing(info)
		}
	}
	return w.Result(), nil
}

// noteMissing records an object that a plugin has not found, unless it cannot exist.
func (s *Server) noteMissing(info *request.RequestInfo) {
	object := info.Resource + " " + cache.NewObjectName(info.Namespace, info.Name).String()
	if info.APIGroup == "" && info.Resource == "namespaces" {
		if len(validation.IsDNS1123Label(info.Name)) > 0 {
			return
		}
		object = "namespaces " + info.Name
	}
	if !s.session.Load().expects(object) {
		s.current.Load().recordUnknown(object)
	}
}

// serveDiscovery answers the storage of policies and bindings, which checks that their author may read the params. If it
// cannot find their resource, it asks for the permission to read all resources of the group.
func (s *Server) serveDiscovery(w http.ResponseWriter, path string) {
	if document := s.Discover(path); document != nil {
		responsewriters.WriteRawJSON(http.StatusOK, document, w)
		return
	}
	w.WriteHeader(http.StatusNotFound)
	version, isGroup := strings.CutPrefix(path, "/apis/")
	if session := s.session.Load(); isGroup && !s.Complete && session != nil && session.Administrator == "" {
		s.current.Load().recordUnknown("the CustomResourceDefinitions of " + version)
	}
}
