package kubeclient

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"

	"k8s.io/apimachinery/pkg/runtime"
)

// shortcuts short-circuits requests whose responses are known because there are no concurrent writers. After a
// conflict, kubectl would otherwise retry the same patch five times and sleep for seconds.
type shortcuts struct {
	next http.RoundTripper
	// absent is true if the object does not exist.
	absent   *bool
	conflict []byte
}

const notFound = `{"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": "NotFound", "code": 404}`

// created replaces a new object. kubectl would decode it, and use only its name, to print it.
const created = `{"kind": "Created", "apiVersion": "v1"}`

// RoundTrip implements http.RoundTripper.
func (t *shortcuts) RoundTrip(r *http.Request) (*http.Response, error) {
	if *t.absent && r.Method == http.MethodGet {
		return respond(r, http.StatusNotFound, []byte(notFound)), nil
	}
	if t.conflict == nil {
		response, err := t.next.RoundTrip(r)
		if err == nil && r.Method == http.MethodPost && response.StatusCode == http.StatusCreated {
			return respond(r, http.StatusCreated, []byte(created)), response.Body.Close()
		}
		if err != nil || response.StatusCode != http.StatusConflict {
			return response, err
		}
		defer response.Body.Close()
		if t.conflict, err = io.ReadAll(response.Body); err != nil {
			return nil, err
		}
	}
	return respond(r, http.StatusConflict, t.conflict), nil
}

func respond(r *http.Request, code int, status []byte) *http.Response {
	return &http.Response{
		StatusCode: code, Header: http.Header{"Content-Type": {runtime.ContentTypeJSON}}, Body: io.NopCloser(bytes.NewReader(status)),
		Request: r,
	}
}

// RawRequest is an HTTP request of a tool as plain data. It can leave a worker, and be sent more than once.
type RawRequest struct {
	// URI has the path and the query.
	Method, URI string
	Header      http.Header
	Body        []byte
}

// RawResponse answers a RawRequest with JSON.
type RawResponse struct {
	Code int
	Body []byte
}

// Failed reports whether the response is an error.
func (r RawResponse) Failed() bool { return r.Code >= http.StatusBadRequest }

// Send sends the request through a transport.
func (r RawRequest) Send(ctx context.Context, transport http.RoundTripper) (RawResponse, error) {
	request, err := http.NewRequestWithContext(ctx, r.Method, r.URI, bytes.NewReader(r.Body))
	if err != nil {
		return RawResponse{}, err
	}
	request.Header = r.Header
	response, err := transport.RoundTrip(request)
	if err != nil {
		return RawResponse{}, fmt.Errorf("%s %s: %w", r.Method, request.URL.Path, err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return RawResponse{response.StatusCode, body}, err
}

// RawTransport adapts a function to http.RoundTripper.
type RawTransport func(RawRequest) RawResponse

// RoundTrip implements http.RoundTripper.
func (t RawTransport) RoundTrip(r *http.Request) (_ *http.Response, err error) {
	raw := RawRequest{Method: r.Method, URI: r.URL.RequestURI(), Header: r.Header}
	if r.Body != nil {
		defer r.Body.Close()
		if raw.Body, err = io.ReadAll(r.Body); err != nil {
			return nil, err
		}
	}
	response := t(raw)
	return respond(r, response.Code, response.Body), nil
}
