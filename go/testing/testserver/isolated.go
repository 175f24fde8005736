package testserver

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// noEgress sends the connections for APIServices and conversion webhooks to a socket that does not exist.
const noEgress = `apiVersion: apiserver.k8s.io/v1beta1
kind: EgressSelectorConfiguration
egressSelections:
- {name: cluster, connection: {proxyProtocol: HTTPConnect, transport: {uds: {udsName: %[1]q}}}}
- {name: controlplane, connection: {proxyProtocol: HTTPConnect, transport: {uds: {udsName: %[1]q}}}}
`

// StartIsolated starts a server for arbitrary manifests on a free port. It has upstream's engine, runs no controllers, and
// calls no webhooks. dir must exist.
func StartIsolated(ctx context.Context, binary, etcd, dir string) (*Server, error) {
	egress := filepath.Join(dir, "egress.yaml")
	if err := os.WriteFile(egress, fmt.Appendf(nil, noEgress, filepath.Join(dir, "absent")), 0o600); err != nil {
		return nil, err
	}
	address, err := freeURL()
	if err != nil {
		return nil, err
	}
	return Start(ctx, Options{
		Binary: binary, Etcd: etcd, Engine: "upstream", Dir: filepath.Join(dir, "server"), Port: address[strings.LastIndex(address, ":")+1:],
		Flags: []string{
			"--disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook",
			"--egress-selector-config-file=" + egress, "--etcd-compaction-interval=30s",
		},
	})
}
