package bootstrap

import (
	"bytes"
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"strings"
	"time"
	"unicode"

	"golang.org/x/net/idna"
	certutil "k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"
)

const (
	caLifetime      = 10 * 365 * 24 * time.Hour
	servingLifetime = 365 * 24 * time.Hour
	// renewBefore is how long before its end a serving certificate is renewed.
	renewBefore = 30 * 24 * time.Hour
	// clockSkew is how far the clock of another machine may be behind ours.
	clockSkew = time.Hour
)

// EnsureCertificates creates the certificate authority and the serving certificate. It renews them if they expire
// soon, or if the serving certificate does not cover all hosts (names or IP addresses).
//
// A renewed certificate keeps its key. So only one file changes, and a running server can read it at any time. Clients
// with the authority's old certificate accept the new serving certificate until the old authority expires, about a
// year later.
func (f *Files) EnsureCertificates(hosts []string, now time.Time) error {
	ca, err := f.ensureAuthority(now)
	if err != nil {
		return err
	}
	key, err := ensureKey(f.ServingKey)
	if err != nil {
		return err
	}
	hosts = certificateHosts(hosts)
	serving, err := readCertificate(f.ServingCert, key)
	if err != nil {
		return err
	}
	if serving != nil && usable(serving, ca.cert, hosts, now) {
		return nil
	}
	return ca.issueServing(f.ServingCert, key, hosts, now)
}

// authority is a certificate authority with its key.
type authority struct {
	cert *x509.Certificate
	key  crypto.Signer
}

// ensureAuthority renews the authority if a new serving certificate could outlive it, or if it is not valid yet
// because the clock was wrong.
func (f *Files) ensureAuthority(now time.Time) (*authority, error) {
	key, err := ensureKey(f.CAKey)
	if err != nil {
		return nil, err
	}
	old, err := readCertificate(f.CACert, key)
	if err != nil {
		return nil, err
	}
	if old != nil && !now.Before(old.NotBefore) && !now.Add(servingLifetime).After(old.NotAfter) {
		return &authority{cert: old, key: key}, nil
	}
	template, err := certTemplate("celgate local CA", now, caLifetime)
	if err != nil {
		return nil, err
	}
	template.IsCA = true
	template.BasicConstraintsValid = true
	template.KeyUsage = x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature
	if old != nil {
		// Clients find the issuer of a certificate by these fields.
		template.RawSubject, template.SubjectKeyId = old.RawSubject, old.SubjectKeyId
	}
	cert, err := issue(f.CACert, template, template, key, key)
	if err != nil {
		return nil, err
	}
	return &authority{cert: cert, key: key}, nil
}

// usable reports whether cert was issued by ca, does not expire soon, and covers all hosts.
func usable(cert, ca *x509.Certificate, hosts []string, now time.Time) bool {
	if cert.CheckSignatureFrom(ca) != nil || now.Before(cert.NotBefore) || now.Add(renewBefore).After(cert.NotAfter) {
		return false
	}
	for _, host := range hosts {
		if cert.VerifyHostname(host) != nil {
			return false
		}
	}
	return true
}

func (a *authority) issueServing(path string, key crypto.Signer, hosts []string, now time.Time) error {
	template, err := certTemplate("kube-apiserver", now, servingLifetime)
	if err != nil {
		return err
	}
	template.KeyUsage = x509.KeyUsageDigitalSignature
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	_, err = issue(path, template, a.cert, key, a.key)
	return err
}

// certificateHosts returns hosts in ASCII, as clients look for them in a certificate. It leaves out names that no
// client would accept, as a machine may have any name.
func certificateHosts(hosts []string) []string {
	var names []string
	for _, host := range hosts {
		if ascii, err := idna.Lookup.ToASCII(host); err == nil {
			host = ascii
		}
		// A certificate has names in ASCII only, which some Go versions do not check here.
		if strings.ContainsFunc(host, func(r rune) bool { return r > unicode.MaxASCII }) {
			continue
		}
		if net.ParseIP(host) != nil || (&x509.Certificate{DNSNames: []string{host}}).VerifyHostname(host) == nil {
			names = append(names, host)
		}
	}
	return names
}

func certTemplate(name string, now time.Time, lifetime time.Duration) (*x509.Certificate, error) {
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return nil, err
	}
	return &x509.Certificate{
		SerialNumber: serial,
		Subject:      pkix.Name{CommonName: name},
		NotBefore:    now.Add(-clockSkew),
		NotAfter:     now.Add(lifetime),
	}, nil
}

// issue writes a certificate for key to path. signer is the key of parent.
func issue(path string, template, parent *x509.Certificate, key, signer crypto.Signer) (*x509.Certificate, error) {
	der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), signer)
	if err != nil {
		return nil, err
	}
	if err := writeFile(path, pem.EncodeToMemory(&pem.Block{Type: certutil.CertificateBlockType, Bytes: der}), 0o644); err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}

// readCertificate returns the first certificate of a file, or nil if there is none for this key.
func readCertificate(path string, key crypto.Signer) (*x509.Certificate, error) {
	data, err := readFile(path)
	if err != nil || data == nil {
		return nil, err
	}
	certs, err := certutil.ParseCertsPEM(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	public, err := x509.MarshalPKIXPublicKey(key.Public())
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(certs[0].RawSubjectPublicKeyInfo, public) {
		return nil, nil
	}
	return certs[0], nil
}

// ensureKey reads the private key at path, or creates one.
func ensureKey(path string) (crypto.Signer, error) {
	data, err := readFile(path)
	if err != nil {
		return nil, err
	}
	if data == nil {
		if data, err = keyutil.MakeEllipticPrivateKeyPEM(); err != nil {
			return nil, err
		}
		if err := writeFile(path, data, 0o600); err != nil {
			return nil, err
		}
	}
	key, err := keyutil.ParsePrivateKeyPEM(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	signer, ok := key.(crypto.Signer)
	if !ok {
		return nil, fmt.Errorf("%s: a %T cannot sign", path, key)
	}
	return signer, nil
}
