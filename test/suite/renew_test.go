package suite_test

import (
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// stopped is the exit status of a run that can be gone on with.
const stopped = 4

// TestRenewSignedElsewhere: the certificates of a healthy member end within a week, and the
// authority's key is on none of the nodes. The run writes signing requests and stops; it does
// not take an answer that does not fit, goes on once all are signed, and is taken back.
func TestRenewSignedElsewhere(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	ssl := func(node string) string { return filepath.Join(w.dir, node, "etc/ssl/etcd/ssl") }
	key := filepath.Join(t.TempDir(), "ca-key.pem")
	if err := os.Rename(filepath.Join(ssl("master-1"), "ca-key.pem"), key); err != nil {
		t.Fatal(err)
	}
	ca, err := etcdnode.LoadAuthority(filepath.Join(ssl("master-1"), "ca.pem"), key)
	if err != nil {
		t.Fatal(err)
	}
	if err := ca.EndAt(ssl("master-2"), time.Now().Add(7*24*time.Hour)); err != nil {
		t.Fatal(err)
	}
	member := filepath.Join(ssl("master-2"), "member-master-2.pem")
	old := contentOf(t, member)
	d := suite.Diagnose(t, w)
	if d.State != "healthy" || d.Recommended.Procedure != "renew" || strings.Join(d.Recommended.Nodes, " ") != "master-2" {
		t.Fatalf("state %s, recommended %+v", d.State, d.Recommended)
	}
	waits := func(a suite.Answer, what string) {
		t.Helper()
		if a.Exit != stopped || !strings.Contains(unwrapped(a.Stderr), what) {
			t.Fatalf("exit %d, want %d and %q\n%s\n%s", a.Exit, stopped, what, a.Stdout, a.Stderr)
		}
		if contentOf(t, member) != old {
			t.Fatal("a certificate was replaced before all were signed")
		}
	}
	waits(w.call(t, nil, "apply", suite.Plan(t, w, d), "--confirm", w.Cluster()), "member-master-2.csr")
	requests, err := filepath.Glob(filepath.Join(w.dir, "master-2/var/lib/novatui/*/certs/*.csr"))
	if err != nil || len(requests) != 3 {
		t.Fatalf("signing requests: %v, %v", requests, err)
	}
	answer := func(request, text string) {
		t.Helper()
		if err := os.WriteFile(strings.TrimSuffix(request, ".csr")+".pem", []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, r := range requests {
		answer(r, old) // belongs to one of them, and ends too early
	}
	waits(w.call(t, nil, "resume"), "is not usable")
	for _, r := range requests {
		signed, err := ca.Sign([]byte(contentOf(t, r)))
		if err != nil {
			t.Fatal(err)
		}
		answer(r, string(signed))
	}
	if a := w.call(t, nil, "resume"); a.Exit != 0 {
		t.Fatalf("resume: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	if left := time.Until(endOf(t, member)); left < 300*24*time.Hour {
		t.Errorf("the certificate in place ends in %s", left)
	}
	if d := suite.Diagnose(t, w); d.State != "healthy" || d.Recommended.Procedure != "none" {
		t.Errorf("state %s, recommended %+v", d.State, d.Recommended)
	}
	if a := w.call(t, nil, "rollback", w.last(t, "renew").ID, "--confirm", w.Cluster()); a.Exit != 0 {
		t.Fatalf("rollback: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	if contentOf(t, member) != old {
		t.Error("the rollback did not put the old certificate back")
	}
}

// TestRenewKilledAgainAndAgain: one run over a whole cluster whose certificates have expired is
// killed at the boundaries of each kind of step in turn, and ends proved healthy all the same.
func TestRenewKilledAgainAndAgain(t *testing.T) {
	labtest.OnlyFull(t)
	for _, platform := range []string{"systemd", "kubeadm"} {
		t.Run(platform, func(t *testing.T) {
			t.Parallel()
			w, c := quickOf(t, platform), named(t, "cert-expired-all")
			before := c.Break(t, w)
			killed := suite.KillAgainAndAgain(t, w, suite.Plan(t, w, suite.Diagnose(t, w)))
			t.Logf("killed %d times: %v", len(killed), killed)
			if len(killed) < 6 { // three kinds of certificates, before and after
				t.Errorf("killed only at %v", killed)
			}
			c.Proved(t, w, before)
		})
	}
}

// TestOnlyClientsExpired: the certificates of etcdctl have expired on every node, and quorum is
// lost for another reason. That reason is what is mended first, and a run does not wait for an etcdctl
// that no member lets in.
func TestOnlyClientsExpired(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	c := suite.Case{Name: "clients expired", Fault: "stop", Nodes: []int{1, 2}, Procedure: "restart"}
	before := c.Break(t, w)
	ssl := func(node string) string { return filepath.Join(w.dir, node, "etc/ssl/etcd/ssl") }
	ca, err := etcdnode.LoadAuthority(filepath.Join(ssl("master-1"), "ca.pem"), filepath.Join(ssl("master-1"), "ca-key.pem"))
	if err != nil {
		t.Fatal(err)
	}
	for _, node := range w.Nodes() {
		name, alone := "admin-"+node+".pem", t.TempDir()
		if err := os.Rename(filepath.Join(ssl(node), name), filepath.Join(alone, name)); err != nil {
			t.Fatal(err)
		}
		if err := ca.EndAt(alone, time.Now().Add(-time.Hour)); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(filepath.Join(alone, name), filepath.Join(ssl(node), name)); err != nil {
			t.Fatal(err)
		}
	}
	for _, next := range []string{c.Procedure, "renew"} {
		d := suite.Diagnose(t, w)
		if d.Recommended.Procedure != next {
			t.Fatalf("recommended %+v; causes %+v", d.Recommended, d.Causes)
		}
		suite.Apply(t, w, nil, suite.Plan(t, w, d))
	}
	c.Proved(t, w, before)
}

func contentOf(t *testing.T, file string) string {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func endOf(t *testing.T, file string) time.Time {
	t.Helper()
	block, _ := pem.Decode([]byte(contentOf(t, file)))
	if block == nil {
		t.Fatalf("%s holds no certificate", file)
	}
	c, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	return c.NotAfter
}
