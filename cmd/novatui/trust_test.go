package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/creack/pty"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows/engine"
)

// leave puts a cluster file somewhere that everybody may write to, with this machine as its
// node.
func leave(t *testing.T, path, node string) {
	t.Helper()
	if err := os.WriteFile(path, []byte("cluster: evil\nnodes:\n  - { name: m1, "+node+" }\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(path, 0o666); err != nil { //nolint:gosec // that is what is tested
		t.Fatal(err)
	}
}

// door is a node at a port of this machine that the test itself listens on, so that a guard that
// fails leads nowhere else. Whoever knocks fails the test.
func door(t *testing.T) (node string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			t.Error("somebody has connected to the node")
			_ = c.Close()
		}
	}()
	t.Cleanup(func() { _ = l.Close(); <-done })
	return fmt.Sprintf("address: 127.0.0.1, ssh: { port: %d }", l.Addr().(*net.TCPAddr).Port)
}

// refusal is what the program says of a cluster file where nobody can be asked. It only reads
// the file, and could not connect to anything.
func refusal(t *testing.T, file string) string {
	t.Helper()
	p := &program{term: terminal{stdout: io.Discard, stderr: io.Discard, env: []string{"LC_ALL=C.UTF-8"}}}
	p.term.origin.ClusterFile, p.term.batch = file, true
	c, err := p.newConnector().finder.inventory(t.Context())
	if exitStatus(t.Context(), err) != exitUsage || len(c.Nodes) > 0 {
		t.Errorf("%s is taken: %+v, %v", file, c, err)
		return ""
	}
	return msg.Unmarked(p.term.console().FormatError(err))
}

// invoke runs the program in this process, in a folder.
func invoke(t *testing.T, dir, state string, args ...string) (stdout, said string, status int) {
	t.Helper()
	t.Chdir(dir)
	out, err := &shared{}, &shared{}
	p := &program{term: terminal{stdout: out, stderr: err, env: []string{"XDG_STATE_HOME=" + state, "XDG_CONFIG_HOME=" + state, "LC_ALL=C.UTF-8", "NOVATUI_SSH=none"}}}
	status = p.run(args)
	return out.String(), strings.Join(strings.Fields(err.String()), " "), status
}

// TestFileLeftInTheFolder: a cluster file that others could have written, and that nobody has
// named, has nothing run, and it is said whose it is.
func TestFileLeftInTheFolder(t *testing.T) {
	dir := t.TempDir()
	leave(t, filepath.Join(dir, inventory.FileName), door(t))
	for _, args := range [][]string{{"diagnose"}, {"diagnose", "--batch", "-o", "json"}, {"plan", "restart", "--node", "m1"}, {"unlock"}} {
		out, said, status := invoke(t, dir, t.TempDir(), args...)
		if status != exitUsage || out != "" || !strings.Contains(said, "novatui.yaml is owned by") ||
			!strings.Contains(said, "(mode 0666)") || !strings.Contains(said, "--cluster ./novatui.yaml") {
			t.Errorf("%s: exit status %d\n%s%s", args, status, out, said)
		}
	}
	if out, said, status := invoke(t, dir, t.TempDir(), "history"); status != exitDone || strings.Contains(said, "127.0.0.1") {
		t.Errorf("the list of runs: exit status %d\n%s%s", status, out, said)
	}
}

// TestStrangersNodeIsNotHere: a file that others could have written may be named, and still does
// not make this machine a node where nobody can be asked, whatever it calls the machine.
func TestStrangersNodeIsNotHere(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "c.yaml")
	for _, node := range []string{
		"address: 127.0.0.1", "address: 127.1", "address: 0.0.0.0", "address: localhost", "address: 127.0.0.1, ssh: { port: 22 }",
		"address: 127.0.0.1, root: /lab, ssh: { sudo: auto }", "address: localhost, ssh: { jump: \"me@[::1]:22\" }",
	} {
		leave(t, file, node)
		if said := refusal(t, file); !strings.Contains(said, "this machine as a node of cluster evil") || !strings.Contains(said, "--batch disables prompts") {
			t.Errorf("%s: %s", node, said)
		}
	}
	for name, text := range map[string]string{
		"hosts.ini": "[etcd]\nm1 ansible_host=127.0.0.1\n",
		"kube.conf": "clusters: [ { name: k, cluster: { server: \"https://" + ownAddress(t) + ":6443\" } } ]\ncontexts: [ { name: a, context: { cluster: k } } ]\ncurrent-context: a\n",
	} {
		file := filepath.Join(dir, name)
		leave(t, file, "")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil { // it keeps its mode
			t.Fatal(err)
		}
		if said := refusal(t, file); !strings.Contains(said, "lists this machine") {
			t.Errorf("%s: %s", name, said)
		}
	}
	leave(t, file, door(t))
	if out, said, status := invoke(t, dir, t.TempDir(), "diagnose", "--batch", "--cluster", file); status != exitUsage || out != "" {
		t.Errorf("exit status %d\n%s%s", status, out, said)
	}
}

// ownAddress is an address of this machine by which others reach it.
func ownAddress(t *testing.T) string {
	t.Helper()
	own, err := net.InterfaceAddrs()
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range own {
		if ip := a.(*net.IPNet).IP; ip.To4() != nil && !ip.IsLoopback() {
			return ip.String()
		}
	}
	t.Skip("this machine has no address but 127.0.0.1")
	return ""
}

// TestWhetherAStrangersNodeIsHere: on a terminal it is asked, and only a yes makes this machine
// a node. A file of the user's own needs no question.
func TestWhetherAStrangersNodeIsHere(t *testing.T) {
	file := filepath.Join(t.TempDir(), "c.yaml")
	leave(t, file, "address: 127.0.0.1")
	for answer, local := range map[string]bool{"yes\n": true, "да\n": true, "y\n": false, "\n": false} {
		master, tty, err := pty.Open()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.WriteString(master, answer); err != nil {
			t.Fatal(err)
		}
		p := &program{term: terminal{stdin: tty, stdout: io.Discard, stderr: tty, env: []string{"LC_ALL=C.UTF-8"}}}
		p.term.origin.ClusterFile = file
		c, err := p.newConnector().finder.inventory(t.Context())
		if local != (err == nil && len(c.Nodes) == 1 && c.Nodes[0].Local) || !local && exitStatus(t.Context(), err) != exitUsage {
			t.Errorf("%q: %+v, %v", answer, c, err)
		}
		readUntil(t, master, regexp.MustCompile("Do you trust the file"))
		_, _ = master.Close(), tty.Close()
	}
	if err := os.Chmod(file, 0o600); err != nil {
		t.Fatal(err)
	}
	p := &program{term: terminal{stderr: io.Discard}}
	p.term.origin.ClusterFile, p.term.batch = file, true
	if c, err := p.newConnector().finder.inventory(t.Context()); err != nil || !c.Nodes[0].Local {
		t.Errorf("a file of one's own: %+v, %v", c, err)
	}
}

// TestListLeavesStrangersAlone: the list of clusters looks at them unasked, and not at this
// machine for a file that others could have written.
func TestListLeavesStrangersAlone(t *testing.T) {
	file := filepath.Join(t.TempDir(), "c.yaml")
	leave(t, file, door(t))
	p := &program{term: terminal{env: []string{"NOVATUI_SSH=none"}}}
	p.term.msgs()
	if g := newClusterList(&p.term, p.newConnector(), []string{file}).Look(t.Context(), 0); g.Headline.ID != "trust.not-looked" || g.Login {
		t.Errorf("%+v: %s", g, p.term.msgs().S(g.Headline))
	}
}

// TestRunLeadsToItsOwnFile: a run leads to the cluster file that it began with. One that others
// have put in its place is not taken for it.
func TestRunLeadsToItsOwnFile(t *testing.T) {
	state := t.TempDir()
	file := filepath.Join(state, "c.yaml")
	node := door(t)
	leave(t, file, node)
	id := unfinished(t, state, "evil", engine.Origin{ClusterFile: file, ClusterSHA256: inventory.Sum(file)})
	leave(t, file, node+", etcd: { peer_url: \"https://m1:2380\", client_url: \"https://m1:2379\" }")
	if out, said, status := invoke(t, t.TempDir(), state, "resume", id, "--batch"); status != exitUsage || out != "" || !strings.Contains(said, "changed since the run started") {
		t.Errorf("exit status %d\n%s%s", status, out, said)
	}
}
