package pull

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"syscall"
	"time"

	"github.com/cenkalti/backoff/v5"
	"oras.land/oras-go/v2/registry/remote/retry"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

const (
	maxRedirects = 10
	maxAttempts  = 4
)

// newHTTPClient returns a client that contacts only the allowed hosts, and retries after statuses such as 429 and 503.
// tlsConfig may be nil.
func newHTTPClient(options *Options, tlsConfig *tls.Config) *http.Client {
	transport := &http.Transport{
		Proxy:                 http.ProxyFromEnvironment,
		DialContext:           (&net.Dialer{Timeout: 10 * time.Second}).DialContext,
		TLSClientConfig:       tlsConfig,
		TLSHandshakeTimeout:   10 * time.Second,
		ResponseHeaderTimeout: 30 * time.Second,
		ForceAttemptHTTP2:     true,
		DisableCompression:    true, // as in Helm: some servers declare archives as compressed in transit
	}
	return &http.Client{Transport: restricted{options, retry.NewTransport(transport)}, CheckRedirect: checkRedirect}
}

// restricted sees each request, including those for redirects and tokens.
type restricted struct {
	options *Options
	next    http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (r restricted) RoundTrip(request *http.Request) (*http.Response, error) {
	if err := r.options.checkHost(request.URL.Host); err != nil {
		return nil, err
	}
	return r.next.RoundTrip(request)
}

// byOrigin keeps a client certificate on its host.
type byOrigin struct {
	origin     *url.URL
	own, other http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (b byOrigin) RoundTrip(request *http.Request) (*http.Response, error) {
	if sameOrigin(b.origin, request.URL) {
		return b.own.RoundTrip(request)
	}
	return b.other.RoundTrip(request)
}

// checkRedirect keeps credentials on their host. net/http would send them to subdomains and other ports.
func checkRedirect(request *http.Request, via []*http.Request) error {
	request.Header.Del("Referer") // its query may have a token
	isElsewhere := !sameOrigin(request.URL, via[0].URL)
	switch {
	case len(via) > maxRedirects:
		return fmt.Errorf("the server redirects more than %d times", maxRedirects)
	case via[len(via)-1].URL.Scheme == "https" && request.URL.Scheme != "https":
		return errors.New("the server redirects from HTTPS to an unencrypted address")
	case isElsewhere && request.Method == http.MethodPost:
		return errors.New("the server redirects a login to another host")
	case isElsewhere:
		request.Header.Del("Authorization")
	}
	return nil
}

func sameOrigin(a, b *url.URL) bool { return a.Scheme == b.Scheme && a.Host == b.Host }

// server is a client with the login for one origin.
type server struct {
	client *http.Client
	// login has the origin, the user and the password. It may be nil.
	login *url.URL
	// advice says how to log in.
	advice string
	accept string
}

func (s server) get(ctx context.Context, address string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("User-Agent", "celgate")
	request.Header.Set("Accept", cmp.Or(s.accept, "*/*"))
	if s.login != nil && sameOrigin(s.login, request.URL) {
		password, _ := s.login.User.Password()
		request.SetBasicAuth(s.login.User.Username(), password)
	}
	return withRetries(ctx, func() ([]byte, error) { return s.send(request) })
}

func (s server) send(request *http.Request) ([]byte, error) {
	response, err := s.client.Do(request)
	if err != nil {
		return nil, errors.Unwrap(err) // the URL of a redirect may be signed
	}
	defer response.Body.Close()
	switch status := response.StatusCode; {
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		return nil, fmt.Errorf("%s answers %s%s", response.Request.URL.Host, response.Status, s.advice)
	case status != http.StatusOK:
		return nil, fmt.Errorf("%s answers %s", response.Request.URL.Host, response.Status)
	case response.ContentLength > files.MaxSize:
		return nil, files.ErrTooLarge
	}
	content, err := io.ReadAll(io.LimitReader(response.Body, files.MaxSize+1))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errInterrupted, err)
	}
	if len(content) > files.MaxSize {
		return nil, files.ErrTooLarge
	}
	return content, nil
}

// errInterrupted marks the errors after which another attempt may succeed.
var errInterrupted = errors.New("the transfer was interrupted")

// withRetries repeats a transfer whose connection breaks.
func withRetries[T any](ctx context.Context, transfer func() (T, error)) (T, error) {
	return backoff.Retry(ctx, func() (T, error) {
		result, err := transfer()
		for _, transient := range []error{errInterrupted, io.EOF, io.ErrUnexpectedEOF, syscall.ECONNRESET} {
			if errors.Is(err, transient) {
				return result, err
			}
		}
		return result, backoff.Permanent(err)
	}, backoff.WithMaxTries(maxAttempts))
}
