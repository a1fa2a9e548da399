package lineage_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/pkg/v3/idutil"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/test/testkit/waltest"
)

// step writes an entry at an index.
type step func(w *waltest.Writer, index uint64)

type steps []step

func (s steps) then(more ...step) steps { return slices.Concat(s, more) }

func change(term uint64, kind raftpb.ConfChangeType, members ...uint64) (s steps) {
	for _, id := range members {
		s = append(s, func(w *waltest.Writer, index uint64) { w.ChangeMember(term, index, kind, id) })
	}
	return s
}

func bootstrap(members ...uint64) steps { return change(1, raftpb.ConfChangeAddNode, members...) }

// restore ends with the raft snapshot that stands for the data.
func restore(members ...uint64) steps {
	s := bootstrap(members...)
	last := s[len(s)-1]
	s[len(s)-1] = func(w *waltest.Writer, index uint64) { last(w, index); w.ReceiveSnapshot(1, index) }
	return s
}

// put returns writes through a member that has started in some year, with IDs from etcd's own generator.
func put(t *testing.T, term uint64, year, count int) (s steps) {
	ids := idutil.NewGenerator(1, time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC))
	for range count {
		data, err := proto.Marshal(&pb.InternalRaftRequest{Header: &pb.RequestHeader{ID: ids.Next()}, Put: &pb.PutRequest{Key: []byte("k")}})
		if err != nil {
			t.Fatal(err)
		}
		s = append(s, func(w *waltest.Writer, index uint64) { w.Append(term, index, index, data) })
	}
	return s
}

// scanLogs writes the WALs of members 1, 2 and so on, all with one cluster ID. A nil step is a lost entry.
func scanLogs(t *testing.T, logs []steps) (wals []*raftlog.WAL) {
	member := uint64(0)
	for _, log := range logs {
		if member++; log == nil {
			continue
		}
		w, index := waltest.Create(t, 1, member), uint64(0)
		for _, write := range log {
			if index++; write != nil {
				write(w, index)
			}
		}
		scanned, err := raftlog.Scan(t.Context(), fmt.Sprint("m", member), w.Dir)
		if err != nil {
			t.Fatal(err)
		}
		wals = append(wals, scanned)
	}
	return wals
}

func TestCheckEnd(t *testing.T) {
	const base, none = 6, ""
	fresh := bootstrap(1, 2, 3)
	early := fresh.then(put(t, 2, 2020, 5)...)
	all := early.then(put(t, 2, 2021, 5)...)
	withLearner := all.then(change(2, raftpb.ConfChangeAddLearnerNode, 4)...)
	promoted := withLearner.then(change(2, raftpb.ConfChangeAddNode, 4)...)
	salvaged := early.then(change(2, raftpb.ConfChangeRemoveNode, 2, 3)...).then(put(t, 3, 2022, 1)...)
	regrown := salvaged.then(change(3, raftpb.ConfChangeAddNode, 3)...)
	restored, restoredAlone := restore(1, 2).then(put(t, 2, 2022, 6)...), restore(1).then(put(t, 2, 2022, 6)...)
	beforeOverflow, afterOverflow := fresh.then(put(t, 2, 2039, 9)...), restore(1, 2).then(put(t, 2, 2040, 6)...)
	purged := make(steps, len(early)).then(all[len(early):]...)
	commitsMore := all.then(func(w *waltest.Writer, index uint64) { w.ReceiveSnapshot(2, index+9) })
	for name, c := range map[string]struct {
		logs    []steps
		members map[uint64]bool
		// end is the length of the history that must be chosen.
		end  int
		want string
	}{
		"a majority, one lagging":          {[]steps{all, early}, nil, len(all), none},
		"a minority":                       {[]steps{all}, nil, len(all), "replay.minority"},
		"a member that bootstrapped anew":  {[]steps{fresh, nil, early}, nil, len(early), "replay.minority"},
		"a WAL that ends before the base":  {[]steps{all, early[:base-1]}, nil, len(all), "replay.minority"},
		"a learner":                        {[]steps{withLearner, nil, nil, withLearner}, nil, len(withLearner), "replay.minority"},
		"two of four voters":               {[]steps{promoted, nil, nil, promoted}, nil, len(promoted), "replay.minority"},
		"three of four voters":             {[]steps{promoted, all, nil, promoted}, nil, len(promoted), none},
		"a removed member":                 {[]steps{all.then(change(2, raftpb.ConfChangeRemoveNode, 3)...), nil, all}, nil, len(all) + 1, "replay.minority"},
		"a later commit index":             {[]steps{all, commitsMore}, nil, len(all), "replay.later-commit"},
		"voters from the database":         {[]steps{purged, purged}, map[uint64]bool{1: true, 2: true, 3: true, 4: false}, len(all), none},
		"unknown voters":                   {[]steps{purged, purged}, nil, len(all), "replay.voters-unknown"},
		"a node that a restore left out":   {[]steps{restored, restored, all}, nil, len(restored), none},
		"the same after the IDs overflow":  {[]steps{afterOverflow, afterOverflow, beforeOverflow}, nil, len(restored), none},
		"a quorum that a restore left out": {[]steps{restoredAlone, all, all}, nil, len(restoredAlone), "replay.rival"},
		"a salvage, and its former peers":  {[]steps{salvaged, all, all}, nil, len(salvaged), "replay.rival"},
		"a salvage, and one peer unread":   {[]steps{salvaged, all}, nil, len(salvaged), "replay.rival"},
		"a salvage that a peer has joined": {[]steps{regrown, all, regrown}, nil, len(regrown), none},
		"an empty cluster with writes":     {[]steps{bootstrap(1).then(put(t, 2, 2022, 30)...), all, all}, nil, len(all), "replay.rival"},
	} {
		h := lineage.Group(scanLogs(t, c.logs)).ChooseCurrent()
		doubt := h.CheckEnd(lineage.Reach{Base: base, Last: h.Log.End.Index, Members: c.members})
		if fmt.Sprint(h.Log.End.Index) != fmt.Sprint(c.end) || doubt.Reason.ID != c.want {
			t.Errorf("%s: ends at %d with %q, want %d with %q", name, h.Log.End.Index, doubt.Reason.ID, c.end, c.want)
		}
	}
}

func TestADatabaseGoesWithTheWALBesideIt(t *testing.T) {
	old, restored := bootstrap(1, 2, 3).then(put(t, 2, 2020, 9)...), restore(1, 2).then(put(t, 2, 2022, 2)...)
	h := lineage.Group(scanLogs(t, []steps{restored, restore(1, 2), old})).ChooseCurrent()
	for node, want := range map[string]bool{"m1": false, "m2": false, "m3": true} {
		if h.ExcludesDatabase(node) != want {
			t.Errorf("the database of %s: excluded is %t", node, !want)
		}
	}
}

func TestListStale(t *testing.T) {
	old := bootstrap(1, 2, 3).then(put(t, 2, 2020, 9)...)
	restored, alone := restore(1, 2).then(put(t, 2, 2022, 2)...), restore(1).then(put(t, 2, 2022, 2)...)
	for name, c := range map[string]struct {
		logs []steps
		want map[string]uint64
	}{
		"a restore has left one node out": {[]steps{restored, restored, old}, map[string]uint64{"m3": 12}},
		"the old quorum is still there":   {[]steps{alone, old, old}, nil},
		"a member lags":                   {[]steps{old, old, old[:5]}, nil},
	} {
		if got := lineage.Group(scanLogs(t, c.logs)).ChooseCurrent().ListStale(); !maps.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestFindSuccessor(t *testing.T) {
	old := bootstrap(1, 2, 3).then(put(t, 2, 2020, 20)...)
	restored, empty := restore(1, 2).then(put(t, 2, 2022, 2)...), bootstrap(1).then(put(t, 2, 2022, 2)...)
	for name, c := range map[string]struct {
		logs []steps
		want []string
	}{
		"a restore has left one node out": {[]steps{restored, restored, old}, []string{"m1", "m2"}},
		"the old quorum is still there":   {[]steps{restored, old, old}, nil},
		"an empty cluster":                {[]steps{empty, nil, old}, nil},
	} {
		wals := scanLogs(t, c.logs)
		if got := lineage.FindHistory(wals, wals[len(wals)-1]).FindSuccessor(); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
