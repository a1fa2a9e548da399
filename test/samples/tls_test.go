//go:build e2e && linux

package samples

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
)

// pair is a certificate with its key and the authority that others trust.
type pair struct{ cert, key, ca string }

// authority signs the certificates of a lab.
type authority struct {
	t    *testing.T
	dir  string
	file string
	ca   *testkit.Cert
}

func newAuthority(t *testing.T, dir, name string, from, until time.Duration) *authority {
	t.Helper()
	must(t, os.MkdirAll(dir, 0o755))
	a := &authority{t: t, dir: dir, file: name + ".crt", ca: testkit.NewCA(t, testkit.CertSpec{Name: name, From: from, Until: until})}
	a.write(a.file, a.ca.PEM)
	return a
}

func (a *authority) write(name, text string) string {
	path := filepath.Join(a.dir, name)
	must(a.t, os.WriteFile(path, []byte(text), 0o644))
	return path
}

// wish is what a certificate shall be like; the zero value is a sound one.
type wish struct {
	from, until time.Duration // relative to now; zero means sound
	addresses   []string
	usage       []x509.ExtKeyUsage
}

// issue makes a certificate for a member.
func (a *authority) issue(name string, w wish) pair {
	a.t.Helper()
	c := a.ca.Issue(a.t, testkit.CertSpec{
		Name: name, Organization: []string{"nova"}, Hosts: append([]string{name}, w.addresses...), Usage: w.usage, Key: testkit.SEC1,
		From: cmp.Or(w.from, -48*time.Hour), Until: cmp.Or(w.until, 300*24*time.Hour),
	})
	return pair{cert: a.write(name+".crt", c.PEM), key: a.write(name+".key", c.KeyPEM), ca: filepath.Join(a.dir, a.file)}
}

// clientTLS is how the tests' own client speaks to a lab.
func clientTLS(p pair) (*tls.Config, error) {
	cert, err := tls.LoadX509KeyPair(p.cert, p.key)
	// Which certificates members show is what is broken here.
	return &tls.Config{Certificates: []tls.Certificate{cert}, InsecureSkipVerify: true}, err
}
