//go:build e2e && linux

package e2e_test

import (
	"time"
	"os"
	"context"
	"fmt"
	"syscall"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit"
)

// targetReplay is the part of the playbook's time that a restore with its replay may take.
const targetReplay = 0.75

// BenchmarkRestoreWithReplay times the README's command, from its start to its exit, beside Ansible's restore without a
// replay. The cluster has 1 GiB of data and a backup on the operator's machine, and every database is corrupt.
func BenchmarkRestoreWithReplay(b *testing.B) {
	d, err := bigDatabase(b.Context(), archivedGiB)
	testkit.Must(b, err)
	var replayed, plain, playbook testkit.Rounds
	for b.Loop() {
		h, archive := lostCluster(b, d, "master-1")
		ctx, cancel := context.WithTimeout(b.Context(), bigLimit)
		plan, override := planBig(ctx, b, h, archive)
		runOrFail(ctx, b, h, "apply", plan, "--confirm", h.Cluster(), "--override", override)
		replayed = append(replayed, restoreCorrupted(ctx, b, h, laterWrites))
		plain = append(plain, restoreCorrupted(ctx, b, h, 0))
		requireWritesAfterBackup(ctx, b, h)
		cancel()
		playbook = append(playbook, restoreByPlaybook(b, d))
	}
	ansible := playbook.Report(b, "ansible")
	testkit.ReportAgainst(b, "replayed/ansible", replayed.Report(b, "replayed")/ansible, targetReplay)
	testkit.ReportAgainst(b, "plain/ansible", plain.Report(b, "plain")/ansible, targetPlaybook)
}

func runOrFail(ctx context.Context, b *testing.B, h *hosts.Hosts, args ...string) []byte {
	b.Helper()
	a := h.Novatui(ctx, nil, args...)
	if a.Exit != done {
		b.Fatalf("%s: exit %d\n%s\n%s", args[0], a.Exit, a.Stdout, a.Stderr)
	}
	return a.Stdout
}

// restoreCorrupted backs a cluster up, writes some keys, corrupts all databases, and returns the time of the restore.
func restoreCorrupted(ctx context.Context, b *testing.B, h *hosts.Hosts, writes int) time.Duration {
	b.Helper()
	onAll := func(script string) {
		for _, node := range h.Nodes() {
			_, err := h.Exec(ctx, node, "sh", "-c", script)
			testkit.Must(b, err)
		}
	}
	// Only the backup may lead to the data.
	onAll("rm -rf /opt/backup/* /var/lib/novatui/*/snapshot.db /var/lib/etcd.novatui-*")
	backups := b.TempDir()
	defer func() { testkit.Must(b, os.RemoveAll(backups)) }()
	runOrFail(ctx, b, h, "backup", backups)
	putKeys(ctx, b, h, laterPrefix, writes)
	onAll(corruptStoppedDatabase)
	syscall.Sync()

	ended := clocked(b, h)
	began := time.Now()
	events := runOrFail(ctx, b, h, "restore", backups, "--confirm", h.Cluster(), "-o", "json")
	s := ended()
	detail("%d later writes: %.1f s, %.1f s of CPU on the nodes\n%s", writes, s.took.Seconds(), s.cpu.Seconds(), timeline(b, began, events))
	return s.took
}

const (
	corruptStoppedDatabase = `systemctl stop etcd &&
dd if=/dev/zero of=/var/lib/etcd/member/snap/db bs=8k count=1 conv=notrunc && systemctl start --no-block etcd`

	laterPrefix = "/after-the-backup/"
	laterWrites = 1000
)

func putKeys(ctx context.Context, b *testing.B, h *hosts.Hosts, prefix string, count int) {
	b.Helper()
	c, err := h.Client("master-1")
	testkit.Must(b, err)
	defer func() { _ = c.Close() }()
	for n := range count {
		_, err := c.Put(ctx, fmt.Sprint(prefix, n), "replayed")
		testkit.Must(b, err)
	}
}

func requireWritesAfterBackup(ctx context.Context, b *testing.B, h *hosts.Hosts) {
	b.Helper()
	c, err := h.Client("master-1")
	testkit.Must(b, err)
	defer func() { _ = c.Close() }()
	r, err := c.Get(ctx, laterPrefix, clientv3.WithPrefix(), clientv3.WithCountOnly())
	testkit.Must(b, err)
	if r.Count != laterWrites {
		b.Fatalf("%d of the %d writes after the backup are back", r.Count, laterWrites)
	}
}
