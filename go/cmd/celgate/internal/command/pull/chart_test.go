package pull

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"

	repo "helm.sh/helm/v4/pkg/repo/v1"
	"k8s.io/client-go/util/cert"
)

func TestClientCertificateStaysOnItsHost(t *testing.T) {
	certificate, key, err := cert.GenerateSelfSignedCertKey("127.0.0.1", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "all.pem")
	if err := os.WriteFile(file, slices.Concat(certificate, key), 0o600); err != nil {
		t.Fatal(err)
	}
	start := func() string {
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprint(w, len(r.TLS.PeerCertificates) > 0)
		}))
		server.TLS = &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequestClientCert}
		server.StartTLS()
		t.Cleanup(server.Close)
		return server.URL
	}
	own := start()
	p := &Puller{options: &Options{}, repositories: func() (*repo.File, error) {
		return &repo.File{Repositories: []*repo.Entry{{URL: own, CAFile: file, CertFile: file, KeyFile: file}}}, nil
	}}
	s, err := p.serverOf(own)
	if err != nil {
		t.Fatal(err)
	}
	for address, want := range map[string]string{own: "true", start(): "false"} {
		if got, err := s.get(t.Context(), address); string(got) != want {
			t.Errorf("%s gets the certificate: %s, %v, want %s", address, got, err, want)
		}
	}
}
