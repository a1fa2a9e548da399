package main

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/app/backup/rehearsal"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestRehearsalIsSigned: with the operator's own key, so that whoever has its public half can check who has seen the
// snapshot restored. The snapshot is one of two in an archive.
func TestRehearsalIsSigned(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	f := newFaultLab(t)
	at := func(name string) string { return filepath.Join(f.home, name) }
	if out, err := exec.CommandContext(t.Context(), "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", at("key")).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if _, errs, status := run(t, f.home, "snapshot", "save", at("s.db"), "--cluster", f.file); status != 0 {
		t.Fatalf("snapshot save: exit status %d\n%s", status, errs)
	}
	pack := exec.CommandContext(t.Context(), "sh", "-ec", "mkdir a b; cp s.db a; cp s.db b; tar -czf two.tgz a b")
	pack.Dir = f.home
	if out, err := pack.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	said, errs, status := run(t, f.home, "rehearse", at("two.tgz")+"#b/s.db", "--out", at("report.txt"), "--sign", at("key"))
	if status != 0 || said != read(t, at("report.txt")) {
		t.Fatalf("exit status %d, it says\n%s%s\nand the file has\n%s", status, said, errs, read(t, at("report.txt")))
	}
	if out, err := verifyAsHelpShows(t, f.home, "key.pub"); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	if _, errs, status := run(t, f.home, "rehearse", at("s.db"), "--out", at("report.txt")); status != 2 {
		t.Errorf("over an older report: exit status %d\n%s", status, errs)
	}
}

// TestRehearsalOutlastsALease: a key that etcd deleted with its lease after the restore is no difference.
func TestRehearsalOutlastsALease(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	f := newFaultLab(t)
	file := session.File{Path: filepath.Join(f.home, "s.db"), Scratch: t.TempDir()}
	const script = `set -ea; . "$1/etc/etcd.env"; set +a; PATH=$1/opt/etcd:$PATH
lease=$(etcdctl lease grant 600 | cut -d' ' -f2)
etcdctl put --lease="$lease" /registry/events/default/started x
etcdctl snapshot save "$2"
etcdctl lease revoke "$lease"`
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", script, "sh", f.NodeRoot(f.NodeNames()[0]), file.Path).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	saved, err := file.Inspect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	cluster, _, err := inventory.Load(f.ClusterFile())
	if err != nil {
		t.Fatal(err)
	}
	p := &program{term: terminal{env: []string{"HOME=" + f.home, "PATH=" + os.Getenv("PATH")}, stdout: io.Discard, stderr: io.Discard}}
	s := p.newConnector().newSession(cluster, nil)
	defer s.Close()
	for revision, same := range map[int64]bool{saved.Revision: true, saved.Revision + 1: false} {
		var r rehearsal.Result
		if err := r.Compare(t.Context(), s, file, revision); err != nil || r.OK != same {
			t.Errorf("snapshot of revision %d, at revision %d: %+v, %v", saved.Revision, revision, r, err)
		}
	}
}

// verifyAsHelpShows runs the examples of the help that are not novatui's own, with a public key that the reader trusts.
func verifyAsHelpShows(t *testing.T, dir, trusted string) ([]byte, error) {
	t.Helper()
	script := "cp " + trusted + " id_ed25519.pub\n"
	for line := range strings.Lines(newRehearse(nil, nil).Example) {
		if !strings.HasPrefix(strings.TrimSpace(line), "novatui ") {
			script += line
		}
	}
	check := exec.CommandContext(t.Context(), "sh", "-ec", script)
	check.Dir = dir
	return check.CombinedOutput()
}

func TestHelpOfRehearseVerifiesTheSigner(t *testing.T) {
	dir := t.TempDir()
	for _, key := range []string{"signer", "other"} {
		if out, err := exec.CommandContext(t.Context(), "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", filepath.Join(dir, key)).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	p := &program{term: terminal{lang: "en", stdout: io.Discard, stderr: io.Discard}}
	flags := rehearsal.Options{Out: filepath.Join(dir, "report.txt"), Key: filepath.Join(dir, "signer")}
	if err := rehearsal.WriteReport(t.Context(), p.term.console(), rehearsal.Result{OK: true}, flags); err != nil {
		t.Fatal(err)
	}
	if out, err := verifyAsHelpShows(t, dir, "signer.pub"); err != nil {
		t.Errorf("the right signer: %v\n%s", err, out)
	}
	if out, err := verifyAsHelpShows(t, dir, "other.pub"); err == nil {
		t.Errorf("a wrong signer passes:\n%s", out)
	}
	if err := os.WriteFile(flags.Out, []byte("forged\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := verifyAsHelpShows(t, dir, "signer.pub"); err == nil {
		t.Errorf("a modified report passes:\n%s", out)
	}
}
