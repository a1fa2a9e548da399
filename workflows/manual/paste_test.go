package manual

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// fakeNode makes a shell the node $NODE, whose files are in $ROOT/$NODE. It models only what decides whether data is lost,
// so that steps can be pasted in hundreds of orders. e2e runs them on real systemd and etcd.
const fakeNode = `
home=$ROOT/$NODE db=$ROOT/$NODE/server/db
uname() { echo "$NODE"; }
sleep() { exit 1; }
timeout() { shift; "$@"; }
ss() { [ ! -e "$home/active" ] || echo LISTEN; }
curl() {
	for last; do :; done
	case $last in
	*/health*) [ -e "$home/active" ] ;;
	*) last=${last%:*}; if [ -e "$ROOT/master-${last##*.}/active" ]; then echo 1; else echo 0; fi ;;
	esac
}
systemctl() {
	case $1 in
	is-active) if [ -e "$home/active" ]; then echo activating; else echo inactive; fi ;;
	disable) rm -f "$home/active" ;;
	enable)
		if [ ! -d "$db/etcd/member/wal" ]; then
			grep -qrs '^server:' "$home/config.yaml" "$home/config.yaml.d" || : >"$ROOT/second-cluster"
			[ -e "$ROOT/resets" ] && [ -e "$ROOT/master-2/active" ] || return 1
			if [ -e "$home/server/tls/ca" ] || [ -e "$home/server/cred/passwd" ]; then echo 'newer than datastore'; return 1; fi
			grep -qsFf "$ROOT/master-2/server/token" "$home/server/token" "$home/config.yaml" || { echo 'token CA hash does not match'; return 1; }
			mkdir -p "$db/etcd/member/wal" && echo joined >"$db/etcd/member/db"
		fi
		rm -f "$db/reset-flag"; : >"$home/active" ;;
	esac
}
`

const fakeK3s = `#!/bin/sh
db=$ROOT/$NODE/server/db
echo "$K3S_AGENT_TOKEN $*" >>"$ROOT/resets"
for up in "$ROOT"/*/active; do [ ! -e "$up" ] || : >"$ROOT/second-cluster"; done
for last; do :; done
case $last in
--cluster-reset-restore-path=*) mv "$db/etcd" "$db/etcd-old-$$" && mkdir -p "$db/etcd/member/wal" && cp "${last#*=}" "$db/etcd/member/db" ;;
*) [ ! -e "$db/reset-flag" ] || exit 1; echo reset >"$db/etcd/member/db" ;;
esac
: >"$db/reset-flag"
[ -n "$INTERRUPTED" ] || echo 'Managed etcd cluster membership has been reset' >&2
`

// site is three fake K3s servers, and the runbook for them.
type site struct {
	t    *testing.T
	root string
	book runbook.Runbook
}

func newSite(t *testing.T, procedure nodeops.Procedure) *site {
	t.Helper()
	s := &site{t: t, root: filepath.Join(t.TempDir(), "it's here")}
	c := newCluster(k3s, procedure)
	s.write("k3s", fakeK3s)
	for i := range c.Facts.Nodes {
		n := &c.Facts.Nodes[i]
		home := filepath.Join(s.root, n.Node)
		n.Distro.Program, n.Distro.DataDir, n.Distro.ConfigFile = filepath.Join(s.root, "k3s"), home, home+"/config.yaml"
		for file, text := range map[string]string{"active": "", "server/db/etcd/member/wal/0": "", "server/db/etcd/member/db": "old", "server/tls/ca": "old"} {
			s.write(n.Node+"/"+file, text)
		}
		s.write(n.Node+"/server/token", formatToken(n.Distro.TokenCA))
		for _, file := range []string{"/server/cred/passwd", "/server/tls/oidc/ca.crt", "/server/tls/client-kube-apiserver.crt"} {
			s.write(n.Node+file, "old")
			c.set(i+1, distro.Setting{Name: "kube-apiserver-arg", Value: "some-file=" + home + file, Origin: distro.OriginConfig})
		}
	}
	third := &c.node(3).Distro
	third.ConfiguredTokenCA = third.TokenCA
	c.set(3, distro.Setting{Name: "token", Secret: true, Origin: distro.OriginConfig, File: third.ConfigFile})
	s.write("master-3/config.yaml", "token: "+formatToken(third.TokenCA))
	s.write("master-2/server/db/reset-flag", "")
	s.write("env", "K3S_AGENT_TOKEN='agent secret'\n")
	c.node(2).Distro.EnvFiles = []string{filepath.Join(s.root, "env")}
	c.set(2, distro.Setting{Name: "agent-token", Secret: true, Origin: distro.OriginEnv, File: filepath.Join(s.root, "env")})
	c.set(2, distro.Setting{Name: "node-label", Value: "a=$(b) c", Origin: distro.OriginFlag})
	if procedure == restore {
		var packed bytes.Buffer
		archive := zip.NewWriter(&packed)
		entry, _ := archive.Create("on-demand")
		_, _ = entry.Write([]byte("restored"))
		_ = archive.Close()
		s.write("on-demand.zip", packed.String())
		source := &c.Snapshots[0]
		source.Path, source.Packing, source.ContentSHA256 = filepath.Join(s.root, "on-demand.zip"), etcddb.Zip, fmt.Sprintf("%x", sha256.Sum256([]byte("restored")))
	}
	s.book = c.planner().Write()
	s.book.Steps = slices.DeleteFunc(s.book.Steps, func(step runbook.Step) bool { return step.ID == "verify" })
	return s
}

func formatToken(caHash string) string { return "K10" + caHash + "::server:hidden" }

func (s *site) write(name, text string) {
	s.t.Helper()
	file := filepath.Join(s.root, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		s.t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o700); err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) read(name string) string {
	text, _ := os.ReadFile(filepath.Join(s.root, name))
	return strings.TrimSpace(string(text))
}

// paste runs a step on a node, and returns its output and whether it succeeded. The shell must survive unchanged.
func (s *site) paste(step runbook.Step, node string, env ...string) (string, bool) {
	s.t.Helper()
	cmd := exec.Command("sh", "-c", fakeNode+strings.Join(step.Commands, "\n")+"\necho \"status $? in $PWD\"")
	cmd.Dir, cmd.Env = "/", append(env, "PATH="+os.Getenv("PATH"), "ROOT="+s.root, "NODE="+node)
	out, err := cmd.CombinedOutput()
	ok := strings.HasSuffix(string(out), "OK\nstatus 0 in /\n")
	if err != nil || !ok && !strings.HasSuffix(string(out), "FAILED\nstatus 1 in /\n") {
		s.t.Fatalf("%s on %s: %v\n%s", step.ID, node, err, out)
	}
	return string(out), ok
}

func (s *site) follow(steps []runbook.Step) {
	s.t.Helper()
	for _, step := range steps {
		if out, ok := s.paste(step, step.Node); !ok {
			s.t.Fatalf("%s:\n%s\n%s", step.ID, step.Commands[0], out)
		}
	}
}

func (s *site) expect(want ...string) {
	s.t.Helper()
	for i, data := range want {
		node := fmt.Sprintf("master-%d", i+1)
		_, err := os.Stat(filepath.Join(s.root, node, "active"))
		if got := s.read(node + "/server/db/etcd/member/db"); got != data || err != nil {
			s.t.Errorf("%s has %q, want %q; running: %v", node, got, data, err)
		}
	}
	if _, err := os.Stat(filepath.Join(s.root, "second-cluster")); err == nil {
		s.t.Error("there were two clusters")
	}
}

func TestRestoreTwiceAndRollBack(t *testing.T) {
	s := newSite(t, restore)
	s.follow(s.book.Steps)
	s.follow(s.book.Steps)
	s.expect("joined", "restored", "joined")
	const want = "agent secret server --cluster-reset --server= --etcd-s3=false --node-label=a=$(b) c --cluster-reset-restore-path="
	if resets := s.read("resets"); !strings.HasPrefix(resets, want) || strings.Contains(resets, "\n") {
		t.Errorf("the resets were:\n%s", resets)
	}
	if s.read("master-3/server/tls/oidc/ca.crt") != "old" {
		t.Error("a file that the config names, and that no join brings back, is gone")
	}
	if s.read("master-3/server/tls/client-kube-apiserver.crt") != "" {
		t.Error("a client certificate is back, so that K3s would not write its kubeconfig")
	}
	s.write("master-2/server/tls/ca", "new")
	s.follow(s.book.Rollback)
	s.expect("old", "old", "old")
	for _, file := range []string{"master-2/server/tls/ca", "master-3/server/tls/ca", "master-3/server/cred/passwd"} {
		if got := s.read(file); got != "old" {
			t.Errorf("%s is %q", file, got)
		}
	}
}

func TestRestoreBringsBackAnotherCA(t *testing.T) {
	s := newSite(t, restore)
	readTokens := func() string { return s.read("master-1/server/token") + s.read("master-3/config.yaml") }
	before, hash := readTokens(), strings.Repeat("b", 64)
	s.write("master-2/server/token", formatToken(hash))
	s.follow(s.book.Steps)
	s.follow(s.book.Steps)
	s.expect("joined", "restored", "joined")
	if sent := s.read("master-3/ca-hash.novatui-" + tag); sent != "K10"+hash {
		t.Errorf("%q was sent", sent)
	}
	if s.follow(s.book.Rollback); readTokens() != before {
		t.Errorf("the rollback leaves %s", readTokens())
	}
}

func TestInterruptedResetStartsNothing(t *testing.T) {
	s := newSite(t, salvage)
	at := slices.IndexFunc(s.book.Steps, func(step runbook.Step) bool { return step.ID == "reset/master-2" })
	s.follow(s.book.Steps[:at])
	for _, step := range s.book.Steps[at : at+2] {
		if out, ok := s.paste(step, step.Node, "INTERRUPTED=1"); ok {
			t.Errorf("%s succeeded:\n%s", step.ID, out)
		}
	}
	s.follow(s.book.Steps[at:])
	s.expect("joined", "reset", "joined")
}

func TestCorruptSnapshotRenamesNothing(t *testing.T) {
	s := newSite(t, restore)
	s.write("on-demand.zip", "truncated")
	for _, step := range s.book.Steps {
		if step.Node == "master-2" {
			s.paste(step, step.Node)
		}
	}
	if got := s.read("master-2/server/db/etcd/member/db"); got != "old" || s.read("resets") != "" {
		t.Errorf("the data is %q after the resets %q", got, s.read("resets"))
	}
}

func TestAnyOrderOnAnyNode(t *testing.T) {
	labtest.OnlyMore(t)
	for seed := range uint64(6) {
		random := rand.New(rand.NewPCG(seed, 0))
		procedure, data := restore, "restored"
		if seed%2 == 1 {
			procedure, data = salvage, "reset"
		}
		s := newSite(t, procedure)
		for range 50 {
			step, node := s.book.Steps[random.IntN(len(s.book.Steps))], fmt.Sprintf("master-%d", 1+random.IntN(3))
			if random.IntN(4) > 0 || step.Node == "" {
				node = step.Node
			}
			if out, ok := s.paste(step, node); node != step.Node && (ok || !strings.HasPrefix(out, "wrong node\n")) {
				t.Fatalf("seed %d: %s on %s:\n%s", seed, step.ID, node, out)
			}
		}
		s.follow(s.book.Steps)
		s.expect("joined", data, "joined")
		for _, node := range s.book.Goal.Nodes {
			if got := s.read(node + "/server/db/etcd.novatui-" + tag + "/member/db"); got != "old" {
				t.Errorf("seed %d: the backup on %s has %q", seed, node, got)
			}
		}
	}
}
