package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// Extra is what is lost in a power cut besides every database. A majority of the WALs always survives: only then is
// each acknowledged write in one of them.
type Extra string

// The extras. Damage.Nodes begins with the node that they hit.
const (
	NothingElse Extra = ""
	CorruptWAL  Extra = "a corrupt WAL"
	LostDisk    Extra = "a ruined data directory"
	NoBackup    Extra = "no backup"
	// Isolated is for wiped members, and not for a power cut.
	Isolated Extra = "isolated"
)

const loseDatabases = "lose-databases"

// NewRecovery decides a scenario in which a power cut corrupts every database under the writer, and no acknowledged
// write may be lost. It is apart from New, whose seeds must stay the same runs. The world must never have been restored.
func NewRecovery(seed uint64, kinds []Kind) Scenario {
	r := rand.New(rand.NewPCG(seed, 0x77616c)) //nolint:gosec // The same seed must give the same run.
	extras := []Extra{NothingElse, CorruptWAL, LostDisk, NoBackup}
	extra := extras[seed%uint64(len(extras))]
	s := Scenario{
		Seed: seed, Patient: r.IntN(2) == 0,
		Damage: Damage{Name: strings.TrimSuffix("power cut, "+string(extra), ", "), Fault: loseDatabases, Nodes: r.Perm(3), Procedure: "restore", Extra: extra},
	}
	kinds = listPassing(kinds)
	for range 1 + r.IntN(3) {
		s.Faults = append(s.Faults, s.fault(r, kinds))
	}
	return s
}

// waitForWrites returns once the cluster has acknowledged enough writes that a repair could lose.
func (x *run) waitForWrites(ctx context.Context) error {
	const enough = 20
	for len(slices.DeleteFunc(x.writer.all(), func(w write) bool { return !w.acked })) < enough {
		if !after(pace, ctx.Done()) {
			return fmt.Errorf("waiting for the writer: %w", ctx.Err())
		}
	}
	return nil
}

// addExtra does the damage beside the databases. Members with a corrupt database crash before they open their WAL.
func (x *run) addExtra(ctx context.Context) error {
	data := x.World.Path(x.World.Nodes()[x.s.Damage.Nodes[0]], dataDir)
	switch x.s.Damage.Extra {
	case CorruptWAL:
		return etcdnode.CorruptWAL(filepath.Join(data, "member/wal"))
	case LostDisk:
		return etcdnode.Ruin(filepath.Join(data, "member/snap/db"), filepath.Join(data, "member/wal"))
	case NoBackup:
		return x.removeSnapshots(ctx)
	case Isolated:
		return x.isolate(ctx)
	case NothingElse:
	}
	return nil
}

// removeSnapshots removes the world's snapshot, which each node has in /tmp.
func (x *run) removeSnapshots(ctx context.Context) error {
	snapshot, _, err := x.World.Snapshot(ctx)
	for _, node := range x.World.Nodes() {
		err = errors.Join(err, os.Remove(x.World.Path(node, "/tmp/"+filepath.Base(snapshot))))
	}
	return err
}
