package collect

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// fakeProgram is a program of a few lines, which counts how often it was packed.
type fakeProgram struct {
	text   string
	facts  nodeops.ProgramFacts
	mu     sync.Mutex
	packed int
}

const answering = "#!/bin/sh\nshift\ncase $1 in ready) echo ready ;; fail) exit 7 ;; *) echo \"$@\" ;; esac\n"

func newFake(t testing.TB, text string) *fakeProgram {
	t.Helper()
	sum := sha256.Sum256([]byte(text))
	return &fakeProgram{text: text, facts: nodeops.ProgramFacts{
		System: "linux", Processor: "amd64", SizeBytes: int64(len(text)), SHA256: hex.EncodeToString(sum[:]),
	}}
}

func (f *fakeProgram) Describe() (nodeops.ProgramFacts, error) { return f.facts, nil }

func (f *fakeProgram) Packed() ([]byte, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.packed++
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, err := z.Write([]byte(f.text))
	err = errors.Join(err, z.Close())
	return b.Bytes(), err
}

// aNode is a node that is a folder of this machine, and no lab.
func aNode(t testing.TB) (*localConn, nodeops.Host) {
	t.Helper()
	root := tree(t, map[string]string{"etc/hostname": "n\n"})
	node := remote.Node{Name: "master-1", Root: root}
	return &localConn{node: node}, nodeops.Host{Facts: nodeops.NodeFacts{
		Node: node.Name, Root: root, Host: nodeops.HostFacts{Kernel: "Linux 6.1.0-25-amd64", Arch: "x86_64"},
	}}
}

// shellConn runs our scripts under another shell.
type shellConn struct {
	*localConn
	shell []string
}

func (c shellConn) Run(ctx context.Context, cmd remote.Command, s remote.Streams) (remote.Result, error) {
	cmd.Argv = append(slices.Clone(c.shell), cmd.Argv[1:]...)
	return c.localConn.Run(ctx, cmd, s)
}

func TestNodeProgramIsBroughtOnce(t *testing.T) {
	t.Parallel()
	for _, shell := range shells(t) {
		t.Run(shell[0], func(t *testing.T) { broughtOnce(t, shell) })
	}
}

func broughtOnce(t *testing.T, shell []string) {
	local, h := aNode(t)
	conn := shellConn{local, shell}
	own := newFake(t, answering)
	p := NewNodePrograms(own)
	asks := slices.Repeat([]nodeops.OnNode{{Args: []string{"say", "it's", "a $x"}}}, 4)
	for i, err := range remote.Each(asks, func(_ int, do nodeops.OnNode) error {
		out, err := p.Run(t.Context(), conn, h, do)
		if err == nil && string(out) != "say it's a $x\n" {
			err = fmt.Errorf("it said %q", out)
		}
		return err
	}) {
		if err != nil {
			t.Errorf("question %d: %v", i, err)
		}
	}
	at := h.Path("/var/lib/novatui/bin/novatui-" + own.facts.SHA256[:16])
	if own.packed != 1 {
		t.Errorf("it was sent %d times", own.packed)
	}
	if info, err := os.Stat(at); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("%v %v", info, err)
	}
	// What the program itself says is no reason to do without it.
	var exit *remote.ExitError
	if _, err := p.Run(t.Context(), conn, h, nodeops.OnNode{Args: []string{"fail"}}); !errors.As(err, &exit) || exit.Result.Exit != 7 || errors.Is(err, nodeops.ErrNoProgram) {
		t.Errorf("it ended with status 7: %v", err)
	}
	// A power failure left half of it.
	write(t, at, answering[:20])
	if err := p.bring(t.Context(), conn, h); err != nil || read(t, at) != answering {
		t.Errorf("half of it was there: %v, %q", err, read(t, at))
	}
	if to, err := os.Readlink(nodeops.AgentEtcdutlPath(h, false)); err != nil || to != filepath.Base(at) {
		t.Errorf("etcdutl leads to %q, %v", to, err)
	}
}

// TestNodeProgramTakesOnlyItsOwn: of other versions the newest stays, and what is no version of
// novatui's, or is still being written, stays in any case.
func TestNodeProgramTakesOnlyItsOwn(t *testing.T) {
	t.Parallel()
	conn, h := aNode(t)
	dir := nodeops.AgentDir(h)
	dead := exec.Command("true")
	if err := dead.Run(); err != nil {
		t.Fatal(err)
	}
	names := []string{
		"novatui-0000000000000001", "novatui-0000000000000002", "novatui-0000000000000003", "novatui-000000000000000x", "etcdctl",
		fmt.Sprintf("novatui-0000000000000004.part-%d", dead.Process.Pid), fmt.Sprintf("novatui-0000000000000004.part-%d", os.Getpid()),
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	for i, name := range names {
		write(t, filepath.Join(dir, name), name)
		then := time.Now().Add(time.Duration(i-10) * time.Hour)
		if err := os.Chtimes(filepath.Join(dir, name), then, then); err != nil {
			t.Fatal(err)
		}
	}
	own := newFake(t, answering)
	if err := NewNodePrograms(own).bring(t.Context(), conn, h); err != nil {
		t.Fatal(err)
	}
	left := listing(t, dir)
	delete(left, "./")
	want := []string{names[2], names[3], names[6], "etcdctl", "etcdutl", nodeops.FileName(own.facts)}
	for _, name := range want {
		if _, ok := left[name]; !ok {
			t.Errorf("%s is gone", name)
		}
	}
	if len(left) != len(want) {
		t.Errorf("left are %v", left)
	}
}

// TestNodeProgramSaysWhyNot: each reason has its sentence, nothing is sent where that can be known
// before, and nothing half done stays behind.
func TestNodeProgramSaysWhyNot(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		reason string
		text   string // of the program
		sent   int
		spoil  func(t *testing.T, conn *localConn, h *nodeops.Host)
	}{
		{reason: "program.machine", spoil: func(_ *testing.T, _ *localConn, h *nodeops.Host) { h.Facts.Host.Arch = "aarch64" }},
		{reason: "program.machine", spoil: func(_ *testing.T, _ *localConn, h *nodeops.Host) { h.Facts.Host.Kernel = "" }},
		{reason: "program.start", text: "#!/bin/sh\necho 'Illegal instruction'\nexit 132\n", sent: 1},
		{reason: "program.policy", text: "#!/bin/sh\necho 'sh: novatui: Operation not permitted' >&2\nexit 126\n", sent: 1},
		{reason: "program.gzip", spoil: func(t *testing.T, conn *localConn, _ *nodeops.Host) {
			dir := t.TempDir()
			for _, tool := range []string{"sh", "cat", "id", "stat", "readlink", "getent", "awk", "sed", "head", "tr", "df", "grep"} {
				if at, err := exec.LookPath(tool); err == nil {
					_ = os.Symlink(at, filepath.Join(dir, tool))
				}
			}
			conn.env = []string{"PATH=" + dir}
		}},
		{reason: "program.owner", spoil: func(t *testing.T, _ *localConn, h *nodeops.Host) {
			if err := os.MkdirAll(nodeops.AgentDir(*h), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.Chmod(nodeops.AgentDir(*h), 0o777); err != nil { //nolint:gosec // that is the fault
				t.Fatal(err)
			}
		}},
		{reason: "program.lab", spoil: func(_ *testing.T, conn *localConn, _ *nodeops.Host) { conn.env = []string{"NOVATUI_LAB=/x"} }},
		{reason: "program.noexec", spoil: mountedWith("size=300m,noexec")},
		{reason: "program.read-only", spoil: mountedWith("size=300m,ro")},
		{reason: "program.room", spoil: mountedWith("size=64m")},
	} {
		t.Run(c.reason, func(t *testing.T) {
			conn, h := aNode(t)
			own := newFake(t, c.text+answering[len("#!/bin/sh\n"):])
			if c.spoil != nil {
				c.spoil(t, conn, &h)
			}
			err := NewNodePrograms(own).bring(t.Context(), conn, h)
			var said msg.Error
			if !errors.Is(err, nodeops.ErrNoProgram) || !errors.As(err, &said) || said.Msg.ID != c.reason {
				t.Fatalf("%v instead of %s", err, c.reason)
			}
			for _, lang := range msg.Languages {
				if text := msg.New(lang).S(said.Msg); strings.Contains(text, "<no value>") || text == c.reason {
					t.Errorf("%s: %s", lang, text)
				}
			}
			if own.packed != c.sent {
				t.Errorf("it was sent %d times", own.packed)
			}
			if parts, _ := filepath.Glob(nodeops.AgentDir(h) + "/*part*"); len(parts) > 0 {
				t.Errorf("left behind: %v", parts)
			}
		})
	}
}

func mountedWith(options string) func(*testing.T, *localConn, *nodeops.Host) {
	return func(t *testing.T, _ *localConn, h *nodeops.Host) {
		t.Helper()
		dir := h.Path("/var/lib")
		if err := os.MkdirAll(dir, 0o755); err != nil {
			t.Fatal(err)
		}
		if out, err := exec.Command("mount", "-t", "tmpfs", "-o", "mode=755,"+options, "tmpfs", dir).CombinedOutput(); err != nil { //nolint:gosec // the test's own
			t.Skipf("no mounts here: %s", out)
		}
		t.Cleanup(func() { _ = exec.Command("umount", dir).Run() }) //nolint:gosec // the test's own
	}
}

// TestNodeProgramOfALab: the lab's own program is used over SSH, and none is sent.
func TestNodeProgramOfALab(t *testing.T) {
	t.Parallel()
	c, conns, _ := labCluster(t, lab.Options{Nodes: 1})
	f, err := c.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	h := hosts(t, f)[f.Nodes[0].Node]
	own := newFake(t, answering)
	own.facts.System, _, _ = strings.Cut(strings.ToLower(h.Facts.Host.Kernel), " ")
	for name, known := range nodeops.MachineArchs {
		if slices.Contains(known, h.Facts.Host.Arch) {
			own.facts.Processor = name
		}
	}
	p, conn := NewNodePrograms(own), conns.conns[h.Facts.Node]
	for range 2 {
		began := time.Now()
		out, err := p.Run(t.Context(), conn, h, nodeops.OnNode{Args: []string{"copies", "--data", h.Facts.Data.Path}})
		if err != nil || !strings.Contains(string(out), `"novatui/copies/v1"`) || !strings.Contains(string(out), h.Facts.Data.Path+"/member/snap/db") {
			t.Errorf("%s, %v", out, err)
		}
		t.Logf("took %s", time.Since(began))
	}
	if own.packed != 0 {
		t.Error("the program was sent to a lab")
	}
}

// bring uploads the agent if the node lacks it, and checks that it starts there.
func (p *NodePrograms) bring(ctx context.Context, conn remote.Conn, h nodeops.Host) error {
	_, err := p.ask(ctx, conn, h, "tool", nodeops.OnNode{})
	return err
}
