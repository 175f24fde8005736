package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/keyutil"
)

const auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: Metadata
`

// plainServer is a server that has only upstream's flags, such as one that is built in a Kubernetes tree. Its etcd is
// another process.
type plainServer struct {
	dir, host  string
	etcd, self *process
	// tokens has each user's token.
	tokens map[string]string
}

// startPlain starts both programs with their files in dir, which it empties first, and waits until the server is ready.
func startPlain(ctx context.Context, binary, etcd, dir, port string) (_ *plainServer, err error) {
	dir, err = filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if err := os.RemoveAll(dir); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	s := &plainServer{dir: dir, host: "https://" + net.JoinHostPort("127.0.0.1", port), tokens: map[string]string{}}
	flags, err := s.writeFiles()
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			s.Stop()
		}
	}()
	endpoint, err := freeEndpoint()
	if err != nil {
		return nil, err
	}
	// There are no peers, but etcd needs an address for them.
	const peers = "http://127.0.0.1:0"
	s.etcd, err = startProcess(etcd, filepath.Join(dir, "etcd.log"), "--data-dir="+filepath.Join(dir, "etcd"), "--listen-client-urls="+endpoint,
		"--advertise-client-urls="+endpoint, "--listen-peer-urls="+peers, "--initial-advertise-peer-urls="+peers, "--initial-cluster=default="+peers)
	if err != nil {
		return nil, err
	}
	flags = append(flags, "--etcd-servers="+endpoint, "--bind-address=127.0.0.1", "--secure-port="+port, "--advertise-address=127.0.0.1",
		"--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/16", "--authorization-mode=RBAC")
	if s.self, err = startProcess(binary, filepath.Join(dir, "server.log"), flags...); err != nil {
		return nil, err
	}
	return s, s.waitReady(ctx)
}

// writeFiles writes the server's files, and returns the flags that name them.
func (s *plainServer) writeFiles() ([]string, error) {
	var tokens strings.Builder
	for user, group := range map[string]string{"admin": "system:masters", "alice": "developers", "bob": "operators"} {
		s.tokens[user] = rand.Text()
		fmt.Fprintf(&tokens, "%s,%s,%s,%s\n", s.tokens[user], user, user, group)
	}
	key, err := keyutil.MakeEllipticPrivateKeyPEM()
	if err != nil {
		return nil, err
	}
	for name, content := range map[string]string{"tokens.csv": tokens.String(), "service-account.key": string(key), "audit-policy.yaml": auditPolicy} {
		if err := os.WriteFile(filepath.Join(s.dir, name), []byte(content), 0o600); err != nil {
			return nil, err
		}
	}
	return []string{
		"--cert-dir=" + s.dir, "--token-auth-file=" + filepath.Join(s.dir, "tokens.csv"),
		"--service-account-issuer=https://kubernetes.default.svc",
		"--service-account-key-file=" + filepath.Join(s.dir, "service-account.key"),
		"--service-account-signing-key-file=" + filepath.Join(s.dir, "service-account.key"),
		"--audit-policy-file=" + filepath.Join(s.dir, "audit-policy.yaml"), "--audit-log-path=" + s.AuditLog(),
	}, nil
}

func (s *plainServer) AuditLog() string { return filepath.Join(s.dir, "audit.log") }

func (s *plainServer) Config(user string) (*rest.Config, error) {
	if user == "" {
		user = "admin"
	}
	token, ok := s.tokens[user]
	if !ok {
		return nil, fmt.Errorf("the server has no user %q", user)
	}
	// The server writes its certificate to --cert-dir.
	return &rest.Config{
		Host: s.host, BearerToken: token, QPS: -1, Burst: -1, TLSClientConfig: rest.TLSClientConfig{CAFile: filepath.Join(s.dir, "apiserver.crt")},
	}, nil
}

func (s *plainServer) waitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for {
		config, err := s.Config("")
		if err != nil {
			return err
		}
		config.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
		if client, err := rest.UnversionedRESTClientFor(config); err == nil {
			if client.Get().AbsPath("/readyz").Do(ctx).Error() == nil {
				return nil
			}
		}
		select {
		case <-s.etcd.exited:
			return fmt.Errorf("etcd stopped: see its log, %s", s.etcd.log)
		case <-s.self.exited:
			return fmt.Errorf("the server stopped before it was ready: see its log, %s", s.self.log)
		case <-ctx.Done():
			return fmt.Errorf("the server is not ready: %w: see its log, %s", ctx.Err(), s.self.log)
		case <-time.After(200 * time.Millisecond):
		}
	}
}

func (s *plainServer) Stop() {
	for _, p := range []*process{s.self, s.etcd} {
		if p != nil {
			p.stop()
		}
	}
}

// freeEndpoint returns a URL on this machine that no server uses.
func freeEndpoint() (string, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	return "http://" + listener.Addr().String(), listener.Close()
}

// process is a running program.
type process struct {
	command *exec.Cmd
	log     string
	// exited is closed when the program has ended.
	exited chan struct{}
}

func startProcess(binary, log string, args ...string) (*process, error) {
	output, err := os.Create(log)
	if err != nil {
		return nil, err
	}
	defer output.Close()
	p := &process{command: exec.Command(binary, args...), log: log, exited: make(chan struct{})}
	p.command.Stdout, p.command.Stderr = output, output
	if err := p.command.Start(); err != nil {
		return nil, fmt.Errorf("cannot start %s: %w", binary, err)
	}
	go func() {
		defer close(p.exited)
		_ = p.command.Wait()
	}()
	return p, nil
}

// stop ends the program, and kills it after 30 seconds.
func (p *process) stop() {
	_ = p.command.Process.Signal(syscall.SIGTERM)
	select {
	case <-p.exited:
	case <-time.After(30 * time.Second):
		_ = p.command.Process.Kill()
		<-p.exited
	}
}
