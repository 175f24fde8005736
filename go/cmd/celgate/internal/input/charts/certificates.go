package charts

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"text/template"
	"time"

	"github.com/Masterminds/sprig/v3"
)

// certificates makes Sprig's keys and certificates repeatable. Keys are Ed25519, because Go generates the other types from
// the system's randomness alone. No API server looks at the type of a key, or verifies a signature in an object.
type certificates struct {
	source *rand.ChaCha8
	now    time.Time
}

// SampleCertificate returns a fixed certificate of an authority and its key, in PEM.
var SampleCertificate = sync.OnceValues(func() (certificate, key string) {
	newSource := func() certificates { return certificates{source: rand.NewChaCha8([32]byte{})} }
	signer := newSource().key()
	authority := &x509.Certificate{NotBefore: Epoch, NotAfter: Epoch.AddDate(10, 0, 0), IsCA: true, BasicConstraintsValid: true}
	encoded, _ := x509.CreateCertificate(newSource().source, authority, authority, signer.Public(), signer) // the input is valid
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: encoded})), newSource().keyText()
})

func (c certificates) functions() template.FuncMap {
	original := sprig.TxtFuncMap()
	functions := template.FuncMap{"genPrivateKey": func(algorithm string) string {
		if slices.Contains([]string{"", "rsa", "dsa", "ecdsa", "ed25519"}, algorithm) {
			return c.keyText()
		}
		return original["genPrivateKey"].(func(string) string)(algorithm)
	}}
	for _, name := range []string{"genCA", "genSelfSignedCert", "genSignedCert"} {
		withKey := reflect.ValueOf(original[name+"WithKey"])
		functions[name] = c.wrap(reflect.TypeOf(original[name]), withKey)
		functions[name+"WithKey"] = c.wrap(withKey.Type(), withKey)
	}
	return functions
}

// wrap returns a function with a signature that calls Sprig's withKey. It needs reflection, as Sprig's type of
// certificates is not exported.
func (c certificates) wrap(signature reflect.Type, withKey reflect.Value) any {
	return reflect.MakeFunc(signature, func(args []reflect.Value) []reflect.Value {
		if len(args) < withKey.Type().NumIn() {
			args = append(args, reflect.ValueOf(c.keyText()))
		}
		before := *c.source
		results := withKey.Call(args)
		*c.source = before // signing with a chart's own key may read a varying amount
		if results[1].IsNil() {
			pair := reflect.New(results[0].Type()).Elem()
			pair.Set(results[0])
			pair.FieldByName("Cert").SetString(c.reissue(pair.FieldByName("Cert").String()))
			results[0] = pair
		}
		return results
	}).Interface()
}

func (c certificates) key() ed25519.PrivateKey {
	seed := make([]byte, ed25519.SeedSize)
	_, _ = c.source.Read(seed) // it cannot fail
	return ed25519.NewKeyFromSeed(seed)
}

func (c certificates) keyText() string {
	encoded, _ := x509.MarshalPKCS8PrivateKey(c.key()) // it cannot fail for this type
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: encoded}))
}

// reissue moves the validity of a certificate to c.now. It keeps one that Go cannot read, such as one with an invalid name.
func (c certificates) reissue(text string) string {
	block, _ := pem.Decode([]byte(text))
	certificate, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return text
	}
	certificate.NotAfter = c.now.Add(certificate.NotAfter.Sub(certificate.NotBefore).Round(time.Hour))
	certificate.NotBefore = c.now
	certificate.SignatureAlgorithm = x509.PureEd25519
	issuer := &x509.Certificate{RawSubject: certificate.RawIssuer}
	if block.Bytes, err = x509.CreateCertificate(c.source, certificate, issuer, certificate.PublicKey, c.key()); err != nil {
		return text
	}
	return string(pem.EncodeToMemory(block))
}
