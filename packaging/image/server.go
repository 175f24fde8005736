package main

import (
	"encoding/pem"
	"fmt"
	"path/filepath"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// netBindService is the attribute security.capability that `setcap cap_net_bind_service=+ep` writes: Linux's struct
// vfs_cap_data with revision 2 and the effective flag, and bit 10 in the permitted set.
const netBindService = "\x01\x00\x00\x02" + "\x00\x04\x00\x00\x00\x00\x00\x00" + "\x00\x00\x00\x00\x00\x00\x00\x00"

const certificatesInImage = "etc/ssl/certs/ca-certificates.crt"

const certificatesNotice = `/` + certificatesInImage + ` has the root certificates of Mozilla's NSS, from the Go module
golang.org/x/crypto/x509roots/fallback. Their licence is the Mozilla Public License 2.0: https://mozilla.org/MPL/2.0/
`

// The users of upstream's base image, which a Pod can name in runAsUser.
const (
	users  = "root:x:0:0:root:/root:/sbin/nologin\nnonroot:x:65532:65532:nonroot:/home/nonroot:/sbin/nologin\nnobody:x:65534:65534:nobody:/nonexistent:/sbin/nologin\n"
	groups = "root:x:0:\nnonroot:x:65532:\nnobody:x:65534:\n"
)

// serverArchive describes an image that can replace upstream's. It mirrors build/server-image/kube-apiserver/Dockerfile.
func serverArchive(version string, licenses []byte, directories []string) (*archive, error) {
	release, _, found := strings.Cut(version, "+")
	if !found || !strings.HasPrefix(release, "v") {
		return nil, fmt.Errorf("the server's version is %q, but must be like v1.37.3+celgate.0.2.0", version)
	}
	a := &archive{
		repository: "localhost/celgate/kube-apiserver",
		// kubeadm reads the first form as a version. Talos derives the second from the cluster's version.
		tags: []string{strings.Replace(version, "+", "_", 1), release},
		config: v1.Config{
			User:       "0",
			Env:        []string{"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "SSL_CERT_FILE=/" + certificatesInImage},
			Entrypoint: []string{"/go-runner"},
			WorkingDir: "/",
			Labels:     labels(version),
		},
	}
	for _, directory := range directories {
		p, err := serverPlatform(directory, licenses)
		if err != nil {
			return nil, err
		}
		a.platforms = append(a.platforms, p)
	}
	return a, nil
}

func serverPlatform(directory string, licenses []byte) (platform, error) {
	server, err := readProgram(filepath.Join(directory, "kube-apiserver"))
	if err != nil {
		return platform{}, err
	}
	runner, err := readProgram(filepath.Join(directory, "kube-log-runner"))
	if err != nil {
		return platform{}, err
	}
	if runner.architecture != server.architecture {
		return platform{}, fmt.Errorf("%s: kube-apiserver is for %s, but kube-log-runner is for %s", directory, server.architecture, runner.architecture)
	}
	return platform{architecture: server.architecture, files: []file{
		{path: "etc/group", mode: 0o644, content: []byte(groups)},
		{path: "etc/passwd", mode: 0o644, content: []byte(users)},
		{path: certificatesInImage, mode: 0o644, content: rootCertificates()},
		{path: "go-runner", mode: 0o755, content: runner.content},
		{path: "tmp/", mode: 0o1777},
		{path: "usr/local/bin/kube-apiserver", mode: 0o755, content: server.content, capability: netBindService},
		{path: "usr/share/doc/ca-certificates/copyright", mode: 0o644, content: []byte(certificatesNotice)},
		{path: licensesInImage, mode: 0o644, content: licenses},
	}}, nil
}

// rootCertificates returns Mozilla's roots as PEM. The build machine's own bundle could contain private authorities.
func rootCertificates() (text []byte) {
	for root := range bundle.Roots() {
		// PEM cannot say that a root is distrusted after some date.
		if root.Constraint == nil {
			text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate})...)
		}
	}
	return text
}
