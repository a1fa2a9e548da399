package chaos

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// NewRebuild decides a scenario in which all three nodes are blank, and are rebuilt from a full backup. It is apart
// from New, whose seeds must stay the same runs. The world's Snapshot must be that backup's once it is broken.
func NewRebuild(seed uint64, kinds []Kind) Scenario {
	r := rand.New(rand.NewPCG(seed, 0x626c616e6b)) //nolint:gosec // the same for the same seed is what is wanted
	s := Scenario{
		Seed: seed, Patient: r.IntN(2) == 0,
		Damage: Damage{Name: "blank machines", Fault: "blank-machine", Nodes: []int{0, 1, 2}, Procedure: "rebuild"},
	}
	kinds = listPassing(kinds) // A new disk has no past.
	for range 1 + r.IntN(3) {
		s.Faults = append(s.Faults, s.fault(r, kinds))
	}
	return s
}

// blanked is what a rebuild starts from. It is zero for other repairs.
type blanked struct {
	at     time.Time
	dir    string            // of the backup
	backup map[string]string // the checksums of its files
}

// noteBlanked takes stock of the backup, which is all that is left of the cluster.
func (x *run) noteBlanked(ctx context.Context) error {
	snapshot, keys, err := x.World.Snapshot(ctx)
	if err != nil {
		return err
	}
	x.want = wanted{base: keys, exact: true}
	x.blanked = blanked{at: time.Now(), dir: filepath.Dir(snapshot)}
	x.blanked.backup, err = sumFiles(x.blanked.dir)
	return err
}

func sumFiles(dir string) (map[string]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("listing the backup: %w", err)
	}
	sums := map[string]string{}
	for _, e := range entries {
		if sums[e.Name()], err = sumOf(filepath.Join(dir, e.Name())); err != nil {
			return nil, fmt.Errorf("reading the backup: %w", err)
		}
	}
	return sums, nil
}

// listBroken returns the broken promises that only a rebuild makes: the backup is untouched, and nothing but the rebuilt
// cluster has served. An empty cluster would have the ID of the lost one, so twoClusters cannot tell it.
func (b blanked) listBroken(looks []look, rebuilt uint64) (broken []string) {
	if b.at.IsZero() {
		return nil
	}
	sums, err := sumFiles(b.dir)
	if d := differences(b.backup, sums); err != nil || len(d) > 0 {
		broken = append(broken, fmt.Sprintf("A: the backup has changed: %v, %v", d, err))
	}
	if at := slices.IndexFunc(looks, func(l look) bool { return l.began.After(b.at) && l.cluster != rebuilt }); at >= 0 {
		l := looks[at]
		broken = append(broken, fmt.Sprintf("C: %s served cluster %x at %s, and the rebuilt one is %x", l.node, l.cluster, stamp(l.began), rebuilt))
	}
	return broken
}
