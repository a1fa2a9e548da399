package collect

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestSalvageWithTheBuilders saves the data of a stopped member from a copy of them. The etcd
// of the first try is killed, and leaves its sockets to the second. While that one is up,
// nobody else gets at the data, though the copy had belonged to another user.
func TestSalvageWithTheBuilders(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	// The path of a socket in a folder of this name is longer than a socket's may be.
	tag := "20261103-140315-" + strings.Repeat("x", 40)
	c := newCluster(t, 1)
	client := c.client("master-1")
	for i := range 10 {
		if _, err := client.Put(t.Context(), fmt.Sprintf("/registry/%d", i), "v"); err != nil {
			t.Fatal(err)
		}
	}
	h, conn := hosts(t, c.collect())["master-1"], c.conns["master-1"]
	cmd, err := h.MakeRunDir(tag)
	c.run("master-1", cmd, err)
	copyData, err := h.Restorer().CopyData(tag)
	if err != nil {
		t.Fatal(err)
	}
	res, err := conn.Run(t.Context(), copyData, remote.Streams{})
	if err != nil || res.Exit != script.Refused {
		t.Fatalf("copying under a running member: status %d, %v", res.Exit, err)
	}
	c.kill("master-1")
	before := listing(t, h.Facts.Data.Path)
	for _, want := range []string{"copied", "already"} {
		if out := c.run("master-1", copyData, nil); scriptResult(out) != want {
			t.Fatalf("%s, want %s", out, want)
		}
	}
	dir, file := filepath.Join(h.RunDir(tag), "salvage"), filepath.Join(h.RunDir(tag), "salvaged.db")
	if os.Getuid() == 0 {
		letIn(t, dir)
		letIn(t, program)
		if err := os.Chown(dir, nobody, nobody); err != nil {
			t.Fatal(err)
		}
	}
	save, err := h.Restorer().SalvageSnapshot(tag, file, 2*time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	etcdctl, err := h.Tool("etcdctl")
	if err != nil {
		t.Fatal(err)
	}
	gate := newGate(t, etcdctl)
	res = gate.run(t, conn, save, func(etcdctl int) {
		for _, pid := range []int{etcdOn(t, dir), etcdctl} {
			if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
				t.Fatal(err)
			}
		}
	})
	if left := sockets(t, dir); res.Exit != 1 || len(left) != 1 {
		t.Fatalf("etcd was killed: status %d, left are the sockets %v\n%s", res.Exit, left, res.Stderr)
	}
	res = gate.run(t, conn, save, func(int) { closedToOthers(t, dir, gate.etcdctl) })
	if err := res.Check("master-1", save); err != nil {
		t.Fatalf("%v\n%s", err, res.Stderr)
	}
	s, err := h.Snapshots().InspectSnapshot(t.Context(), conn, file, tag)
	if err != nil || s.Error != "" || s.Hash != nodeops.HashOK || s.TotalKeys != 10 {
		t.Errorf("salvaged %+v, %v", s, err)
	}
	after := listing(t, h.Facts.Data.Path)
	for name, text := range before {
		if after[name] != text {
			t.Errorf("%s of the original changed", name)
		}
	}
	if f := c.collect(); len(f.Nodes[0].Running) != 0 {
		t.Errorf("still running: %+v", f.Nodes[0].Running)
	}
}

func TestSalvageQuotesWhyEtcdCrashed(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	const tag = "20261103-140315"
	c := newCluster(t, 1)
	h := hosts(t, c.collect())["master-1"]
	c.kill("master-1")
	write(t, filepath.Join(h.Facts.Data.Path, "member/snap/db"), strings.Repeat("x", 1<<16))
	cmd, err := h.MakeRunDir(tag)
	c.run("master-1", cmd, err)
	cmd, err = h.Restorer().CopyData(tag)
	c.run("master-1", cmd, err)
	cmd, err = h.Restorer().SalvageSnapshot(tag, filepath.Join(h.RunDir(tag), "salvaged.db"), time.Minute)
	testkit.Must(t, err)
	res, err := c.conns["master-1"].Run(t.Context(), cmd, remote.Streams{})
	testkit.Must(t, err)
	if said := string(res.Stderr); res.Exit != 1 || !strings.Contains(said, "invalid database") || strings.Contains(said, "panic") {
		t.Errorf("status %d: %s", res.Exit, said)
	}
}

// nobody is an ordinary user of every system.
const nobody = 65534

// letIn opens a path and the temporary folders that it lies in to everybody.
func letIn(t *testing.T, path string) {
	t.Helper()
	for ; len(path) > len(os.TempDir()); path = filepath.Dir(path) {
		if err := os.Chmod(path, 0o755); err != nil {
			t.Fatal(err)
		}
	}
}

// closedToOthers: the etcd on a copy listens on no TCP port, and its socket serves whoever
// began it, and no other user.
func closedToOthers(t *testing.T, dir, etcdctl string) {
	t.Helper()
	if ports := listensOn(t, etcdOn(t, dir)); len(ports) > 0 {
		t.Errorf("etcd listens on %v", ports)
	}
	there := sockets(t, dir)
	if len(there) == 0 {
		t.Fatal("etcd has no socket")
	}
	short := t.TempDir()
	letIn(t, short)
	if err := os.Symlink(dir, short+"/copy"); err != nil {
		t.Fatal(err)
	}
	read := func(uid int) (string, error) {
		p := exec.Command(etcdctl, "--endpoints=unix://"+short+"/copy/"+there[len(there)-1], "--command-timeout=3s", "get", "/registry/1")
		if uid != os.Getuid() {
			p.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(uid)}}
		}
		out, err := p.CombinedOutput()
		return string(out), err
	}
	if out, err := read(os.Getuid()); err != nil || !strings.Contains(out, "/registry/1\nv") {
		t.Errorf("whoever began it reads nothing: %v\n%s", err, out)
	}
	if os.Getuid() != 0 {
		t.Log("not root: what another user reads was not tried")
		return
	}
	if out, err := read(nobody); err == nil || !strings.Contains(out, "permission denied") {
		t.Errorf("another user was not kept out: %v\n%s", err, out)
	}
}

// sockets are the names of the sockets for clients in a folder, the newest last.
func sockets(t *testing.T, dir string) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if e.Type() == os.ModeSocket && strings.HasPrefix(e.Name(), "client:") {
			names = append(names, e.Name())
		}
	}
	return names
}

// etcdOn is the process of the etcd that was started on a copy.
func etcdOn(t *testing.T, dir string) int {
	t.Helper()
	all, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil || len(all) == 0 {
		t.Skip("no /proc here")
	}
	for _, file := range all {
		line, err := os.ReadFile(file)
		if err == nil && slices.Contains(strings.Split(string(line), "\x00"), "--data-dir="+dir+"/data") {
			pid, _ := strconv.Atoi(strings.Split(file, "/")[2])
			return pid
		}
	}
	t.Fatal("no etcd runs on the copy")
	return 0
}

// listensOn are the TCP addresses on which a process listens, in the kernel's notation.
func listensOn(t *testing.T, pid int) (addresses []string) {
	t.Helper()
	fds, err := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
	if err != nil || len(fds) == 0 {
		t.Fatalf("nothing is known of process %d: %v", pid, err)
	}
	own := map[string]bool{}
	for _, fd := range fds {
		to, _ := os.Readlink(fd) // it may be closed by now
		own[to] = true
	}
	const local, state, inode, listens = 1, 3, 9, "0A"
	for _, table := range []string{"tcp", "tcp6"} {
		for line := range strings.Lines(read(t, fmt.Sprintf("/proc/%d/net/%s", pid, table))) {
			if f := strings.Fields(line); len(f) > inode && f[state] == listens && own["socket:["+f[inode]+"]"] {
				addresses = append(addresses, f[local])
			}
		}
	}
	return addresses
}

// gate is an etcdctl that waits before it fetches a snapshot, as long as its file is there.
type gate struct{ etcdctl, file string }

func newGate(t *testing.T, tool string) gate {
	t.Helper()
	g := gate{etcdctl: filepath.Join(filepath.Dir(tool), "behind", "etcdctl"), file: filepath.Join(t.TempDir(), "gate")}
	if err := os.Mkdir(filepath.Dir(g.etcdctl), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(tool, g.etcdctl); err != nil {
		t.Fatal(err)
	}
	write(t, tool, fmt.Sprintf(`#!/bin/sh
if [ "$1" = snapshot ] && [ -e '%[1]s' ]; then
	echo $$ >'%[1]s.reached'
	while [ -e '%[1]s' ]; do sleep 0.1; done
fi
exec '%[2]s' "$@"
`, g.file, g.etcdctl))
	if err := os.Chmod(tool, 0o755); err != nil {
		t.Fatal(err)
	}
	return g
}

// run runs a command, and does something while its etcdctl waits, whose process it tells.
func (g gate) run(t *testing.T, conn remote.Conn, cmd remote.Command, do func(etcdctl int)) (res remote.Result) {
	t.Helper()
	write(t, g.file, "")
	ended := make(chan error, 1)
	go func() {
		var err error
		res, err = conn.Run(t.Context(), cmd, remote.Streams{})
		ended <- err
	}()
	func() {
		defer func() { _ = os.Remove(g.file) }()
		var pid int
		testkit.WaitFor(t, 30*time.Second, "the snapshot", func() error {
			text, err := os.ReadFile(g.file + ".reached")
			if err == nil {
				pid, err = strconv.Atoi(strings.TrimSpace(string(text)))
			}
			return err
		})
		do(pid)
	}()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(g.file + ".reached"); err != nil {
		t.Fatal(err)
	}
	return res
}
