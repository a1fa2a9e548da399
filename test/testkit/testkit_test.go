package testkit

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// recorder keeps a fatal message instead of ending the test.
type recorder struct {
	testing.TB
	fatal string
}

func (r *recorder) Fatal(args ...any)                 { r.fatal = fmt.Sprint(args...) }
func (r *recorder) Fatalf(format string, args ...any) { r.fatal = fmt.Sprintf(format, args...) }

func TestFailuresNameTheirCause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		for want, run := range map[string]func(testing.TB){
			"want no error, got: EOF": func(t testing.TB) { Must(t, nil, io.EOF) },
			`waited 1s for "a leader": after 1s`: func(t testing.TB) {
				WaitFor(t, time.Second, "a leader", func() error { return fmt.Errorf("after %s", time.Since(start).Truncate(time.Second)) })
			},
			`waited 1s for "a file": still false`: func(t testing.TB) { WaitUntil(t, time.Second, "a file", func() bool { return false }) },
			"": func(t testing.TB) {
				WaitUntil(t, time.Second, "the limit", func() bool { return time.Since(start) >= time.Second })
			},
		} {
			r := &recorder{TB: t}
			start = time.Now()
			run(r)
			if r.fatal != want {
				t.Errorf("got the failure %q, want %q", r.fatal, want)
			}
		}
	})
}

func TestCertificatesVerifyAsSpecified(t *testing.T) {
	ca, hosts := NewCA(t, CertSpec{Name: "ca"}), []string{"localhost", "127.0.0.1"}
	self := SelfSign(t, CertSpec{Hosts: hosts, Key: RSA})
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(ca.PEM + self.PEM))
	for cert, want := range map[*Cert]string{
		self:                                "<nil>",
		ca.Issue(t, CertSpec{Hosts: hosts}): "<nil>",
		ca.Issue(t, CertSpec{Hosts: hosts[:1], Key: SEC1}):                                         "IP SANs",
		ca.Issue(t, CertSpec{Hosts: hosts, Until: -time.Minute}):                                   "is after",
		ca.Issue(t, CertSpec{Hosts: hosts, From: time.Minute}):                                     "is before",
		ca.Issue(t, CertSpec{Hosts: hosts, Usage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}): "key usage",
		NewCA(t, CertSpec{Name: "other"}).Issue(t, CertSpec{Hosts: hosts}):                         "unknown authority",
	} {
		dir := t.TempDir()
		cert.WriteFiles(t, dir+"/cert", dir+"/key")
		pair, err := tls.LoadX509KeyPair(dir+"/cert", dir+"/key")
		Must(t, err)
		_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: "127.0.0.1"})
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got the error %v, want %q", err, want)
		}
	}
}

func TestProcessEndsWithItsTest(t *testing.T) {
	var p *Process
	t.Run("owner", func(t *testing.T) {
		p = StartProcess(t, exec.Command("sh", "-c", "echo out; echo err >&2; exec sleep 600"))
		WaitFor(t, time.Minute, "both streams", func() error { return Expect(p.Output() == "out\nerr\n", "got %q", p.Output()) })
	})
	if got := p.Cmd.ProcessState.String(); got != "signal: killed" {
		t.Errorf("got the state %q, want it killed", got)
	}
}
