package testserver

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"
)

// startEtcd starts etcd, writes the server's credentials, and returns the flags of a server that uses both. The user of the
// kubeconfig is kubeadm's administrator.
func (s *Server) startEtcd(o Options, log io.Writer) (flags []string, err error) {
	certificate, servingKey, certErr := cert.GenerateSelfSignedCertKey("127.0.0.1", nil, nil)
	signingKey, keyErr := keyutil.MakeEllipticPrivateKeyPEM()
	client, clientErr := freeURL()
	peer, peerErr := freeURL()
	token := rand.Text()
	kubeconfig, configErr := clientcmd.Write(clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{"test": {Server: "https://127.0.0.1:" + o.Port, CertificateAuthorityData: certificate}},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{"admin": {Token: token}},
		Contexts:       map[string]*clientcmdapi.Context{"test": {Cluster: "test", AuthInfo: "admin"}},
		CurrentContext: "test",
	})
	data := filepath.Dir(s.Kubeconfig())
	err = errors.Join(certErr, keyErr, clientErr, peerErr, configErr, os.MkdirAll(data, 0o700))
	file := func(name string, content []byte) string {
		path := filepath.Join(data, name)
		err = errors.Join(err, os.WriteFile(path, content, 0o600))
		return path
	}
	file(filepath.Base(s.Kubeconfig()), kubeconfig)
	accountKey := file("accounts.key", signingKey)
	flags = []string{
		"--etcd-servers=" + client, "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
		"--tls-cert-file=" + file("serving.crt", certificate), "--tls-private-key-file=" + file("serving.key", servingKey),
		"--token-auth-file=" + file("tokens.csv", fmt.Appendf(nil, "%s,kubernetes-admin,,system:masters\n", token)), "--authorization-mode=RBAC",
		"--service-account-issuer=https://kubernetes.default.svc",
		"--service-account-signing-key-file=" + accountKey, "--service-account-key-file=" + accountKey,
		"--service-cluster-ip-range=10.96.0.0/16", "--allow-privileged",
	}
	if err != nil {
		return nil, err
	}
	s.etcd = exec.Command(o.Etcd, "--data-dir="+filepath.Join(data, "etcd"), "--unsafe-no-fsync", "--log-level=error",
		"--listen-client-urls="+client, "--advertise-client-urls="+client,
		"--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer, "--initial-cluster=default="+peer)
	s.etcd.Stdout, s.etcd.Stderr = log, log
	return flags, s.etcd.Start()
}

func (s *Server) stopEtcd() {
	if s.etcd != nil {
		_ = s.etcd.Process.Kill()
		_ = s.etcd.Wait()
	}
}

// freeURL returns a local address on which nothing listens.
func freeURL() (string, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	return "http://" + listener.Addr().String(), listener.Close()
}
