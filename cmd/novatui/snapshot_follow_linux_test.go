package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/app/backup/walarchive"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// archiveLab is a lab with a directory for its backups.
type archiveLab struct {
	*lab.Lab
	t         testing.TB
	program   string
	home, dir string
	etcd      *clientv3.Client
	// follower is the last `snapshot save --follow`, and said its output.
	follower *exec.Cmd
	said     *shared
}

func newArchiveLab(t testing.TB, nodes int) *archiveLab {
	l, err := lab.Up(t.Context(), lab.Options{OwnedByCaller: true, Program: binary, Nodes: nodes, UnitInEtc: true})
	a := &archiveLab{Lab: l, t: t, program: binary, home: t.TempDir(), dir: t.TempDir()}
	a.check(err)
	t.Cleanup(func() { a.check(l.Down(context.Background())) })
	status, err := l.Status(t.Context())
	a.check(err)
	certs := filepath.Join(l.NodeRoot("master-1"), "etc/ssl/etcd/ssl")
	pair, err := tls.LoadX509KeyPair(filepath.Join(certs, "admin-master-1.pem"), filepath.Join(certs, "admin-master-1-key.pem"))
	a.check(err)
	ca, err := os.ReadFile(filepath.Join(certs, "ca.pem"))
	a.check(err)
	config := clientv3.Config{TLS: &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: x509.NewCertPool()}, Logger: zap.NewNop()}
	config.TLS.RootCAs.AppendCertsFromPEM(ca)
	for _, n := range status.Nodes {
		config.Endpoints = append(config.Endpoints, fmt.Sprint("https://127.0.0.1:", n.ClientPort))
	}
	a.etcd, err = clientv3.New(config)
	a.check(err)
	t.Cleanup(func() { _ = a.etcd.Close() })
	return a
}

func (a *archiveLab) check(err error) {
	a.t.Helper()
	testkit.Must(a.t, err)
}

func (a *archiveLab) buildCommand(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(a.t.Context(), a.program, append(args, "--batch", "--cluster", a.ClusterFile())...)
	cmd.Dir, cmd.Env = a.home, append(os.Environ(), "HOME="+a.home, "XDG_STATE_HOME="+a.home, "XDG_CONFIG_HOME="+a.home, "LC_ALL=C.UTF-8", "SSH_AUTH_SOCK=")
	return cmd
}

// run requires an exit status, and returns the output without its line breaks.
func (a *archiveLab) run(status int, args ...string) string {
	a.t.Helper()
	cmd := a.buildCommand(args...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != status {
		a.t.Fatalf("%v: %v\n%s", args, err, out)
	}
	a.t.Logf("%v\n%.2500s", args, out)
	return strings.Join(strings.Fields(string(out)), " ")
}

func (a *archiveLab) follow(flags ...string) {
	a.t.Helper()
	cmd, said := a.buildCommand(append([]string{"snapshot", "save", "--follow", a.dir}, flags...)...), &shared{}
	cmd.Stdout, cmd.Stderr, a.follower, a.said = said, said, cmd, said
	a.check(cmd.Start())
	a.t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait(); a.t.Log(said) })
	a.awaitLine("Copying the WAL", 1)
}

func (a *archiveLab) await(what string, ok func() bool) {
	a.t.Helper()
	testkit.WaitUntil(a.t, 3*time.Minute, what, ok)
}

func (a *archiveLab) awaitLine(text string, times int) {
	a.t.Helper()
	a.await(text, func() bool { return strings.Count(a.said.String(), text) >= times })
}

// awaitCopy waits until the archive claims all that was written before the call.
func (a *archiveLab) awaitCopy() {
	a.t.Helper()
	now := time.Now()
	a.await("a copy", func() bool {
		states, _ := filepath.Glob(filepath.Join(a.dir, "wal_*/0*/history.json"))
		content, _ := os.ReadFile(states[len(states)-1])
		text, _ := lookUp(string(content), "copied_at")
		at, _ := time.Parse(time.RFC3339Nano, text)
		return at.After(now)
	})
}

func (a *archiveLab) put(key, value string) {
	a.t.Helper()
	a.await("a write", func() bool {
		ctx, cancel := context.WithTimeout(a.t.Context(), 5*time.Second)
		defer cancel()
		_, err := a.etcd.Put(ctx, "/archived/"+key, value)
		return err == nil
	})
}

func (a *archiveLab) requireKeys(want int64) {
	a.t.Helper()
	got, err := a.etcd.Get(a.t.Context(), "/archived/", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if a.check(err); got.Count != want {
		a.t.Fatalf("%d keys are back, want %d", got.Count, want)
	}
}

func (a *archiveLab) requireText(text string, parts ...string) {
	a.t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			a.t.Fatalf("no %q in %s", part, text)
		}
	}
}

func TestArchiveRestoresAClusterWithoutDisks(t *testing.T) {
	labtest.OnlyFull(t)
	const secret = "hunter2-in-the-WAL"
	a := newArchiveLab(t, 3)
	a.follow("--interval", "1s", "--debug")
	a.requireText(a.run(5, "snapshot", "save", "--follow", a.dir), "already writes")
	a.put("secret", secret)

	// The follower's disk is full for a while, and then it is killed.
	limit := func(bytes uint64) {
		a.check(unix.Prlimit(a.follower.Process.Pid, unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: bytes, Max: math.MaxUint64}, nil))
	}
	limit(1 << 20)
	a.put("full", strings.Repeat("x", 1<<20))
	a.awaitLine("file too large", 1)
	limit(math.MaxUint64)
	a.awaitCopy()
	a.check(a.follower.Process.Kill())
	for range 70 { // More than a segment.
		a.put("large", strings.Repeat("\x00", 1<<20))
	}
	a.put("large", "")
	a.follow("--interval", "1s", "--debug")

	source, _, _ := strings.Cut(strings.SplitN(a.said.String(), "Copying the WAL of ", 2)[1], ",")
	a.check(a.Break(t.Context(), "dead-node", source))
	died := time.Now()
	if a.awaitCopy(); time.Since(died) > walarchive.MaxInterval {
		t.Errorf("another member took over only after %s", time.Since(died))
	}
	a.put("without-source", "")
	a.check(a.PowerOn(t.Context(), source))
	a.put("last", "")
	a.awaitCopy()
	a.requireText(a.run(0, "diagnose", "-o", "json"), `"databases_lost": { "source": "wal", "seconds": 0 }`, `"disks_lost": { "source": "archive"`)
	if listed := a.run(0, "snapshot", "list", a.dir, "-o", "json"); strings.Count(listed, `"kind"`) != 1 {
		t.Fatalf("want one snapshot: %s", listed)
	}

	// The members lose their data directories, and bootstrap an empty cluster with the old IDs.
	a.check(a.Break(t.Context(), "empty-cluster"))
	a.awaitLine("A new snapshot is needed", 1)
	planned := a.run(0, "plan", "restore", "--snapshot", a.dir, "--replay", "--out", "plan.json")
	// That cluster has acknowledged writes too, which no revision of the archive bounds.
	a.requireText(planned, "Data loss: unknown", "has writes of its own")
	if strings.Contains(planned, "No write that was acknowledged") {
		t.Error("the plan claims that nothing is lost")
	}
	a.run(0, "apply", "plan.json", "--confirm=nova-lab")
	a.requireKeys(5)

	a.put("restored", "")
	a.awaitLine("The WAL continues", 1)
	a.requireText(strings.Join(strings.Fields(a.run(0, "diagnose")), " "), "if all databases get corrupt: none", "if all disks fail:", "(WAL archive)")
	a.put("second-history", "")
	a.awaitCopy()
	a.check(errors.Join(a.follower.Process.Signal(syscall.SIGTERM), a.follower.Wait()))

	// This time no member starts again.
	for _, node := range a.NodeNames() {
		a.check(errors.Join(a.Break(t.Context(), "stop", node), os.RemoveAll(filepath.Join(a.NodeRoot(node), "var/lib/etcd/member"))))
	}
	a.requireText(a.run(0, "diagnose", "-o", "json"), `"recovery": "replay"`)
	a.requireText(a.run(0, "plan", "restore", "--snapshot", a.dir, "--out", "again.json"), "The WAL archive has every write")
	a.run(0, "apply", "again.json", "--confirm=nova-lab")
	a.requireKeys(7)

	a.check(filepath.WalkDir(a.home, func(path string, _ os.DirEntry, err error) error {
		if content, _ := os.ReadFile(path); filepath.Ext(path) != ".db" && strings.Contains(string(content)+a.said.String(), secret) {
			t.Errorf("the secret is in %s, or in the output", path)
		}
		return err
	}))
}

func TestArchiveRebuildsBlankNodes(t *testing.T) {
	labtest.OnlyFull(t)
	a := newArchiveLab(t, 3)
	a.follow("--interval", "1s", "--full")
	a.put("after-the-backup", "")
	a.awaitCopy()
	a.check(a.Break(t.Context(), "blank-machine", a.NodeNames()...))
	a.requireText(a.run(0, "diagnose"), "novatui plan rebuild")
	a.requireText(a.run(0, "plan", "rebuild", "--snapshot", a.dir, "--replay"), "The WAL archive has every write")
	a.requireText(a.run(0, "rebuild", a.dir, "--confirm=nova-lab"), "The WAL archive has every write")
	a.requireKeys(1)
}

// TestArchiveOfAnEarlierVersion: the full backup and the WAL archive are written by the last release.
func TestArchiveOfAnEarlierVersion(t *testing.T) {
	labtest.OnlyFull(t)
	earlier := testkit.BuildCommit(t, testkit.LastRelease)
	a := newArchiveLab(t, 3)
	a.put("in-the-backup", "")
	a.program = earlier
	a.follow("--interval", "1s", "--full")
	a.put("only-in-the-archive", "")
	a.awaitCopy()
	a.check(errors.Join(a.follower.Process.Signal(syscall.SIGTERM), a.follower.Wait()))

	a.program = binary
	a.check(a.Break(t.Context(), "blank-machine", a.NodeNames()...))
	a.run(0, "rebuild", a.dir, "--replay", "--confirm=nova-lab")
	a.requireKeys(2)

	for _, node := range a.NodeNames() {
		a.check(errors.Join(a.Break(t.Context(), "stop", node), os.RemoveAll(filepath.Join(a.NodeRoot(node), "var/lib/etcd/member"))))
	}
	a.run(0, "restore", a.dir, "--confirm=nova-lab")
	a.requireKeys(2)
}

// BenchmarkArchive measures by how much a follower lowers the write rate of a saturated member (at most 3%; -benchtime
// 60x). A disk's speed drifts by more than that, so each cycle is compared with its own first half, in which the follower
// is idle. The follower copies five times as often as by default, and shares the member's processors. Memory stands in
// for another disk.
func BenchmarkArchive(b *testing.B) {
	b.Run("other-disk", func(b *testing.B) { benchmarkArchive(b, "/dev/shm") })
	b.Run("same-disk", func(b *testing.B) { benchmarkArchive(b, b.TempDir()) })
}

func benchmarkArchive(b *testing.B, parent string) {
	const interval = 4 * time.Second
	a := newArchiveLab(b, 1)
	dir, err := os.MkdirTemp(parent, "novatui-archive-")
	a.check(err)
	b.Cleanup(func() { a.check(os.RemoveAll(dir)) })
	a.dir = dir
	a.follow("--interval", interval.String())
	status, err := a.Status(b.Context())
	a.check(err)
	writes := a.startWriters()
	a.awaitCopy()
	var n, idle, lost, squares float64
	began, node, follower := time.Now(), a.readCPUTime(status.Supervisor), a.readCPUTime(a.follower.Process.Pid)
	for b.Loop() {
		if int(n)%15 == 0 {
			a.compact()
			a.awaitCopy()
		}
		start, before := time.Now(), writes.Load()
		measureRate := func() float64 { return float64(writes.Load()-before) / time.Since(start).Seconds() }
		time.Sleep(interval / 2)
		first := measureRate()
		a.awaitCopy()
		loss := first - measureRate()
		n, idle, lost, squares = n+1, idle+first, lost+loss, squares+loss*loss
	}
	variance, elapsed := (squares-lost*lost/n)/max(1, n-1), time.Since(began).Seconds()
	b.ReportMetric(100*lost/idle, "%slower")
	b.ReportMetric(100*math.Sqrt(variance*n)/idle, "%stderr")
	b.ReportMetric(idle/n, "writes/s")
	b.ReportMetric(100*(a.readCPUTime(status.Supervisor)-node).Seconds()/elapsed, "%core-node")
	b.ReportMetric(100*(a.readCPUTime(a.follower.Process.Pid)-follower).Seconds()/elapsed, "%core-follower")
}

// startWriters has 16 clients write values of 2 kB until the test ends, and returns the number of their writes.
func (a *archiveLab) startWriters() *atomic.Int64 {
	var writes atomic.Int64
	var writers sync.WaitGroup
	ctx, value := a.t.Context(), strings.Repeat("x", 2000)
	for range 16 {
		writers.Go(func() {
			for ; ctx.Err() == nil; writes.Add(1) {
				if _, err := a.etcd.Put(ctx, fmt.Sprint("/registry/pods/", rand.IntN(3000)), value); err != nil && ctx.Err() == nil {
					a.t.Error(err)
					return
				}
			}
		})
	}
	a.t.Cleanup(writers.Wait)
	return &writes
}

func (a *archiveLab) compact() {
	last, err := a.etcd.Put(a.t.Context(), "/last", "")
	a.check(err)
	_, err = a.etcd.Compact(a.t.Context(), last.Header.Revision, clientv3.WithCompactPhysical())
	a.check(err)
}

// readCPUTime returns the time of a process and of its children that have ended. A lab's supervisor is its SSH servers.
func (a *archiveLab) readCPUTime(pid int) (total time.Duration) {
	stat, err := os.ReadFile(fmt.Sprint("/proc/", pid, "/stat"))
	a.check(err)
	_, rest, _ := strings.Cut(string(stat), ") ")
	for _, field := range strings.Fields(rest)[11:15] {
		ticks, _ := strconv.Atoi(field)
		total += time.Duration(ticks) * 10 * time.Millisecond
	}
	return total
}

func TestFollowerRestartsAfterAnUpgrade(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := newArchiveLab(t, 1)
	a.program = filepath.Join(t.TempDir(), "novatui")
	install := func() {
		a.check(exec.CommandContext(t.Context(), "cp", binary, a.program+".new").Run())
		a.check(os.Rename(a.program+".new", a.program))
	}
	install()
	a.follow("--batch", "--interval", "1s")
	install()
	a.awaitLine("Copying the WAL", 2)
	a.put("after", "the upgrade")
	a.awaitCopy()
	if running, err := os.Readlink(fmt.Sprint("/proc/", a.follower.Process.Pid, "/exe")); err != nil || running != a.program {
		t.Errorf("the follower runs %s: %v", running, err)
	}
}
