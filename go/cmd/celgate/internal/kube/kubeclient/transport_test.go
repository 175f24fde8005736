package kubeclient

import (
	"net/http"
	"slices"
	"testing"
)

type conflicting struct{ requests int }

func (c *conflicting) RoundTrip(r *http.Request) (*http.Response, error) {
	c.requests++
	return respond(r, http.StatusConflict, []byte("{}")), nil
}

func TestKnownAnswersNeedNoRequest(t *testing.T) {
	server := &conflicting{}
	transport := &shortcuts{next: server, absent: new(true)}
	var codes []int
	for _, method := range []string{http.MethodGet, http.MethodPatch, http.MethodPatch} {
		response, err := transport.RoundTrip(&http.Request{Method: method})
		if err != nil {
			t.Fatal(err)
		}
		codes = append(codes, response.StatusCode)
	}
	if !slices.Equal(codes, []int{404, 409, 409}) || server.requests != 1 {
		t.Errorf("got %v with %d requests", codes, server.requests)
	}
}
