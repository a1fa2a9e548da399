package replay

import (
	"errors"
	"path/filepath"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/test/testkit/waltest"
)

func TestRunFromBootstrap(t *testing.T) {
	for name, c := range map[string]struct {
		start    func(*waltest.Writer)
		second   *pb.InternalRaftRequest
		revision int64
	}{
		"a new cluster":      {func(w *waltest.Writer) { w.Append(1, 1, 1, nil) }, deleteIf("a", 2), 3},
		"a restored cluster": {func(w *waltest.Writer) { w.Append(1, 1, 1, nil); w.ReceiveSnapshot(1, 1) }, deleteIf("a", 2), 0},
		"a copied database":  {func(w *waltest.Writer) { w.Append(1, 1, 1, nil) }, deleteIf("b", 900), 0},
		"a purged beginning": {func(*waltest.Writer) {}, deleteIf("a", 2), 0},
	} {
		w := waltest.Create(t, 1, 1)
		c.start(w)
		for i, r := range []*pb.InternalRaftRequest{putKey("a", "1"), c.second} {
			data, err := proto.Marshal(r)
			check(t, err)
			w.Append(2, uint64(i+2), uint64(i+2), data)
		}
		scanned, err := raftlog.Scan(t.Context(), name, w.Dir)
		check(t, err)
		result, err := RunFromBootstrap(t.Context(), lineage.Group([]*raftlog.WAL{scanned}).ChooseCurrent(), nil, filepath.Join(t.TempDir(), "replayed.db"))
		if result.Revision != c.revision || errors.Is(err, ErrNeedsSnapshot) != (c.revision == 0) {
			t.Errorf("%s: revision %d, %v", name, result.Revision, err)
		}
	}
}
