package replaytest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/app/recovery/rescue"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// CompareRescue crashes one member of the etcd in a directory of programs, twice. Its WAL alone must give its data back,
// but not once it was restored; then its database must, without the meta pages. That etcd restores both results.
func CompareRescue(t *testing.T, programs string, seed uint64) {
	random := rand.New(rand.NewPCG(seed, 1))
	first := startAlone(t, programs, random, "")
	first.send(150)
	first.useAuthentication()
	want, wals := first.writeAndCrash()
	replayed := filepath.Join(t.TempDir(), "replayed.db")
	_, err := replay.RunFromBootstrap(t.Context(), lineage.Group(wals).ChooseCurrent(), nil, replayed)
	first.check(err)
	if urls := etcddb.Read(replayed).PeerURLs; !slices.Equal(urls, []string{first.members[0].peerURL}) {
		t.Errorf("the members in the snapshot have the URLs %q", urls)
	}

	second := startAlone(t, programs, random, replayed)
	compareKeys(t, "from the first entry", second.readState(want.revision).keys, want.keys)
	second.send(150)
	want, wals = second.writeAndCrash()
	if _, err := replay.RunFromBootstrap(t.Context(), lineage.Group(wals).ChooseCurrent(), nil, replayed); !errors.Is(err, replay.ErrNeedsSnapshot) {
		t.Errorf("the WAL of a restored cluster, without a snapshot: %v", err)
	}
	rescued, report := second.rescuePages(wals)
	// A value from before the restore has no second copy, and where it lies in its page decides whether it needs one.
	if !report.ReachesLogEnd || report.Count(rescue.Exact)+report.Count(rescue.Unverified) != len(report.Objects) || report.AuthUncertain {
		t.Errorf("the report is %+v", report)
	}

	third := startAlone(t, programs, random, rescued)
	// Leases expire meanwhile, so the crashed member may have gone further than its client saw.
	if report.Revision == want.revision {
		compareKeys(t, "from the pages", third.readState(want.revision).keys, want.keys)
	} else {
		compareKeys(t, "from the pages", listUnleased(third.readState(0)), listUnleased(want))
	}
	third.retry("reading a user", func(ctx context.Context) error { _, err := third.root.UserGet(ctx, "tenant"); return err })
}

// startAlone starts a cluster of one member, from a snapshot unless that is "".
func startAlone(t *testing.T, programs string, random *rand.Rand, snapshot string) *workload {
	w := &workload{cluster: &cluster{t: t, programs: programs}, random: random}
	m := w.defineMember()
	if snapshot != "" {
		w.restore(m, snapshot)
	}
	w.start(m, "new")
	w.reconnect()
	return w
}

// writeAndCrash ends with writes like an API server's, which the database has no time to commit.
func (w *workload) writeAndCrash() (state, []*raftlog.WAL) {
	write := func(key string) {
		w.retry("writing "+key, func(ctx context.Context) error {
			_, err := w.root.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(key), "=", 0)).Then(clientv3.OpPut(key, key)).Commit()
			return err
		})
	}
	for i := range 6 {
		if write(fmt.Sprintf("/registry/configmaps/shop/%d-%x", i, w.random.Uint32())); i == 2 {
			w.saveSnapshot() // It commits.
		}
	}
	return w.readState(0), w.crash()
}

func (w *workload) rescuePages(wals []*raftlog.WAL) (path string, report rescue.Report) {
	database := filepath.Join(w.dirs[0], "member", "snap", "db")
	file, err := os.OpenFile(database, os.O_WRONLY, 0)
	w.check(err)
	_, err = file.Write(make([]byte, 2*os.Getpagesize()))
	w.check(errors.Join(err, file.Close()))
	var files rescue.Files
	defer files.Close()
	w.check(files.AddMember(rescue.Source{Name: "m0", Path: database}))
	path = filepath.Join(w.t.TempDir(), "rescued.db")
	report, err = files.Run(w.t.Context(), lineage.Group(wals).ChooseCurrent().Log, nil, path)
	w.check(err)
	return path, report
}
