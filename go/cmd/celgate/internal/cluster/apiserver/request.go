package apiserver

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strings"

	authenticationv1 "k8s.io/api/authentication/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
)

// Request is an API request that is answered without a lasting effect.
type Request struct {
	// Method is the HTTP method.
	Method      string
	Resource    schema.GroupVersionResource
	Subresource string
	Namespace   string
	Name        string
	// Query has further parameters, such as the command for pods/exec.
	Query url.Values
	// Body is JSON, or empty.
	Body []byte
	// User is the requesting user. It defaults to an administrator.
	User   string
	Groups []string
	UID    string
	Extra  map[string][]string
	// Accept is the media type of the answer. It defaults to JSON.
	Accept string
	// UserAgent defaults to kubectl. The server takes the default field manager from it.
	UserAgent string
	// Absent hides an object of Resource from the request. It is "namespace/name" or "name".
	Absent string
}

// Send sends a request to the server, as a client would.
func (s *Session) Send(ctx context.Context, r *Request) (*Answer, error) {
	sent, err := http.NewRequestWithContext(ctx, r.Method, r.URL(), bytes.NewReader(r.Body))
	if err != nil {
		return nil, err
	}
	sent.Header.Set("Content-Type", "application/json")
	sent.Header.Set("Accept", cmp.Or(r.Accept, "application/json"))
	sent.Header.Set("User-Agent", cmp.Or(r.UserAgent, "kubectl"))
	impersonate(sent, &user.DefaultInfo{Name: r.User, UID: r.UID, Groups: r.Groups, Extra: r.Extra})
	answer, _, err := s.do(sent)
	return answer, err
}

func impersonate(r *http.Request, sender *user.DefaultInfo) {
	if sender == nil || sender.Name == "" {
		return
	}
	r.Header.Set(authenticationv1.ImpersonateUserHeader, sender.Name)
	r.Header.Set(authenticationv1.ImpersonateUIDHeader, sender.UID)
	r.Header[authenticationv1.ImpersonateGroupHeader] = sender.Groups
	for key, values := range sender.Extra {
		// The server lowers the name of the header before it unescapes the key, so only escaped letters keep their case.
		escaped := strings.ReplaceAll(fmt.Sprintf(" % x", key), " ", "%")
		r.Header[authenticationv1.ImpersonateUserExtraHeaderPrefix+escaped] = values
	}
}

// administrator is the user of kubectl after `kubeadm init`.
var administrator = &user.DefaultInfo{Name: "kubernetes-admin", Groups: []string{user.SystemPrivilegedGroup, user.AllAuthenticated}}

// URL returns the path and the query.
func (r *Request) URL() string {
	parts := []string{root(r.Resource.GroupVersion()), r.Resource.Group, r.Resource.Version}
	if r.Namespace != "" {
		parts = append(parts, "namespaces", r.Namespace)
	}
	parts = append(parts, r.Resource.Resource, r.Name, r.Subresource)
	return (&url.URL{Path: path.Join(parts...), RawQuery: r.Query.Encode()}).String()
}

var requestInfos = &request.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}

// ParseRequest returns what the server takes a request to mean.
func ParseRequest(method, uri string) (*request.RequestInfo, error) {
	parsed, err := url.ParseRequestURI(uri)
	if err != nil {
		return nil, err
	}
	return requestInfos.NewRequestInfo(&http.Request{Method: method, URL: parsed})
}
