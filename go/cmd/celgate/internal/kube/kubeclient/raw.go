package kubeclient

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
)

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
