//go:build e2e && linux

package e2e_test

import (
	"context"
	"fmt"
	"syscall"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit"
)

// BenchmarkRestoreWithReplay times the README's command, from its start to its exit. The cluster has 1 GiB of data and
// a backup on the operator's machine, and every database is corrupt.
func BenchmarkRestoreWithReplay(b *testing.B) {
	d, err := bigDatabase(b.Context(), archivedGiB)
	testkit.Must(b, err)
	var rounds testkit.Rounds
	for b.Loop() {
		h, archive := lostCluster(b, d, "master-1")
		ctx, cancel := context.WithTimeout(b.Context(), bigLimit)
		run := func(args ...string) {
			if a := h.Novatui(ctx, nil, args...); a.Exit != done {
				b.Fatalf("%s: exit %d\n%s\n%s", args[0], a.Exit, a.Stdout, a.Stderr)
			}
		}
		plan, override := planBig(ctx, b, h, archive)
		run("apply", plan, "--confirm", h.Cluster(), "--override", override)
		// Only the backup may lead to the data.
		for _, node := range h.Nodes() {
			_, err := h.Exec(ctx, node, "sh", "-c", "rm -f "+archive+" /var/lib/novatui/*/snapshot.db")
			testkit.Must(b, err)
		}
		backups := b.TempDir()
		run("backup", backups)
		putKeys(ctx, b, h, laterPrefix, laterWrites)
		for _, node := range h.Nodes() {
			_, err := h.Exec(ctx, node, "sh", "-c", corruptStoppedDatabase)
			testkit.Must(b, err)
		}
		syscall.Sync()

		ended := clocked(b, h)
		run("restore", backups, "--confirm", h.Cluster())
		rounds = append(rounds, ended().took)

		requireWritesAfterBackup(ctx, b, h)
		cancel()
	}
	rounds.Report(b, "restore")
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
