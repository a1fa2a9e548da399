package collect

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// identity is what a TLS client on the node would use.
type identity struct {
	ca, cert []byte
	key      secret
	host     string // the server name to check
	login    *Login // for requests that etcd refuses to the certificate
}

// same reports whether two identities are the same files' contents.
func (id identity) same(other identity) bool {
	return bytes.Equal(id.ca, other.ca) && bytes.Equal(id.cert, other.cert) && bytes.Equal(id.key, other.key)
}

// config makes the TLS configuration of a client; now is the clock that
// validity is judged by: the node's own, as etcdctl there would.
func (id identity) config(now func() time.Time) (*tls.Config, error) {
	c := &tls.Config{
		MinVersion: tls.VersionTLS12, ServerName: id.host, NextProtos: []string{"h2"}, Time: now,
	}
	if len(id.ca) > 0 {
		c.RootCAs = x509.NewCertPool()
		if !c.RootCAs.AppendCertsFromPEM(id.ca) {
			return nil, errors.New("the CA file contains no certificate")
		}
	}
	if len(id.cert) > 0 && len(id.key) > 0 {
		pair, err := tls.X509KeyPair(id.cert, id.key)
		if err != nil {
			return nil, errors.New("the certificate and private key do not match or cannot be read")
		}
		c.Certificates = []tls.Certificate{pair}
	}
	return c, nil
}

// secret is a private key in memory. Nothing prints, formats or marshals it;
// it leaves this package only inside a tls.Config.
type secret []byte

func (secret) String() string { return etcdconf.Masked }

func (secret) GoString() string { return etcdconf.Masked }

func (secret) Format(s fmt.State, _ rune) { _, _ = s.Write([]byte(etcdconf.Masked)) }

func (secret) MarshalJSON() ([]byte, error) { return []byte(`"` + etcdconf.Masked + `"`), nil }

func (secret) MarshalText() ([]byte, error) { return []byte(etcdconf.Masked), nil }
