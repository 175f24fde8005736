package apiserver

import (
	"net/http"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"
)

// roundTripper sends a client's requests to the in-process server.
type roundTripper struct{ server *Server }

// RoundTrip implements http.RoundTripper.
func (t roundTripper) RoundTrip(r *http.Request) (*http.Response, error) {
	w := &response{header: http.Header{}}
	// The mutating plugin polls the schemas in the background, so these requests must not read the state of a session.
	if strings.HasPrefix(r.URL.Path, openAPIPath) {
		t.server.serveOpenAPI(w, r)
		return w.toClient(r), nil
	}
	if info, err := ParseRequest(r.Method, r.URL.RequestURI()); err == nil && !info.IsResourceRequest {
		t.server.serveDiscovery(w, r.URL.Path)
		return w.toClient(r), nil
	}
	ctx := request.WithUser(r.Context(), &user.DefaultInfo{Name: user.APIServerUser, Groups: []string{user.SystemPrivilegedGroup}})
	t.server.handler.ServeHTTP(w, r.WithContext(ctx))
	cannotExist := path.Dir(r.URL.Path) == "/api/v1/namespaces" && len(validation.IsDNS1123Label(path.Base(r.URL.Path))) > 0
	cannotExist = cannotExist || t.server.session.Load().expects(missing(r.URL.Path))
	if w.code == http.StatusNotFound && !t.server.Complete && r.Method == http.MethodGet && !cannotExist {
		t.server.current.Load().recordUnknown(missing(r.URL.Path))
	}
	return w.toClient(r), nil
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

// missing describes the object at a request path such as /api/v1/namespaces/shop/configmaps/limits.
func missing(path string) string {
	parts := strings.Split(path, "/")
	name := parts[len(parts)-1]
	resource := parts[max(len(parts)-2, 0)]
	if at := slices.Index(parts, "namespaces"); at >= 0 && at+3 < len(parts) {
		name = parts[at+1] + "/" + name
	}
	return resource + " " + name
}
