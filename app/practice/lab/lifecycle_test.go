package lab

import (
	"archive/tar"
	"bufio"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/app/practice/lab/internal/dataset"
	"github.com/novatui/novatui/app/practice/lab/internal/proc"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// none fails the test when a process or a file of the lab is left.
func none(t *testing.T, dir string) {
	t.Helper()
	if pids := proc.FindByEnv(envLab + "=" + dir); len(pids) > 0 {
		t.Errorf("processes %v are left", pids)
	}
	if _, err := os.Lstat(dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("%s is left: %v", dir, err)
	}
}

// BenchmarkUp is the time until a new lab is healthy, which every drill waits for.
func BenchmarkUp(b *testing.B) {
	for b.Loop() {
		l, err := Up(b.Context(), Options{OwnedByCaller: true, Tools: etcdTools})
		if err != nil {
			b.Fatal(err)
		}
		b.StopTimer()
		if err := l.Down(b.Context()); err != nil {
			b.Fatal(err)
		}
		b.StartTimer()
	}
}

func TestUpIsComplete(t *testing.T) {
	l := newLab(t, Options{})
	ctx := testContext(t)
	s, err := l.Status(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if len(s.Nodes) != 3 || s.Schema != "novatui/lab/v1" || s.Cluster != "nova-lab" {
		t.Errorf("status %+v", s)
	}
	for _, n := range s.Nodes {
		if !n.Etcd.Healthy || n.Unit.Sub != subRunning || len(n.Faults) != 0 {
			t.Errorf("%+v", n)
		}
		if n.Etcd.Revision <= s.Snapshot.Revision {
			t.Errorf("%s is not newer than the snapshot: %d, %d", n.Name, n.Etcd.Revision, s.Snapshot.Revision)
		}
		if sum := archivedHash(t, filepath.Join(n.Root, s.Snapshot.Path)); sum != s.Snapshot.SHA256 {
			t.Errorf("%s: the snapshot's sha256 is %s, not %s", n.Name, sum, s.Snapshot.SHA256)
		}
		for path, mode := range map[string]fs.FileMode{"var/lib/etcd": 0o700 | fs.ModeDir, "etc/ssl/etcd/ssl/member-" + n.Name + "-key.pem": 0o600} {
			if info, err := os.Stat(filepath.Join(n.Root, path)); err != nil || info.Mode() != mode {
				t.Errorf("%s: %v %v", path, info, err)
			}
		}
	}
	c, err := dialEtcd(l.file.Nodes...)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	now, err := c.Get(ctx, "/registry/", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		t.Fatal(err)
	}
	then, err := c.Get(ctx, "/registry/", clientv3.WithPrefix(), clientv3.WithCountOnly(), clientv3.WithRev(s.Snapshot.Revision))
	if err != nil {
		t.Fatal(err)
	}
	if then.Count != s.Snapshot.Keys || now.Count != then.Count+dataset.KeysAfterSnapshot || then.Count < 2900 {
		t.Errorf("%d keys in the snapshot by status, %d at its revision, %d now", s.Snapshot.Keys, then.Count, now.Count)
	}
	if s.Snapshot.Revision < 300 {
		t.Errorf("only %d revisions", s.Snapshot.Revision)
	}
}

// archivedHash is the sha256 of the one file in an archive, whose last 32 bytes
// must be the sha256 of the rest, as etcd appends it.
func archivedHash(t *testing.T, path string) string {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	zip, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	pack := tar.NewReader(zip)
	header, err := pack.Next()
	if err != nil {
		t.Fatal(err)
	}
	if header.Name != "opt/backup/"+strings.TrimSuffix(filepath.Base(path), ".tar.gz") {
		t.Errorf("the archive holds %s", header.Name)
	}
	b, err := io.ReadAll(pack)
	if err != nil {
		t.Fatal(err)
	}
	if len(b)%512 != 32 {
		t.Fatalf("a snapshot of %d bytes has no hash", len(b))
	}
	body := sha256.Sum256(b[:len(b)-32])
	if string(body[:]) != string(b[len(b)-32:]) {
		t.Error("the snapshot's hash is wrong")
	}
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

func TestTwoLabsAtOnce(t *testing.T) {
	labtest.OnlyMore(t)
	type result struct {
		l   *Lab
		err error
	}
	results := make(chan result, 2)
	ctx := testContext(t)
	for range 2 {
		go func() {
			l, err := Up(ctx, Options{Keys: 100, OwnedByCaller: true})
			results <- result{l, err}
		}()
	}
	a, b := <-results, <-results
	if a.err != nil || b.err != nil {
		t.Fatal(a.err, b.err)
	}
	if err := a.l.Break(ctx, "stop", "master-1", "master-2", "master-3"); err != nil {
		t.Fatal(err)
	}
	if err := a.l.Down(ctx); err != nil {
		t.Error(err)
	}
	none(t, a.l.Dir())
	if nodes := status(t, b.l); !healthy(b.l.NodeNames()...)(nodes) {
		t.Errorf("the other lab suffers: %s", describe(nodes))
	}
	if err := b.l.Down(ctx); err != nil {
		t.Error(err)
	}
	none(t, b.l.Dir())
}

// TestLabLeftAlone: it stays as long as somebody works on it, and then ends by itself with all that it has made.
func TestLabLeftAlone(t *testing.T) {
	labtest.OnlyMore(t)
	ctx := testContext(t)
	l, err := Up(ctx, Options{Keys: 100, Nodes: 1, Idle: 3 * time.Second, Tools: etcdTools})
	if err != nil {
		t.Fatal(err)
	}
	c := dial(t, l, "master-1")
	for range 5 {
		expect(t, c, "sleep 1", 0)
	}
	if _, err := Open(l.Dir()); err != nil {
		t.Fatalf("it has ended while somebody worked on it: %v", err)
	}
	for {
		if _, err := os.Stat(l.Dir()); errors.Is(err, fs.ErrNotExist) {
			break
		}
		if ctx.Err() != nil {
			t.Fatal("nobody is there, and it goes on")
		}
		time.Sleep(poll)
	}
	// Nobody waits for the supervisor, which takes its folder away before it ends.
	if mark := envLab + "=" + l.Dir(); !until(10*time.Second, func() bool { return len(proc.FindByEnv(mark)) == 0 }) {
		t.Errorf("%v run on", proc.FindByEnv(mark))
	}
}

// TestSupervisorKilled: kill -9 leaves nothing running, not even what detached
// itself in a session, and the files can still be taken away.
func TestSupervisorKilled(t *testing.T) {
	labtest.OnlyMore(t)
	l := newLab(t, Options{Keys: 100})
	c := dial(t, l, "master-1")
	expect(t, c, "setsid sh -c 'sleep 600; true' >/dev/null 2>&1 </dev/null & echo $!", 0)
	s, err := c.NewSession()
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Start("trap '' HUP TERM; sleep 600; true"); err != nil {
		t.Fatal(err)
	}
	mark := envLab + "=" + l.Dir()
	if !until(10*time.Second, func() bool { return len(proc.FindByEnv(mark)) >= 9 }) {
		t.Fatalf("only %v run", proc.FindByEnv(mark))
	}
	if err := syscall.Kill(l.file.PID, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if !until(10*time.Second, func() bool { return len(proc.FindByEnv(mark)) == 0 }) {
		t.Errorf("%v run on", proc.FindByEnv(mark))
	}
	ctx := testContext(t)
	if _, err := l.Status(ctx); !errors.Is(err, ErrNotRunning) {
		t.Errorf("status: %v", err)
	}
	if _, err := Open(l.Dir()); !errors.Is(err, ErrNotRunning) {
		t.Errorf("open: %v", err)
	}
	if _, err := Up(ctx, Options{Dir: l.Dir()}); !errors.Is(err, ErrNotEmpty) {
		t.Errorf("up over the remains: %v", err)
	}
	if err := Cleanup(ctx, l.Dir()); err != nil {
		t.Error(err)
	}
	none(t, l.Dir())
}

// TestCallers: an owned lab ends with its caller, another one does not.
func TestCallers(t *testing.T) {
	labtest.OnlyMore(t)
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, how := range []string{"owned", "free"} {
		t.Run(how, func(t *testing.T) {
			base, err := filepath.EvalSymlinks(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			dir := filepath.Join(base, "lab")
			caller := exec.Command(exe, how)
			caller.Env = append(os.Environ(), envHelper+"="+dir)
			out, err := caller.StdoutPipe()
			if err != nil {
				t.Fatal(err)
			}
			if err := caller.Start(); err != nil {
				t.Fatal(err)
			}
			line, err := bufio.NewReader(out).ReadString('\n')
			if err != nil || line != "up\n" {
				t.Fatalf("%q %v", line, err)
			}
			_ = caller.Process.Kill()
			_ = caller.Wait()
			if how == "owned" {
				if !until(20*time.Second, func() bool { _, err := os.Stat(dir); return errors.Is(err, fs.ErrNotExist) }) {
					t.Error("the lab outlives its owner")
				}
				until(5*time.Second, func() bool { return len(proc.FindByEnv(envLab+"="+dir)) == 0 })
				none(t, dir)
				return
			}
			l, err := Open(dir)
			if err != nil {
				t.Fatal(err)
			}
			eventually(t, l, "healthy without its caller", healthy(l.NodeNames()...))
			if err := l.Down(testContext(t)); err != nil {
				t.Error(err)
			}
			none(t, dir)
		})
	}
}

func TestUpRefuses(t *testing.T) {
	ctx := testContext(t)
	full := t.TempDir()
	if err := os.WriteFile(filepath.Join(full, "precious"), []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	running := newLab(t, Options{Keys: 100, Nodes: 1})
	for _, tc := range []struct {
		name string
		o    Options
		want error
	}{
		{"a folder with something in it", Options{Dir: full}, ErrNotEmpty},
		{"a running lab's folder", Options{Dir: running.Dir()}, ErrRunning},
		{"another platform", Options{Platform: "openshift"}, ErrBadOptions},
		{"too many nodes", Options{Nodes: 10}, ErrBadOptions},
		{"a cluster name with a newline", Options{Cluster: "a\nb"}, ErrBadOptions},
		{"a path that no env file can hold", Options{Dir: filepath.Join(t.TempDir(), "a\nb")}, ErrBadOptions},
	} {
		l, err := Up(ctx, tc.o)
		if !errors.Is(err, tc.want) {
			t.Errorf("%s: %v", tc.name, err)
		}
		if err == nil {
			_ = l.Down(ctx)
		}
	}
	if b, err := os.ReadFile(filepath.Join(full, "precious")); err != nil || string(b) != "x" {
		t.Error("the folder was touched")
	}
	if !healthy("master-1")(status(t, running)) {
		t.Error("the running lab was touched")
	}
	if _, err := Open(full); !errors.Is(err, ErrNoLab) {
		t.Errorf("open: %v", err)
	}
	if err := Cleanup(ctx, full); !errors.Is(err, ErrNoLab) {
		t.Errorf("cleanup: %v", err)
	}
}

// TestUpCancelled: whatever moment it is, nothing is left.
func TestUpCancelled(t *testing.T) {
	labtest.OnlyMore(t)
	base, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for _, after := range []time.Duration{0, 30 * time.Millisecond, 150 * time.Millisecond, 400 * time.Millisecond} {
		dir := filepath.Join(base, "lab")
		ctx, cancel := context.WithTimeout(context.Background(), after)
		l, err := Up(ctx, Options{Dir: dir})
		cancel()
		if err == nil {
			_ = l.Down(testContext(t))
			t.Skip("this machine is too fast to be cancelled")
		}
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("after %v: %v", after, err)
		}
		none(t, dir)
	}
}

// TestGivenFolderStays: Down empties a folder that was there before, and leaves
// what is not the lab's.
func TestGivenFolderStays(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	l, err := Up(testContext(t), Options{Dir: dir, Keys: 100, Nodes: 1, OwnedByCaller: true})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "notes"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := l.Down(testContext(t)); err != nil {
		t.Fatal(err)
	}
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) != 1 || entries[0].Name() != "notes" {
		t.Errorf("left: %v %v", entries, err)
	}
}
