package replaytest

import (
	"context"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
)

// CompareDistroRestore restores the results of a replay and of both kinds of rescue as K3s, RKE2 and k0s do, with the
// etcd in a directory of programs. They call the code of `etcdutl snapshot restore` for one member, verify the checksum
// and do not bump the revision (k3s-io/k3s, pkg/etcd/etcd.go; k0sproject/k0s, pkg/backup/etcd_unix.go). K3s and RKE2
// then start etcd with --force-new-cluster, and read the /bootstrap key of their token.
func CompareDistroRestore(t *testing.T, programs string) {
	const oldHash, rotatedHash = "0123456789ab", "ba9876543210"
	w := startAlone(t, programs, rand.New(rand.NewPCG(1, 1)), "")
	w.retry("saving the CAs", func(ctx context.Context) error { _, err := w.root.Put(ctx, "/bootstrap/"+oldHash, "CAs"); return err })
	base := w.saveSnapshot()
	w.send(60)
	w.retry("rotating the token", func(ctx context.Context) error {
		if _, err := w.root.Put(ctx, "/bootstrap/"+rotatedHash, "CAs"); err != nil {
			return err
		}
		_, err := w.root.Delete(ctx, "/bootstrap/"+oldHash)
		return err
	})
	want, wals := w.writeAndCrash()

	replayed, fromFirst := filepath.Join(t.TempDir(), "replayed.db"), filepath.Join(t.TempDir(), "first.db")
	_, err := replay.Run(t.Context(), replay.Job{Base: base, WALs: wals}, replayed)
	w.check(err)
	_, err = replay.RunFromBootstrap(t.Context(), lineage.Group(wals).ChooseCurrent(), nil, fromFirst)
	w.check(err)
	rescued, _ := w.rescuePages(wals)

	for name, snapshot := range map[string]string{"replay": replayed, "replay from the first entry": fromFirst, "rescue": rescued} {
		x, err := etcddb.Inspect(t.Context(), t.TempDir(), snapshot)
		keepsVersion := x.ClusterVersion == base.ClusterVersion || snapshot == fromFirst && x.ClusterVersion == ""
		if err != nil || !x.HasChecksum || !slices.Equal(x.Distro.TokenHashes, []string{rotatedHash}) || !keepsVersion {
			t.Errorf("%s: %+v, %v; want the rotated token and etcd %s", name, x, err, base.ClusterVersion)
		}
		restored := &workload{cluster: &cluster{t: t, programs: programs}, random: w.random}
		m := restored.defineMember()
		restored.restore(m, snapshot)
		for _, flags := range [][]string{{"--force-new-cluster"}, nil} { // the reset, and the start after it
			restored.start(m, "new", flags...)
			restored.reconnect()
			got := restored.readState(0)
			if compareKeys(t, name, listUnleased(got), listUnleased(want)); got.revision < want.revision {
				t.Errorf("%s: revision %d, want at least %d", name, got.revision, want.revision)
			}
			m.kill()
		}
	}
}

// listUnleased returns the keys that cannot expire.
func listUnleased(s state) []string {
	return slices.DeleteFunc(slices.Clone(s.keys), func(line string) bool { return !strings.HasSuffix(line, " lease 0") })
}
