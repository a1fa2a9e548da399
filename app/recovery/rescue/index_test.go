package rescue

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/remains"
)

// TestIndexStandsInForTheFile: what a node tells of a corrupt database contradicts a replay exactly if the file does.
func TestIndexStandsInForTheFile(t *testing.T) {
	t.Parallel()
	const sector = 512
	own, other := makeCluster(t, 1, 240), makeCluster(t, 2, 240)
	path, verdicts := filepath.Join(t.TempDir(), "db"), map[Excess]bool{}
	for seed := range uint64(30) {
		random, file := rand.New(rand.NewPCG(seed, 0)), slices.Clone(own.file) //nolint:gosec // The seed makes it repeatable.
		for range seed * seed {
			at := random.IntN(len(file)/sector) * sector
			clear(file[at : at+sector])
		}
		check(t, os.WriteFile(path, file, 0o600))
		index, err := remains.ReadIndex(path)
		check(t, err)
		var sent bytes.Buffer
		check(t, index.Encode(&sent))
		index, err = etcddb.DecodeIndex(&sent)
		check(t, err)
		indexed := new(Files)
		indexed.AddIndex("member-0", index)
		for _, replayed := range [][]byte{own.file, own.snapshot, other.file} {
			made := remains.Read("replayed", replayed, true)
			got, want := indexed.listExcess(made), readMembers(file).listExcess(made)
			if !slices.Equal(got, want) {
				t.Errorf("seed %d: the index gives %v, and the file %v", seed, got, want)
			}
			verdicts[Excess{Revision: int64(len(want)), Differs: len(want) > 0 && want[0].Differs}] = true
		}
	}
	if len(verdicts) != 3 {
		t.Errorf("the cases must agree, be later and differ: %v", verdicts)
	}
}
