package kubeclient

import (
	"bytes"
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
